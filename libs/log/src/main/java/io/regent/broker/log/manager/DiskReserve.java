package io.regent.broker.log.manager;

import io.regent.broker.log.LogEnvironment;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.directory.LogDirectories;
import io.regent.broker.log.directory.LogDirectory;
import io.regent.broker.log.disk.DiskSpace;
import io.regent.broker.log.disk.FreeSpace.AuditedLog;
import io.regent.broker.log.disk.SpaceLevel;
import io.regent.common.HealthFinding;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches the {@link DiskSpace} of all log directories, reports a shortage, and hastens the deletions that are due
 * anyway. One periodic task calls {@link #check}, and any thread may call the rest.
 */
public final class DiskReserve {
    /** How often the owner should call {@link #check}. Appends cause their own readings, so this can be rare. */
    public static final long CHECK_MS = 3_000;

    /** A disk with less than this share free can cause a warning, however far its reserve is. */
    private static final double LOW_SHARE = 0.15;

    /** A move is suggested only if more than this share of a directory's bytes is in logs that fit elsewhere. */
    private static final double MOVABLE_SHARE = 0.1;

    /** One faulty copy of a directory can affect thousands of logs, which would bury all other findings. */
    private static final int MAX_OUTDATED_LOGS = 10;

    private static final Logger LOG = LoggerFactory.getLogger(DiskReserve.class);
    private static final HealthFinding.Kind NEAR = new HealthFinding.Kind(
            "disk-near-reserve",
            "a disk of {} has {} MB of free space, and will refuse producers at its reserve of {} MB; {}");
    private static final HealthFinding.Kind SHORT = new HealthFinding.Kind(
            "disk-short",
            "a disk of {} has {} MB of free space, and refuses producers to keep its reserve of {} MB; {}");

    private final LogManager manager;
    private final LogDirectories directories;
    private final LogEnvironment environment;
    private final Set<String> reported = new HashSet<>();
    private volatile Runnable listener = () -> {};

    DiskReserve(LogManager manager, LogDirectories directories, LogEnvironment environment) {
        this.manager = manager;
        this.directories = directories;
        this.environment = environment;
    }

    /** Sets each directory's reserve, before the logs are opened. */
    public void keep(long bytes) {
        for (LogDirectory dir : directories.live()) {
            dir.space()
                    .freeSpace()
                    .watch(dir.space(), this::openLogs, audit -> environment.later("audit-disk", audit, 0));
            dir.space().reserve(bytes, () -> environment.later("disk-level", this::report, 0));
        }
    }

    private Stream<AuditedLog> openLogs() {
        return manager.logsAndCopies().stream()
                .filter(log -> log.store().status().isReadable())
                .map(log ->
                        new AuditedLog(log.space(), log::sizeInBytes, log::flush, log.maintenance()::releaseBlocks));
    }

    /** Sets the one listener, which is called when {@link #isShort} may have changed. */
    public void onChange(Runnable newListener) {
        listener = newListener;
    }

    /** Whether any online directory has reached its reserve. */
    public boolean isShort() {
        return directories.live().stream().anyMatch(dir -> dir.space().is(SpaceLevel.SHORT));
    }

    /** Reads the free space. Near the reserve, neither retention nor the removal of files waits for its usual time. */
    public void check() {
        directories.live().forEach(dir -> directories.onDisk(dir, "writing postponed checkpoints", dir.space()::check));
        manager.allLogs().forEach(log -> log.outdatedBytes().forgetRemoved());
        manager.allLogs().forEach(log -> log.previousCopy().check());
        if (directories.live().stream().anyMatch(dir -> dir.space().last().isNearReserve())) {
            manager.deleteOldSegments();
            directories.live().stream()
                    .flatMap(dir -> dir.space().waitingRemovals().stream())
                    .forEach(removal -> environment.later("delete-file", removal, DiskSpace.REMOVAL_DELAY_MS));
        }
    }

    private synchronized void report() {
        listener.run();
        for (LogDirectory dir : directories.live()) {
            DiskSpace.Reading now = dir.space().last();
            if (!now.level().reaches(SpaceLevel.SHORT)) {
                if (reported.remove(dir.path())) {
                    LOG.info(
                            "Log directory {} has {} MB of free disk space again, and accepts writes",
                            dir.path(),
                            now.freeBytes() >> 20);
                }
            } else if (reported.add(dir.path())) {
                // An idle directory on the same file system has an older reading, and would seem to have room.
                directories.live().stream()
                        .map(LogDirectory::space)
                        .filter(other -> other.last().totalBytes() == now.totalBytes()
                                && !other.last().isNearReserve())
                        .forEach(DiskSpace::measure);
                LOG.warn(
                        "Log directory {} has {} MB of free disk space, and has reached its reserve of {} MB (regent.log.disk.reserve.bytes)."
                                + " Its producers get NOT_ENOUGH_REPLICAS until space is free or another broker leads. To free space, {}",
                        dir.path(),
                        now.freeBytes() >> 20,
                        now.reserveBytes() >> 20,
                        remedy(dir));
            }
        }
    }

    /**
     * Reports the disks that are near their reserve or have reached it, the logs that the cleaner fails to shrink, and
     * those with bytes that were set aside. It names no path, and never blocks.
     */
    public List<HealthFinding> findings(String broker) {
        List<HealthFinding> findings = new ArrayList<>(manager.cleaner().warnings(broker));
        manager.allLogs().stream()
                .flatMap(log -> Stream.concat(
                        log.previousCopy().warning(broker).stream(), log.outdatedBytes().warning(broker).stream()))
                .limit(MAX_OUTDATED_LOGS)
                .forEach(findings::add);
        for (LogDirectory dir : directories.live()) {
            DiskSpace.Reading now = dir.space().last();
            // A large disk that is mostly filled by something else, as on a laptop, is no reason to warn.
            if (now.isNearReserve()
                    || (now.freeBytes() < LOW_SHARE * now.totalBytes()
                            && now.freeBytes() < bytesIn(dir, log -> true))) {
                HealthFinding.Kind kind = now.level().reaches(SpaceLevel.SHORT) ? SHORT : NEAR;
                findings.add(kind.of(broker, now.freeBytes() >> 20, now.reserveBytes() >> 20, remedy(dir)));
            }
        }
        return findings.stream().distinct().toList();
    }

    private String remedy(LogDirectory dir) {
        return (canMoveLogsFrom(dir)
                        ? "move replicas to another of the broker's disks with \"regent disks balance\", "
                        : "")
                + remedyInPlace(dir);
    }

    /**
     * Whether another disk can take logs without causing a warning itself, which rules out the directories on the same
     * file system. No move begins while a directory is offline.
     */
    private boolean canMoveLogsFrom(LogDirectory dir) {
        long roomBytes = directories.live().stream()
                .map(other -> other.space().last())
                .mapToLong(now ->
                        Math.min(now.bytesUntilNearReserve(), now.freeBytes() - (long) (LOW_SHARE * now.totalBytes())))
                .max()
                .orElse(0);
        return directories.live().size() == manager.settings().logDirs().size()
                && bytesIn(dir, log -> log.sizeInBytes() <= roomBytes) > MOVABLE_SHARE * bytesIn(dir, log -> true);
    }

    /** A topic that is only compacted ignores its retention, and its oldest records may be live. */
    private String remedyInPlace(LogDirectory dir) {
        return bytesIn(dir, log -> !log.config().delete) > bytesIn(dir, log -> log.config().delete)
                ? "lower min.cleanable.dirty.ratio or min.compaction.lag.ms of its compacted topics, or enlarge the disk"
                : "lower a topic's retention, run \"regent topic trim\" or \"regent topic delete\", or enlarge the disk";
    }

    private long bytesIn(LogDirectory dir, Predicate<PartitionLog> counts) {
        return manager.allLogs().stream()
                .filter(log -> log.logDir().equals(dir.path()) && counts.test(log))
                .mapToLong(PartitionLog::sizeInBytes)
                .sum();
    }
}
