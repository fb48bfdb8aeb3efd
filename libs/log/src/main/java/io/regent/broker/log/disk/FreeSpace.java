package io.regent.broker.log.disk;

import java.io.File;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells how much can still be written to a log directory. Any thread may call it.
 *
 * <p>Two file systems report something else. XFS sets aside blocks behind each growing file, often as many as the file
 * has, and counts them as used until a write would fail. btrfs counts a write only when it reaches the disk. On these
 * two, an audit in the background finds the true figure, from which later writes are subtracted. So a low reading
 * counts only once it is confirmed, and no append waits for that.
 */
public final class FreeSpace {
    private static final Logger LOG = LoggerFactory.getLogger(FreeSpace.class);

    /** How often the space is read, on average, while as much is written as is reported free. */
    private static final int READINGS = 64;

    /** How often it is audited meanwhile. This also bounds the error between two audits. */
    private static final int AUDITS = 8;

    /** A smaller change is worth neither an audit nor a truncation. */
    public static final int MIN_BYTES = 128 << 10;

    // Blocks are released below this share of the disk, or below this many reserves. That is long before any warning,
    // because a release waits for the disk, while fast producers keep filling the page cache.
    private static final double LOW_SHARE = 0.6;
    private static final double LOW_RESERVES = 4;

    /** Concurrent appends hide some released blocks from the count, so up to this multiple of it is plausible. */
    private static final int RELEASE_UNDERCOUNT = 4;

    /** @param capacityBytes how much the logs on this disk can hold altogether */
    private record Audit(long reportedBytes, long freeBytes, long writtenBytes, long capacityBytes) {}

    /** What an audit needs of an open log. {@code releaseBlocks} returns the bytes that it has released. */
    public record AuditedLog(DiskSpace space, LongSupplier sizeInBytes, Runnable flush, LongSupplier releaseBlocks) {}

    private final File dir;
    private final LongAdder written = new LongAdder();
    private final AtomicBoolean auditing = new AtomicBoolean();
    private volatile Optional<FileStore> disk = Optional.empty();
    private volatile Runnable auditLater = () -> {};
    private volatile Audit audit = new Audit(0, 0, 0, 0);
    private volatile long reportedBytes = Long.MAX_VALUE;

    FreeSpace(File dir) {
        this.dir = dir;
    }

    /** Starts the audits if the file system needs them. */
    public void watch(DiskSpace space, Supplier<Stream<AuditedLog>> logs, Executor background) {
        try {
            disk = Optional.of(Files.getFileStore(dir.toPath()))
                    .filter(store -> store.type().matches("xfs|btrfs"));
        } catch (IOException e) {
            LOG.debug("Cannot identify the file system of {}", dir, e);
        }
        forget();
        auditLater = () -> background.execute(() -> audit(space, logs.get()));
    }

    /** Counts a write, and returns whether to read the space now. Chance decides, so no append has to sum up. */
    boolean wrote(int bytes) {
        written.add(bytes);
        return ThreadLocalRandom.current().nextLong(reportedBytes / READINGS + 1) < bytes;
    }

    /** Below {@code floorBytes} the reported space counts, since XFS takes nothing back for a mapped index. */
    long read(long floorBytes) {
        Audit last = audit;
        long reported = dir.getUsableSpace();
        long since = written.sum() - last.writtenBytes();
        reportedBytes = reported;
        long drift = Math.max(since, Math.abs(reported - last.reportedBytes()));
        if (disk.isPresent()
                && drift > Math.max(MIN_BYTES, last.reportedBytes() / AUDITS)
                && !auditing.getAndSet(true)) {
            auditLater.run();
        }
        return switch (type()) {
            case "xfs" -> reported < floorBytes ? reported : Math.max(reported, last.freeBytes() - since);
            case "btrfs" -> Math.clamp(last.freeBytes() - since, 0, reported);
            default -> reported;
        };
    }

    /** Trusts the reported space until the next audit. It is exact when a write has just failed for lack of space. */
    public void forget() {
        audit = new Audit(0, dir.getUsableSpace(), written.sum(), 0);
    }

    private String type() {
        return disk.map(FileStore::type).orElse("");
    }

    private void audit(DiskSpace space, Stream<AuditedLog> all) {
        try {
            var logs =
                    all.filter(log -> log.space().freeSpace().disk.equals(disk)).toList();
            long logBytes = logs.stream()
                    .mapToLong(log -> log.sizeInBytes().getAsLong())
                    .sum();
            long writtenBefore = written.sum();
            long before = dir.getUsableSpace();
            boolean isLow = before
                    < Math.max(
                            LOW_SHARE * dir.getTotalSpace(),
                            LOW_RESERVES * space.last().reserveBytes());
            if (type().equals("btrfs")) {
                logs.forEach(log -> log.flush().run());
            }
            boolean isXfs = type().equals("xfs");
            long released = isXfs && isLow ? releaseBlocks(logs) : 0;
            // The lock keeps the result out of the reading that follows a failed write.
            synchronized (space) {
                long after = dir.getUsableSpace();
                long free = isXfs ? freeOnXfs(audit.capacityBytes() - logBytes, before, released, after) : after;
                // An audit that has not released the blocks cannot tell that the capacity has shrunk.
                long capacity = Math.max(free + logBytes, isLow ? 0 : audit.capacityBytes());
                audit = new Audit(before, free, writtenBefore, capacity);
            }
        } finally {
            auditing.set(false);
        }
        space.measure();
    }

    private static long releaseBlocks(Collection<AuditedLog> logs) {
        return logs.stream().mapToLong(log -> log.releaseBlocks().getAsLong()).sum();
    }

    /**
     * Appends set released blocks aside again at once, so neither the readings around a release nor its count are
     * exact. The space that the growth of the logs predicts therefore stands, unless they contradict it.
     */
    static long freeOnXfs(long predicted, long before, long released, long after) {
        return Math.clamp(predicted, after, Math.max(before, after) + RELEASE_UNDERCOUNT * released);
    }
}
