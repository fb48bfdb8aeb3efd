/**
 * This package stores one partition's log in Kafka's segment files. Begin with {@code PartitionLog}. It has only what
 * shares the log's lock. What the log is built from lies in the packages below it, and whatever merely uses a log lies
 * in those above it; {@code LogLayersTest} has their order.
 *
 * <p>{@code ProducerValidation} checks a producer's sequence numbers, and {@code DuplicateSearch} recognizes a retry.
 * {@code AbortedTransactions} finds the aborted transactions of a fetch. {@code TimeIndexChecks} finds a wrong time
 * index, and {@code LogDamage} remembers damaged records. {@code ResumePoints} decides where recovery begins; a resume
 * point covers only flushed records.
 *
 * <h2>The lock</h2>
 *
 * <p>Each log has one lock, which orders all its changes, and which no other package can reach. Appends, rolls,
 * truncations and replacements of segments hold it. Flushes do not hold it while the disk writes. There are two ways to
 * work without it:
 *
 * <ul>
 *   <li>A fetch takes a {@code LogSlice}, which survives compaction and retention, and ends only with a truncation
 *       below its end.
 *   <li>Longer work on a segment takes a {@code SegmentLease}, which ends with any change but an append. It commits its
 *       result under the lock. Scrubbing and repair work in this way.
 * </ul>
 *
 * <h2>Invariants</h2>
 *
 * <ul>
 *   <li>The log start, the last stable offset, the high watermark and the log end are in this order, and the recovery
 *       point is at most the log end. A log that violates this goes offline, and keeps its files.
 *   <li>A log always has an active segment, and only that one takes appends. Segments do not overlap.
 *   <li>All records below the recovery point are on the disk. Only a flush or a clean shutdown raises it.
 *   <li>Indexes, leader epochs and the producers' state follow from the records. None of them is derived across a
 *       damaged range.
 *   <li>{@code SegmentWalk} alone says which batches are valid. A read ends before a known damaged range, and fails
 *       within it.
 *   <li>A crash at any point leaves a directory that loads, also in Kafka.
 * </ul>
 *
 * <h2>The order of recovery</h2>
 *
 * <p>The package {@code recovery} works on an {@code UnopenedLog}, which needs no lock yet:
 *
 * <ol>
 *   <li>A missing segment gets an empty stand-in, while the files that would explain its absence are still there.
 *   <li>Interrupted deletions and compactions are finished or undone.
 *   <li>The segments are opened in ascending order. Overlaps are set aside, a hole gets an empty stand-in too, and a
 *       flushed segment whose indexes are wrong gets new ones.
 *   <li>After an unclean shutdown, the segments behind a lost tail are deleted, while the indexes still show it. The
 *       unflushed segments are then recovered, from the resume point if that holds. The log ends at their first damaged
 *       batch that was not flushed.
 *   <li>The leader epochs and the producers are adapted to the records that remain, and known damage is verified again.
 * </ol>
 */
package io.regent.broker.log;
