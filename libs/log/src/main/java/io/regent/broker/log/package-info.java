/**
 * This package stores one partition's log in Kafka's segment files, and implements appends, reads, truncation,
 * retention and recovery.
 *
 * <p>Begin with {@code PartitionLog}, {@code LogAppender}, {@code LogReader} and {@code LogLoader}.
 */
package io.regent.broker.log;
