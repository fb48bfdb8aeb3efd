/**
 * This package classifies and appends the records of {@code __consumer_offsets}, and estimates the heap that their
 * content takes. Begin with {@code GroupRecords} and {@code GroupLog}.
 */
package io.regent.broker.group.records;
