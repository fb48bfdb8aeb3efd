package io.regent.lab.compare;

import com.sun.management.OperatingSystemMXBean;
import io.regent.local.FreePorts;
import io.regent.local.process.TemporaryDirectory;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * What this machine has left for the clusters of a comparison, which run one at a time.
 *
 * @param directory where their files go
 * @param diskMb 0 where nothing can be written
 */
record Resources(long memoryMb, Path directory, long diskMb, boolean hasPorts) {
    /** Three of Kafka's brokers under the drill's load, a ZooKeeper and the clients, with some room. */
    private static final long MEMORY_MB = 2_048;

    /** ZooKeeper and the brokers reserve files of tens of MB. */
    private static final long DISK_MB = 512;

    /** In KRaft mode each node has two. */
    private static final int PORTS = 2 * SystemTrial.BROKERS;

    private static final long KB = 1_024;

    static Resources ofThisMachine() {
        Path directory = TemporaryDirectory.parent();
        long diskMb = Files.isWritable(directory) ? directory.toFile().getUsableSpace() / KB / KB : 0;
        return new Resources(availableMb(), directory, diskMb, findsPorts());
    }

    /** The JVM knows the limit of a container, and Linux what other processes leave. */
    private static long availableMb() {
        long limitMb =
                ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize() / KB / KB;
        try (Stream<String> lines = Files.lines(Path.of("/proc/meminfo"))) {
            return lines.filter(line -> line.startsWith("MemAvailable:"))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) / KB)
                    .reduce(limitMb, Math::min);
        } catch (IOException e) {
            return limitMb;
        }
    }

    private static boolean findsPorts() {
        try {
            return FreePorts.free(PORTS).size() == PORTS;
        } catch (IOException e) {
            return false;
        }
    }

    /** A sentence for each thing that is missing. */
    List<String> missing() {
        List<String> missing = new ArrayList<>();
        if (memoryMb < MEMORY_MB) {
            missing.add(MEMORY_MB + " MB of memory are needed, but only " + memoryMb + " are available");
        }
        if (diskMb < DISK_MB) {
            missing.add(DISK_MB + " MB are needed in " + directory + ", but only " + diskMb + " are available");
        }
        if (!hasPorts) {
            missing.add(PORTS + " free TCP ports are needed on the loopback address");
        }
        return missing;
    }
}
