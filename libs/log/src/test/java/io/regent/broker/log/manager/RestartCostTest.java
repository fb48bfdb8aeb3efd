package io.regent.broker.log.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.log.FakeClocks;
import io.regent.broker.log.LogFixture;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.config.AbstractKafkaConfig;
import org.apache.kafka.server.util.KafkaScheduler;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Prints what it costs to write, open and close logs, each time in a new JVM. {@code -Dbaseline=DIR} measures the jars
 * of another release instead, {@code -Dlogs=COUNT} changes the number of small logs, and {@code -Dstrace=true} adds the
 * file calls of each whole process.
 */
@Tag("long")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@Tag("alone")
@EnabledOnOs(OS.LINUX)
class RestartCostTest {
    private static final int BATCH_BYTES = 16_000;

    @TempDir
    Path temp;

    private boolean isPreallocated;

    @Test
    void smallLogs() throws Exception {
        measure(Integer.getInteger("logs", 4_000), 16);
    }

    @Test
    void largeLogs() throws Exception {
        measure(8, 500_000_000 / BATCH_BYTES);
    }

    @Test
    void oneLargeLog() throws Exception {
        measure(1, 1_000_000_000 / BATCH_BYTES);
    }

    @Test
    void preallocatedLogs() throws Exception {
        isPreallocated = true;
        measure(200, 16);
    }

    /**
     * Measures logs that hold too little to be sealed while they are idle. A start after a kill has to recover them,
     * and a stop has to flush them, after the broker has handed over its partitions. Each log then needs several
     * flushes, because Kafka trusts the indexes and leader epochs that it finds after a clean stop.
     */
    @Test
    void quietLogs() throws Exception {
        int logs = Integer.getInteger("logs", 2_000);
        run("new", logs, 1, "idle");
        run("killed a minute after the first records", logs, 0, "stop");
        run("stopped", logs, 1, "idle");
        run("killed a minute after the second records", logs, 0, "stop");
    }

    private void measure(int logs, int batches) throws Exception {
        run("new", logs, batches, "kill");
        run("killed while writing", logs, 0, "stop");
        run("stopped", logs, 0, "kill");
        run("killed while idle", logs, 0, "stop");
    }

    private void run(String state, int logs, int batches, String end) throws Exception {
        List<String> command = new ArrayList<>();
        if (Boolean.getBoolean("strace")) {
            command.addAll(List.of("strace", "-fc", "--seccomp-bpf", "-e", "trace=%file,%desc,msync"));
        }
        String baseline = System.getProperty("baseline");
        String classPath = (baseline == null ? "" : baseline + "/*:") + System.getProperty("java.class.path");
        command.addAll(
                List.of(System.getProperty("java.home") + "/bin/java", "@../../conf/broker.jvm", "-cp", classPath));
        command.addAll(List.of(Run.class.getName(), temp.resolve("logs").toString(), "" + logs, "" + batches, end));
        command.add(Boolean.toString(isPreallocated));
        Path output = temp.resolve("output");
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(5, TimeUnit.MINUTES)).isTrue();
            System.out.printf("%d logs, %s:%n%s", logs, state, Files.readString(output));
            assertThat(process.exitValue()).isZero();
        } finally {
            process.destroyForcibly();
        }
    }

    /** One life of a log manager. */
    public static final class Run {
        private Run() {}

        public static void main(String[] args) throws IOException {
            KafkaScheduler scheduler = new KafkaScheduler(2);
            scheduler.startup();
            Map<String, String> config = Map.of(
                    "log.dirs",
                    args[0],
                    "log.cleaner.enable",
                    "false",
                    "log.initial.task.delay.ms",
                    "600000",
                    "log.preallocate",
                    args[4]);
            LogManager manager = new LogManager(
                    LogManagerSettings.from(new AbstractConfig(AbstractKafkaConfig.CONFIG_DEF, config, false)),
                    Time.SYSTEM,
                    FakeClocks.of(Time.SYSTEM::milliseconds),
                    scheduler,
                    LogFixture.silent());
            // A broker has started JMX before it opens its logs.
            assertThat(ManagementFactory.getPlatformMBeanServer()).isNotNull();
            print("opening", () -> manager.startup(topic -> new Properties(), _ -> false, (dir, lost) -> {}));
            int batches = Integer.parseInt(args[2]);
            if (batches > 0) {
                print("writing", () -> write(manager, Integer.parseInt(args[1]), batches));
            }
            if (args[3].equals("stop")) {
                print("closing", manager::close);
            }
            if (args[3].equals("idle")) {
                print("idling", () -> Time.SYSTEM.sleep(60_000));
            }
            Runtime.getRuntime().halt(0);
        }

        private static void write(LogManager manager, int logs, int batches) {
            byte[] value = new byte[BATCH_BYTES];
            Optional<Uuid> topicId = Optional.of(new Uuid(1, 2));
            long producer = ProcessHandle.current().pid();
            for (int sequence = 0; sequence < batches; sequence++) {
                for (int partition = 0; partition < logs; partition++) {
                    LogFixture.append(
                            manager.getOrCreate(new TopicPartition("t", partition), topicId, true),
                            LogFixture.idempotent(
                                    producer, 0, sequence, new SimpleRecord(System.currentTimeMillis(), value)));
                }
            }
        }

        private static void print(String phase, Runnable work) throws IOException {
            long bytes = readBytes();
            long processorMs = processorMs();
            long startMs = Time.SYSTEM.hiResClockMs();
            work.run();
            System.out.printf(
                    "  %s: %d ms, %d ms of processor time, %d MB read%n",
                    phase,
                    Time.SYSTEM.hiResClockMs() - startMs,
                    processorMs() - processorMs,
                    (readBytes() - bytes) / 1_000_000);
        }

        private static long processorMs() {
            return ProcessHandle.current()
                    .info()
                    .totalCpuDuration()
                    .orElseThrow()
                    .toMillis();
        }

        private static long readBytes() throws IOException {
            return Long.parseLong(
                    Files.readAllLines(Path.of("/proc/self/io")).getFirst().replace("rchar: ", ""));
        }
    }
}
