/**
 * This package compacts logs in the background, so that they keep the newest record of each key.
 *
 * <p>Begin with {@code LogCleaner} and {@code LogCompaction}.
 */
package io.regent.broker.log.cleaner;
