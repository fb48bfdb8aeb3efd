/**
 * This package reads an open log for those who turn its records into new state: the cleaner, the coordinators and moves
 * between disks. Unlike a fetch, it verifies each batch.
 *
 * <p>Begin with {@code SequentialLogReader}.
 */
package io.regent.broker.log.reader;
