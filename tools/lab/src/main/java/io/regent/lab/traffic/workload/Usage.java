package io.regent.lab.traffic.workload;

import io.regent.local.process.ProcessTable;
import java.io.IOException;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The time that the load and the whole machine have used.
 *
 * @param ownMs the processor time of this process, which makes the load
 * @param pausedMs for how long the garbage collector stopped this process
 * @param busyTicks for how long the machine's processors worked; 0 without Linux's {@code /proc}
 * @param idleTicks for how long they did not
 */
record Usage(long ownMs, long pausedMs, long busyTicks, long idleTicks) {
    static final Usage NONE = new Usage(0, 0, 0, 0);

    /** The columns of {@code /proc/stat}, without the times of guests, which are also counted as user time. */
    private static final int COLUMNS = 8;

    private static final int IDLE = 3;
    private static final int IO_WAIT = 4;

    static Usage untilNow() {
        long[] ticks = machineTicks();
        long idleTicks = ticks[IDLE] + ticks[IO_WAIT];
        return new Usage(
                ProcessTable.cpuMs(ProcessHandle.current().pid()),
                ManagementFactory.getGarbageCollectorMXBeans().stream()
                        .mapToLong(GarbageCollectorMXBean::getCollectionTime)
                        .sum(),
                LongStream.of(ticks).sum() - idleTicks,
                idleTicks);
    }

    private static long[] machineTicks() {
        try {
            return Stream.of(
                            Files.readAllLines(Path.of("/proc/stat")).getFirst().split(" +", -1))
                    .skip(1)
                    .limit(COLUMNS)
                    .mapToLong(Long::parseLong)
                    .toArray();
        } catch (IOException e) {
            // This is not Linux.
            return new long[COLUMNS];
        }
    }

    Usage since(Usage start) {
        return new Usage(
                ownMs - start.ownMs,
                pausedMs - start.pausedMs,
                busyTicks - start.busyTicks,
                idleTicks - start.idleTicks);
    }

    Usage plus(Usage other) {
        return new Usage(
                ownMs + other.ownMs,
                pausedMs + other.pausedMs,
                busyTicks + other.busyTicks,
                idleTicks + other.idleTicks);
    }

    Optional<Double> busyPercent() {
        return Optional.of(100.0 * busyTicks / (busyTicks + idleTicks)).filter(Double::isFinite);
    }
}
