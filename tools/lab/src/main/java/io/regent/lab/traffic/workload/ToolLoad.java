package io.regent.lab.traffic.workload;

import io.regent.admin.common.CommandFailure;
import io.regent.common.Printable;
import io.regent.lab.drill.system.OwnCluster;
import io.regent.lab.node.KafkaLauncher;
import io.regent.local.process.Processes;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Kafka's ProducerPerformance or ConsumerPerformance with their default settings, in a process for each run. */
final class ToolLoad implements Load {
    /** The tools take a number of records, not a time. This is about what they manage on two cores. */
    private static final long RECORDS_A_SECOND = 75_000;

    /** The consumer reads the same records in each run. */
    private static final long BACKLOG_RECORDS = 750_000;

    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    /** The tools format their numbers by the locale. */
    private static final List<String> JVM =
            List.of("-Duser.language=en", "-Duser.country=US", "-Xmx512m", "-XX:+UseSerialGC");

    private static final Pattern PRODUCED =
            Pattern.compile("(?m)^(\\d+) records sent, ([\\d.]+) records/sec.* (\\d+) ms 99th");

    /** Of its columns: the records, and the records a second without the time to join the group. */
    private static final Pattern CONSUMED =
            Pattern.compile("(?m)^\\d(?:[^,\\n]*, ){4}(\\d+), (?:[^,\\n]*, ){4}([\\d.]+)$");

    private final KafkaLauncher kafka;
    private final boolean consumes;
    private final int valueBytes;
    private final BrokerLoad backlog;
    private final LoadTopic topic;
    private long records;

    ToolLoad(OwnCluster cluster, Workload workload, KafkaLauncher kafka) {
        this.kafka = kafka;
        this.consumes = workload.kind == Workload.Kind.CONSUMER_TOOL;
        this.valueBytes = workload.writes.valueBytes();
        this.backlog = BrokerLoad.open(cluster, workload);
        this.topic = backlog.topic();
        if (consumes) {
            backlog.write(BACKLOG_RECORDS * valueBytes);
        }
        this.records = backlog.records();
    }

    @Override
    public Tally run(Duration time, int pace) {
        if (consumes) {
            return consumed(
                    run(
                            "ConsumerPerformance",
                            "--bootstrap-server",
                            topic.cluster().bootstrap(),
                            "--messages",
                            Long.toString(records),
                            "--consumer.config"),
                    records);
        }
        long count = Math.clamp(RECORDS_A_SECOND * time.toMillis() / 1_000, 1, MAX_BYTES / valueBytes - records);
        records += count;
        return produced(
                run(
                        "ProducerPerformance",
                        "--num-records",
                        Long.toString(count),
                        "--record-size",
                        Integer.toString(valueBytes),
                        "--throughput",
                        "-1",
                        "--producer.config"),
                count);
    }

    /** @param arguments end with the option that takes the file of settings */
    private String run(String tool, String... arguments) {
        Path directory = topic.cluster().nodes().directory();
        Path settings = directory.resolve("tool.properties");
        Path log = directory.resolve("tool.log");
        Properties properties = new Properties();
        properties.putAll(topic.cluster().clientSettings().kafka());
        properties.put("bootstrap.servers", topic.cluster().bootstrap());
        List<String> command = new ArrayList<>(kafka.toolCommand(JVM, "org.apache.kafka.tools." + tool));
        command.addAll(List.of(arguments));
        command.addAll(List.of(settings.toString(), "--topic", topic.name()));
        try {
            try (OutputStream out = Files.newOutputStream(settings)) {
                properties.store(out, null);
            }
            int exitCode = Processes.run(Processes.bound(command), Map.of(), log, TIMEOUT);
            String output = Files.readString(log, StandardCharsets.ISO_8859_1);
            if (exitCode != 0) {
                throw new IOException(Printable.of(output.strip()));
            }
            return output;
        } catch (IOException e) {
            throw new CommandFailure(tool + " failed: " + e.getMessage(), e);
        }
    }

    /** Reads the summary of ProducerPerformance. Its p99 stands for all latencies. */
    static Tally produced(String output, long expected) {
        Matcher summary = summary(PRODUCED, output, expected);
        Tally tally = tally(summary);
        tally.micros().recordValue(TimeUnit.MILLISECONDS.toMicros(Long.parseLong(summary.group(3))));
        return tally;
    }

    /** Reads the summary of ConsumerPerformance, which has no latencies. */
    static Tally consumed(String output, long expected) {
        return tally(summary(CONSUMED, output, expected));
    }

    private static Matcher summary(Pattern pattern, String output, long expected) {
        Matcher summary = pattern.matcher(output);
        if (!summary.find() || Long.parseLong(summary.group(1)) != expected) {
            throw new CommandFailure(
                    "Kafka's tool did not report " + expected + " records: " + Printable.of(output.strip()));
        }
        return summary;
    }

    private static Tally tally(Matcher summary) {
        long count = Long.parseLong(summary.group(1));
        return new Tally(
                count, count, Math.round(1e9 * count / Double.parseDouble(summary.group(2))), Tally.newHistogram());
    }

    @Override
    public boolean isFull() {
        return !consumes && MAX_BYTES - records * valueBytes < MIN_FREE_BYTES;
    }

    /** The producer does not tell the offsets of its records, so only their number can be checked. */
    @Override
    public long check() {
        topic.checkCount(records);
        return records;
    }

    @Override
    public void delete() {
        backlog.delete();
    }

    @Override
    public void close() {
        backlog.close();
    }
}
