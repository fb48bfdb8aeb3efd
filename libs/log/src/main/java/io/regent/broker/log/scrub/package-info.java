/**
 * This package scrubs an open log: it verifies the stored records and indexes, notes damage, and rebuilds wrong
 * indexes. The manual and the keys call this the scan. The package {@code manager} decides when it runs.
 *
 * <p>Begin with {@code LogScrubber}.
 */
package io.regent.broker.log.scrub;
