package io.regent.broker.log.manager;

import io.regent.broker.log.LogEnvironment;
import io.regent.broker.log.directory.LogDirectories;
import io.regent.broker.log.directory.LogDirectory;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Finds the log directories whose disks have stalled, as {@link DiskCondition} decides. One thread calls {@link #tick},
 * which neither blocks nor logs. Any thread may read the result.
 */
public final class DiskStalls {
    /** How often {@link #tick} must be called within the time after which a write counts as stalled. */
    public static final int TICKS_PER_TIMEOUT = DiskCondition.TICKS_PER_TIMEOUT;

    /** For how many ticks a disk must be quick before a broker that was replaced returns. */
    public static final int TICKS_TO_RETURN = DiskCondition.TICKS_TO_RETURN;

    private final LogDirectories directories;
    private final LogEnvironment environment;
    private final Map<String, DiskCondition> conditions = new HashMap<>();

    /** The latest probe of each directory. Only one runs at a time, since it may never return. */
    private final Map<String, Thread> probes = new HashMap<>();

    private volatile Set<String> stalled = Set.of();
    private volatile Set<String> refusing = Set.of();

    DiskStalls(LogDirectories directories, LogEnvironment environment) {
        this.directories = directories;
        this.environment = environment;
    }

    /** The paths of the online directories that have stalled and not recovered yet. */
    public Set<String> stalled() {
        return stalled;
    }

    /**
     * Whether a leader should refuse a write to this directory instead of waiting. Its clients are disconnected when
     * they wait, and each of their attempts would hold another thread and append the same records later.
     */
    public boolean refusesWrites(String logDir) {
        return refusing.contains(logDir);
    }

    /** @param replaced whether the cluster has declared this broker dead */
    public void tick(boolean replaced) {
        Set<String> found = new HashSet<>();
        for (LogDirectory dir : directories.live()) {
            DiskCondition condition = conditions
                    .getOrDefault(dir.path(), DiskCondition.WORKING)
                    .next(environment.writesIn(dir.path()).tick(), replaced);
            conditions.put(dir.path(), condition);
            if (!condition.equals(DiskCondition.WORKING)) {
                found.add(dir.path());
            }
            if (condition.isProbeDue()) {
                probes.compute(dir.path(), (path, last) -> last != null && last.isAlive() ? last : startProbe(dir));
            }
        }
        stalled = Set.copyOf(found);
        found.removeIf(path -> !conditions.get(path).refusesWrites());
        refusing = Set.copyOf(found);
    }

    private Thread startProbe(LogDirectory dir) {
        Runnable probe = () -> directories.onDisk(dir, "testing the disk after a stall", dir::probe);
        return Thread.ofPlatform()
                .daemon()
                .name("disk-probe")
                .start(() -> environment.writesIn(dir.path()).run(probe));
    }
}
