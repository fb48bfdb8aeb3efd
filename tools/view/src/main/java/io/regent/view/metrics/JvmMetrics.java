package io.regent.view.metrics;

import com.sun.management.UnixOperatingSystemMXBean;
import io.regent.view.metrics.Exposition.MetricType;
import java.io.IOException;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** The metrics of the JVM and its process that the JMX exporter adds, under its names. Stateless; any thread. */
final class JvmMetrics {
    private JvmMetrics() {}

    static void addTo(Exposition out) {
        memory(out, "heap", ManagementFactory.getMemoryMXBean().getHeapMemoryUsage());
        memory(out, "nonheap", ManagementFactory.getMemoryMXBean().getNonHeapMemoryUsage());
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            String labels = Exposition.labels(Map.of("gc", collector.getName()));
            String help = "Time spent in a garbage collector";
            double seconds = collector.getCollectionTime() / 1e3;
            out.add("jvm_gc_collection_seconds", "_sum", MetricType.SUMMARY, help, labels, seconds);
            long count = collector.getCollectionCount();
            out.add("jvm_gc_collection_seconds", "_count", MetricType.SUMMARY, help, labels, count);
        }
        threads(out, ManagementFactory.getThreadMXBean());
        int classes = ManagementFactory.getClassLoadingMXBean().getLoadedClassCount();
        for (String name : List.of("jvm_classes_loaded", "jvm_classes_currently_loaded")) {
            out.add(name, MetricType.GAUGE, "Classes currently loaded", "", classes);
        }
        residentBytes()
                .ifPresent(bytes ->
                        out.add("process_resident_memory_bytes", MetricType.GAUGE, "Resident memory", "", bytes));
        double started = ManagementFactory.getRuntimeMXBean().getStartTime() / 1e3;
        out.add(
                "process_start_time_seconds",
                MetricType.GAUGE,
                "Start time of the process, in seconds since 1970",
                "",
                started);
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
            double cpu = system.getProcessCpuTime() / 1e9;
            out.add("process_cpu_seconds_total", MetricType.COUNTER, "Processor time of the process", "", cpu);
            long files = system.getOpenFileDescriptorCount();
            out.add("process_open_fds", MetricType.GAUGE, "Open file descriptors", "", files);
            long limit = system.getMaxFileDescriptorCount();
            out.add("process_max_fds", MetricType.GAUGE, "Maximum number of open file descriptors", "", limit);
        }
    }

    /** The exporter has changed the names once; dashboards have both. */
    private static void memory(Exposition out, String area, MemoryUsage usage) {
        String labels = Exposition.labels(Map.of("area", area));
        Map<String, Long> bytes =
                Map.of("used", usage.getUsed(), "committed", usage.getCommitted(), "max", usage.getMax());
        bytes.forEach((kind, value) -> {
            String help = "Memory of the JVM: " + kind;
            out.add("jvm_memory_" + kind + "_bytes", MetricType.GAUGE, help, labels, value);
            out.add("jvm_memory_bytes_" + kind, MetricType.GAUGE, help, labels, value);
        });
    }

    private static void threads(Exposition out, ThreadMXBean threads) {
        out.add("jvm_threads_current", MetricType.GAUGE, "Threads of the JVM", "", threads.getThreadCount());
        out.add("jvm_threads_daemon", MetricType.GAUGE, "Daemon threads", "", threads.getDaemonThreadCount());
        out.add("jvm_threads_peak", MetricType.GAUGE, "Peak number of threads", "", threads.getPeakThreadCount());
        long[] deadlocked = Objects.requireNonNullElse(threads.findDeadlockedThreads(), new long[0]);
        out.add("jvm_threads_deadlocked", MetricType.GAUGE, "Deadlocked threads", "", deadlocked.length);
        List<Thread.State> states = Stream.of(threads.getThreadInfo(threads.getAllThreadIds()))
                .filter(Objects::nonNull)
                .map(ThreadInfo::getThreadState)
                .toList();
        for (Thread.State state : Thread.State.values()) {
            String labels = Exposition.labels(Map.of("state", state.name()));
            out.add(
                    "jvm_threads_state",
                    MetricType.GAUGE,
                    "Threads by state",
                    labels,
                    Collections.frequency(states, state));
        }
    }

    /** Only Linux reports it. */
    private static Optional<Long> residentBytes() {
        try {
            return Files.readAllLines(Path.of("/proc/self/status"), StandardCharsets.ISO_8859_1).stream()
                    .filter(line -> line.startsWith("VmRSS:"))
                    .map(line -> 1_024 * Long.parseLong(line.replaceAll("\\D", "")))
                    .findFirst();
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
