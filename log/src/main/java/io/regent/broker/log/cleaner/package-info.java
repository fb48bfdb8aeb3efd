/** Compaction of logs. */
package io.regent.broker.log.cleaner;
