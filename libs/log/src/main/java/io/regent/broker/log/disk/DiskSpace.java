package io.regent.broker.log.disk;

import java.io.File;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.storage.internals.log.LogDirFailureChannel;

/**
 * The free space of one log directory, and the writes that wait for some. Any thread may call it. Without a reserve it
 * measures nothing, and a full disk is a failed one.
 *
 * <p>The space is read periodically, after a share of it has been appended, and after a failed write. Something else
 * can fill the disk at any moment, so the writes that can fail without harm go through this class. They either throw
 * {@link DiskFullException} or are postponed. A stale checkpoint is harmless only until the next append, so the level
 * is {@link SpaceLevel#FULL} while any write is postponed.
 */
public final class DiskSpace {
    /** This setting derives the reserve from the size of the disk. */
    public static final long AUTOMATIC = -1;

    private static final long MAX_AUTOMATIC_BYTES = 512 << 20;
    private static final int MIN_SEGMENTS_PER_DISK = 32;

    /** Reads in flight get this long to finish before deleted files are removed early. */
    public static final long REMOVAL_DELAY_MS = 1_000;

    /** The result of one reading. */
    public record Reading(long freeBytes, long totalBytes, long reserveBytes, SpaceLevel level) {
        /** From here on the operator is told to free space, so deletions must take effect at once. */
        public boolean isNearReserve() {
            return bytesUntilNearReserve() < 0 || level != SpaceLevel.AMPLE;
        }

        public long bytesUntilNearReserve() {
            return freeBytes - (long) (2.5 * reserveBytes);
        }

        /** Only whole segments free space, so a single one must not take much of a small disk. */
        public boolean isLargeSegment(long bytes) {
            return reserveBytes > 0 && bytes > totalBytes / MIN_SEGMENTS_PER_DISK;
        }

        /**
         * Whether a disk has room for a compacted segment, of which {@code writtenBytes} are written. The cleaner may
         * borrow a third of the reserve, since it frees space.
         */
        public boolean fitsCleaned(long writtenBytes, long moreBytes) {
            long before = freeBytes + writtenBytes;
            return reserveBytes == 0
                    || (level != SpaceLevel.FULL
                            && writtenBytes + moreBytes
                                    <= Math.max(before - reserveBytes, Math.min(before, reserveBytes) / 3));
        }
    }

    private final File dir;
    private final Ballast ballast;
    private final FreeSpace freeSpace;
    private final Map<Object, DiskTask> postponed = new ConcurrentHashMap<>();
    private final Set<Runnable> removals = ConcurrentHashMap.newKeySet();

    private volatile long setting;
    private volatile Runnable listener = () -> {};
    private volatile Reading last = new Reading(Long.MAX_VALUE, 0, 0, SpaceLevel.AMPLE);

    public DiskSpace(File dir) {
        this.dir = dir;
        this.ballast = new Ballast(dir);
        this.freeSpace = new FreeSpace(dir);
    }

    /** The default reserve of a disk of this size. */
    public static long automaticReserveBytes(long totalBytes) {
        return Math.min(totalBytes / 10, MAX_AUTOMATIC_BYTES);
    }

    public FreeSpace freeSpace() {
        return freeSpace;
    }

    /**
     * Sets the reserve, in bytes or as {@link #AUTOMATIC}. The listener learns of each change of the level, and must
     * not block.
     */
    public void reserve(long bytes, Runnable levelListener) {
        setting = bytes;
        listener = levelListener;
        measure();
    }

    public Reading last() {
        return last;
    }

    public boolean is(SpaceLevel level) {
        return last.level().reaches(level);
    }

    /** Reads the free space now, and gives up the ballast if none is left. */
    public synchronized Reading measure() {
        if (setting == 0) {
            return last;
        }
        long total = dir.getTotalSpace();
        // A directory that is gone, or whose file system reports no size, has no reserve.
        long reserve = setting == AUTOMATIC || total == 0 ? automaticReserveBytes(total) : setting;
        long free = freeSpace.read(SpaceLevel.floorBytes(reserve));
        if (free < SpaceLevel.floorBytes(reserve) && ballast.release()) {
            free = dir.getUsableSpace();
        }
        SpaceLevel before = last.level();
        last = new Reading(free, total, reserve, postponed.isEmpty() ? before.next(free, reserve) : SpaceLevel.FULL);
        if (last.level() != before) {
            listener.run();
        }
        return last;
    }

    /** Whether the disk can take this many bytes without touching its reserve. */
    public boolean hasRoomFor(long bytes) {
        Reading now = measure();
        return bytes <= Math.min(dir.getUsableSpace(), now.freeBytes() - now.reserveBytes());
    }

    /** Counts a write, so that the readings keep up with fast writers. */
    public void appended(int bytes) {
        if (freeSpace.wrote(bytes)) {
            measure();
        }
    }

    /** Reads the space, repeats the postponed writes and restores the ballast. */
    public void check() throws IOException {
        for (Object file : Set.copyOf(postponed.keySet())) {
            DiskTask write = postponed.get(file);
            if (tryWrite(write)) {
                postponed.remove(file, write);
            }
        }
        Reading now = measure();
        ballast.createIfNeeded(now.freeBytes(), now.reserveBytes());
    }

    /**
     * Whether a write that has just failed may have lacked space. Its message would depend on the system's language.
     */
    public synchronized boolean explainsFailure() {
        freeSpace.forget();
        long freeBefore = last.freeBytes();
        Reading now = measure();
        return Math.min(freeBefore, now.freeBytes())
                < Ballast.bytesFor(now.reserveBytes()) + 2 * SpaceLevel.floorBytes(now.reserveBytes());
    }

    public DiskFullException full() {
        return new DiskFullException(dir.getPath());
    }

    /** Must precede work that cannot fail without harm, such as a write to a mapped index. */
    public void requireRoom() {
        if (measure().level() == SpaceLevel.FULL) {
            throw full();
        }
    }

    /** Runs a write that may be repeated, and returns false if it finds no room even without the ballast. */
    public boolean tryWrite(DiskTask write) throws IOException {
        for (int attempt = 0; attempt < 2; attempt++) {
            try {
                write.run();
                return true;
            } catch (IOException | KafkaStorageException e) {
                if (!explainsFailure()) {
                    throw e;
                }
            }
        }
        return false;
    }

    /** Runs a write that may be repeated, and throws {@link DiskFullException} if it finds no room. */
    public void write(DiskTask write) throws IOException {
        if (!tryWrite(write)) {
            throw full();
        }
    }

    /**
     * Runs a write now, or else when there is room, and returns whether it ran now.
     *
     * @param file identifies the file, of which only the last write is kept
     */
    public boolean writeOrPostpone(Object file, DiskTask write) throws IOException {
        boolean written = tryWrite(write);
        if (!written) {
            postponed.put(file, write);
            measure();
        }
        return written;
    }

    /**
     * Returns a channel for Kafka's classes, which report every IOException as a failed disk before they throw it. It
     * passes on neither a full disk nor a {@link FileShortage}.
     */
    public LogDirFailureChannel withoutShortages(LogDirFailureChannel failures) {
        return new LogDirFailureChannel(1) {
            @Override
            public void maybeAddOfflineLogDir(String logDir, String message, IOException cause) {
                if (explainsFailure()) {
                    return;
                }
                if (FileShortage.isCauseOf(cause)) {
                    FileShortage.report("writing a file in " + logDir, cause);
                } else {
                    failures.maybeAddOfflineLogDir(logDir, message, cause);
                }
            }
        };
    }

    /** Notes the removal of deleted files. The returned task runs it, unless it has run already. */
    public Runnable addRemoval(Runnable removal) {
        Runnable once = new Runnable() {
            @Override
            public void run() {
                if (removals.remove(this)) {
                    removal.run();
                }
            }
        };
        removals.add(once);
        return once;
    }

    /** Returns the removals that wait for file.delete.delay.ms. */
    public Set<Runnable> waitingRemovals() {
        return Set.copyOf(removals);
    }
}
