package io.regent.broker.log.power;

import java.util.List;
import java.util.stream.Stream;

/**
 * The flushes without which a power cut harms a log, each with steps that need it.
 *
 * <p>Each flush prevents one harm:
 *
 * <ul>
 *   <li>{@code partition.metadata} is flushed before the first record, or the records could pass for those of another
 *       topic.
 *   <li>Records, the names of new segments and leader epochs are flushed before the recovery point rises or a resume
 *       point is written, or recovery would trust what is lost.
 *   <li>Records and the names of new segments are flushed before a leader commits them without a suspected follower, or
 *       acknowledged records would be lost.
 *   <li>A rolled segment, its three indexes and the directory are flushed in the background, or the roll's note would
 *       be gone too early.
 *   <li>The directory is flushed when a truncation removes whole segments, or those would return.
 *   <li>The checkpoint is flushed after a truncation below the recovery point, or old epochs would apply to new
 *       records.
 *   <li>The removal of a resume point is flushed before a truncation below it, or recovery would trust half-truncated
 *       records.
 *   <li>The whole log is flushed before compaction, or a record could be lost together with the one that superseded it.
 *   <li>A compacted segment is flushed before it replaces others, or flushed records would be lost.
 *   <li>A move between directories flushes the copy, its log start and the renames, or flushed records would be lost
 *       and deleted ones could return.
 *   <li>A seal flushes the active segment, its trimmed indexes and the directory, or the next start would trust
 *       unfinished files.
 *   <li>A start flushes the removal of the clean-shutdown marker, or the next crash would pass for a clean stop.
 *   <li>Recovery flushes rolled segments, their rebuilt indexes and the deletion of segments, or a second power cut
 *       would leave a hole.
 * </ul>
 *
 * <p>Two more writes are necessary. A start rewrites checkpoints that name records or logs that are gone. The cleaner
 * lists a log in its checkpoint before the first pass, so that its gaps stay legal if {@code cleanup.policy} changes.
 */
enum NecessaryFlush {
    TOPIC_ID("PartitionLog.writeTopicId", ".tmp", "APPEND FLUSH"),
    EPOCHS("EpochCheckpoint.flushPending", ".tmp", "APPEND FLUSH NEW_EPOCH APPEND ROLL BACKGROUND_TASKS CHECKPOINTS"),
    RECORDS("FlushProgress.flush", ".log", "APPEND FLUSH"),
    NEW_SEGMENT("FlushProgress.flush", "/", "APPEND FLUSH ROLL APPEND FLUSH"),
    COMMITTED_RECORDS("FlushProgress.flushRecords", ".log", "APPEND NEW_EPOCH APPEND ROLL APPEND FLUSH_RECORDS"),
    COMMITTED_SEGMENT("FlushProgress.flushRecords", "/", "APPEND FLUSH_RECORDS ROLL APPEND FLUSH_RECORDS"),
    ROLLED_RECORDS("LogMaintenance.flushRoll", ".log", "APPEND ROLL BACKGROUND_TASKS"),
    ROLLED_OFFSET_INDEX("LogMaintenance.flushRoll", ".index", "APPEND APPEND ROLL BACKGROUND_TASKS STOP"),
    ROLLED_TIME_INDEX("LogMaintenance.flushRoll", ".timeindex", "APPEND FLUSH ROLL BACKGROUND_TASKS STOP"),
    ROLLED_TRANSACTIONS("LogMaintenance.flushRoll", ".txnindex", "APPEND APPEND APPEND APPEND ROLL STOP"),
    ROLLED_NAMES("LogMaintenance.flushRoll", "/", "APPEND ROLL APPEND ROLL BACKGROUND_TASKS"),
    TRUNCATED_NAMES("SegmentStore.truncateTo", "/", "APPEND APPEND ROLL APPEND STOP START TRUNCATE APPEND"),
    LOWERED_RECOVERY_POINT(
            "LogManager.truncateTo", "a/", "APPEND APPEND NEW_EPOCH APPEND FLUSH CHECKPOINTS TRUNCATE APPEND"),
    BEFORE_COMPACTION("LogCompaction.run", ".log", "APPEND APPEND ROLL APPEND COMPACT"),
    COMPACTED_RECORDS("LogCompaction.clean", ".log.cleaned", "APPEND ROLL COMPACT"),
    COMPACTED_INDEXES("LogCompaction.clean", "index.cleaned", "APPEND ROLL COMPACT CHECKPOINTS"),
    MOVED_RECORDS("FutureLog.inherit", ".log", "APPEND MOVE"),
    MOVED_LOG_START("FutureLog.flush", ".tmp", "APPEND APPEND COPY DELETE_RECORDS CHECKPOINTS MOVE"),
    RENAMED_LOG("LogStatus.renameDir", "/", "APPEND FLUSH MOVE"),
    CLOSED_RECORDS("LogMaintenance.sealActive", ".log", "APPEND STOP"),
    CLOSED_INDEXES("LogMaintenance.sealActive", "index", "APPEND FLUSH STOP"),
    CLOSED_NAMES("LogMaintenance.close", "/", "APPEND FLUSH APPEND APPEND APPEND STOP"),
    RESUMED_RECORDS("LogMaintenance.flushForResume", ".log", "APPEND APPEND RESUME_POINT"),
    IDLE_RECORDS("BackgroundFlushes.sealIdle", ".log", "APPEND IDLE"),
    IDLE_INDEXES("BackgroundFlushes.sealIdle", "index", "APPEND IDLE STOP"),
    WITHDRAWN_POINT("ResumePointFile.withdraw", "/", "APPEND APPEND RESUME_POINT WRITE_BACK BEGIN_TRUNCATION"),
    REMOVED_MARKER("LogDirectory.takeCleanMarker", "/", "APPEND STOP START APPEND"),
    RECOVERED_RECORDS("LogRecovery.recoverFrom", ".log", "APPEND ROLL KILL START STOP"),
    REBUILT_INDEXES("SegmentRecovery.runRepeatably", "index", "APPEND ROLL KILL START STOP"),
    DISCARDED_NAMES("UnopenedLog.discard", "/", "APPEND ROLL APPEND POWER_CUT START APPEND");

    private final String method;
    private final String fileSuffix;
    private final String steps;

    NecessaryFlush(String method, String fileSuffix, String steps) {
        this.method = method;
        this.fileSuffix = fileSuffix;
        this.steps = steps;
    }

    List<Workload.Step> steps() {
        return Stream.of(("START " + steps).split(" ", -1))
                .map(Workload.Step::valueOf)
                .toList();
    }

    /** Whether this is the flush that the current thread is making. */
    boolean matches(String fileName) {
        return fileName.endsWith(fileSuffix)
                && StackWalker.getInstance()
                        .walk(frames -> frames.anyMatch(
                                frame -> (frame.getClassName() + "." + frame.getMethodName()).endsWith("." + method)));
    }
}
