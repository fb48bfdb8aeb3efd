/**
 * This package stores one partition's log in Kafka's segment files. Begin with {@code PartitionLog}. Its parts share
 * this package because they share its lock, which no other package may bypass:
 *
 * <ul>
 *   <li>State: {@code SegmentStore}, {@code Watermarks}, {@code LogEpochs}, {@code EpochCheckpoint}.
 *   <li>Appends: {@code LogAppender}, {@code FollowerAppend}, {@code DuplicateSearch}.
 *   <li>Reads: {@code LogReader}, {@code LogSlice}, {@code LogScan}, {@code SoundBatches}, {@code TimestampSearch},
 *       {@code TailCache}, {@code SegmentTail}, {@code RecentAppends}, {@code TruncationPoints}.
 *   <li>Damage: {@code BatchSearch} and {@code LogInspection} find it, {@code LogDamage} records it, and
 *       {@code RangeRepair} or {@code RangeDiscard} removes it.
 *   <li>Producers: {@code LogProducers}, {@code UnstableTransactions}, {@code SnapshotFiles}, and the classes whose
 *       names begin with {@code Producer}.
 *   <li>Rolls, truncation and deletion: {@code LogMaintenance}, {@code SegmentFiles}, {@code LogRetention},
 *       {@code BlockedRetention}, {@code TimeIndexChecks}, {@code FileTimes}, {@code TombstoneState}.
 *   <li>Loading and recovery: {@code LogLoader}, {@code InterruptedSwaps}, {@code OverlappingSegments},
 *       {@code OutdatedBytes}, {@code SegmentOpener}, {@code SegmentRecovery}, {@code LostTails}, {@code ResumePoints}.
 * </ul>
 */
package io.regent.broker.log;
