/**
 * This package reads the batches of a single segment, and reads, writes and flushes its indexes without mapping them.
 * Begin with {@code SegmentWalk} and {@code IndexEnds}.
 */
package io.regent.broker.log.segment;
