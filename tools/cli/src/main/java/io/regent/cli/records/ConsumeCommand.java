package io.regent.cli.records;

import com.google.common.collect.Comparators;
import com.google.common.util.concurrent.Uninterruptibles;
import io.regent.admin.common.CommaList;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.Home;
import io.regent.admin.common.Shell;
import io.regent.admin.connect.Background;
import io.regent.admin.connect.ClusterClient;
import io.regent.admin.connect.Destination;
import io.regent.admin.topics.LogRanges;
import io.regent.admin.topics.Selection;
import io.regent.admin.topics.TimeSearch;
import io.regent.admin.topics.TopicWatch;
import io.regent.cli.client.ClientOptions;
import io.regent.cli.client.Position;
import io.regent.cli.client.RequestTimeout;
import io.regent.cli.common.CommandHelp;
import io.regent.cli.common.Effect;
import io.regent.local.process.CleanUp;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.utils.Utils;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code regent consume}. */
@Command(
        name = "consume",
        description = {
            "Print the records of a topic, one per line.",
            "Reads from the beginning, and waits for more records until Ctrl-C, unless options say otherwise."
        })
@CommandHelp(
        effect = Effect.COMMITS,
        examples = {
            "regent consume orders --exit-at-end",
            "regent consume orders --from 2h --print-key",
            "regent consume orders --group billing"
        })
public final class ConsumeCommand implements Runnable {
    /** A member that was killed holds its partitions this long. Brokers accept 6 s and more by default. */
    private static final int SESSION_TIMEOUT_MS = 10_000;

    /** Members learn of a rebalance by their heartbeats. */
    private static final int HEARTBEAT_MS = 1_000;

    /** Other requests to a broker, and closing the consumer, wait behind a fetch. */
    private static final int FETCH_WAIT_MS = 100;

    /** For telling the coordinator that the member leaves. Otherwise its session ends. */
    private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(2);

    /** After a signal, a reader has this long to take the line that is being written. */
    private static final Duration LAST_WRITE = Duration.ofMillis(500);

    @Parameters(paramLabel = "TOPIC", description = "An existing topic.")
    private String topic;

    @Option(
            names = {"-g", "--group"},
            paramLabel = "GROUP",
            description = "Read as a member of this group: start at its offsets, and commit what is printed.")
    private String group;

    @Option(
            names = {"-o", "--from"},
            paramLabel = "POSITION",
            converter = Position.Converter.class,
            description = "Where to start in each partition: " + Position.FORMS
                    + " With --group, only beginning and end are allowed, and they apply to partitions"
                    + " without a committed offset.")
    private Position offset;

    @Option(
            names = "--until",
            paramLabel = "POSITION",
            converter = Position.Converter.class,
            description =
                    "Stop before this time or offset in each partition, or at its end, and exit. Waits for a time in the future."
                            + " A time without a zone is in this machine's time zone.")
    private Position until;

    @Option(
            names = "--committed",
            description = "Skip the records of aborted transactions, and read only up to the first open one.")
    private boolean committed;

    @Option(names = "--from-beginning", description = "The same as --from beginning, which is the default.")
    private boolean fromBeginning;

    @Option(
            names = {"-p", "--partition"},
            paramLabel = "N",
            split = CommaList.SEPARATOR,
            splitSynopsisLabel = ",",
            description = "Read only these partitions.")
    private List<Integer> partitions = new ArrayList<>();

    @Option(
            names = {"-n", "--max-messages"},
            paramLabel = "N",
            description = "Exit after this many records.")
    private long maxRecords = Long.MAX_VALUE;

    @Option(
            names = {"-e", "--exit-at-end"},
            description = "Exit after the records that the topic has now.")
    private boolean exitAtEnd;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            converter = RequestTimeout.Converter.class,
            description = "Exit when no record has come for this long, such as 5s.")
    private Duration timeout;

    @Option(names = "--print-key", description = "Print the key and the separator before each value.")
    private boolean printKey;

    @Option(
            names = {"-K", "--key-separator"},
            paramLabel = "TEXT",
            description = "What follows the key and the headers (default: a tab). Implies --print-key.")
    private String separator;

    @Option(
            names = "--print-headers",
            description = "Begin each line with the headers, as NAME=VALUE,NAME=VALUE, and the separator.")
    private boolean printHeaders;

    @Mixin
    private ClientOptions options;

    private final Supplier<RecordOutput> output;

    public ConsumeCommand() {
        this(RecordOutput::standard);
    }

    ConsumeCommand(Supplier<RecordOutput> output) {
        this.output = output;
    }

    @Override
    public void run() {
        Position start = start();
        ConsumeLoop.Limits limits = limits();
        Function<ConsumerRecord<byte[], byte[]>, byte[]> format = format();
        RecordOutput out = output.get();
        CountDownLatch ended = new CountDownLatch(1);
        // The option limits the wait for records, and may be too short for opening a connection.
        Duration connectTimeout =
                timeout == null ? RequestTimeout.DEFAULT : Comparators.max(timeout, ConsumeLoop.REQUEST_TIMEOUT);
        try (ClusterClient cluster = options.connect(connectTimeout)) {
            List<TopicPartition> wanted =
                    List.copyOf(Selection.resolve(List.of(new Selection(topic, partitions)), cluster)
                            .keySet());
            TimeSearch search = new TimeSearch(cluster, ConsumeLoop.REQUEST_TIMEOUT, options::warn);
            Consumer<byte[], byte[]> consumer = newConsumer(cluster, start);
            try (CleanUp onSignal = new CleanUp("consume-commit", () -> stop(out, ended))) {
                try {
                    read(
                            consumer,
                            wanted,
                            start,
                            search,
                            new ConsumeLoop(consumer, group != null, limits, search, format, out, options::warn));
                } catch (KafkaException e) {
                    throw failure(e, cluster.destination());
                } finally {
                    Utils.closeQuietly(
                            () -> consumer.close(group == null ? Duration.ZERO : LEAVE_TIMEOUT), "the consumer");
                    ended.countDown();
                }
            }
        }
        out.requireNoFailure();
    }

    private Position start() {
        if (fromBeginning && offset != null) {
            throw new CommandFailure("give either --from-beginning or --from, not both");
        }
        Position start = Objects.requireNonNullElse(offset, Position.Offset.BEGINNING);
        if (group != null && group.isBlank()) {
            throw new CommandFailure("--group is empty");
        }
        if (group != null && !partitions.isEmpty()) {
            throw new CommandFailure("a group assigns the partitions itself; omit --partition or --group");
        }
        if (group != null && !isResetPolicy(start)) {
            throw new CommandFailure("a group starts at its committed offsets; omit --group, or move them first with: "
                    + Shell.regent("group reset"));
        }
        return start;
    }

    private ConsumeLoop.Limits limits() {
        if (maxRecords < 1) {
            throw new CommandFailure("--max-messages must be at least 1, not " + maxRecords);
        }
        if (offset instanceof Position.At from
                && until instanceof Position.At to
                && from.time().isAfter(to.time())) {
            throw new CommandFailure("--from is " + from.text() + ", which is after --until, " + to.text());
        }
        Optional<Position> end = Optional.ofNullable(until)
                .filter(given -> !(exitAtEnd && given.isAfter(Instant.now())))
                .or(() -> exitAtEnd ? Optional.of(Position.BeforeEnd.END) : Optional.empty());
        return new ConsumeLoop.Limits(maxRecords, end, Optional.ofNullable(timeout));
    }

    private Function<ConsumerRecord<byte[], byte[]>, byte[]> format() {
        if (options.json()) {
            return JsonFormat::format;
        }
        TextFormat text = new TextFormat(printHeaders, printKey || separator != null, separator);
        UnaryOperator<byte[]> shown = Home.writesToTerminal() ? TextFormat::printable : UnaryOperator.identity();
        return record -> text.format(record, shown);
    }

    private Consumer<byte[], byte[]> newConsumer(ClusterClient cluster, Position start) {
        Map<String, Object> config = cluster.config(Map.of(
                ConsumerConfig.SESSION_TIMEOUT_MS_CONFIG,
                SESSION_TIMEOUT_MS,
                ConsumerConfig.HEARTBEAT_INTERVAL_MS_CONFIG,
                HEARTBEAT_MS,
                ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG,
                FETCH_WAIT_MS,
                ConsumerConfig.METADATA_MAX_AGE_CONFIG,
                TopicWatch.INTERVAL.toMillis()));
        if (committed) {
            config.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, IsolationLevel.READ_COMMITTED.toString());
        }
        config.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, false);
        config.put(ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG, false);
        config.put(
                ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, start.equals(Position.BeforeEnd.END) ? "latest" : "earliest");
        // An application's file may name its group, whose offsets only --group may move.
        config.remove(ConsumerConfig.GROUP_INSTANCE_ID_CONFIG);
        config.compute(ConsumerConfig.GROUP_ID_CONFIG, (name, inFile) -> group);
        return ClusterClient.create(
                () -> new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer()));
    }

    private void read(
            Consumer<byte[], byte[]> consumer,
            List<TopicPartition> wanted,
            Position start,
            TimeSearch search,
            ConsumeLoop reading) {
        nameAssumedZone("--from", start);
        nameAssumedZone("--until", until);
        if (until instanceof Position.Offset) {
            until.requireUnambiguous(LogRanges.read(consumer, wanted, ConsumeLoop.REQUEST_TIMEOUT));
        }
        if (group == null) {
            consumer.assign(wanted);
        } else {
            consumer.subscribe(List.of(topic), reading);
        }
        if (!isResetPolicy(start)) {
            start.startIn(LogRanges.read(consumer, wanted, ConsumeLoop.REQUEST_TIMEOUT), search, Instant.now())
                    .forEach(consumer::seek);
        }
        reading.run(
                new TopicWatch(consumer, topic, group == null && partitions.isEmpty()),
                () -> options.warn("group " + group
                        + " has not assigned partitions yet; it is rebalancing, or has no coordinator"));
    }

    private void nameAssumedZone(String option, Position position) {
        if (position instanceof Position.At at && at.assumedZone().isPresent()) {
            options.warn(option + " is " + at.text());
        }
    }

    /** Whether the consumer finds this position by itself, as its {@code auto.offset.reset}. */
    private static boolean isResetPolicy(Position start) {
        return start.equals(Position.Offset.BEGINNING) || start.equals(Position.BeforeEnd.END);
    }

    private CommandFailure failure(KafkaException error, Destination destination) {
        if (error.getCause() instanceof CommandFailure inRebalance) {
            return inRebalance;
        }
        return new CommandFailure(
                "cannot read " + topic + ": "
                        + (error instanceof TimeoutException
                                ? "no response in time from " + (group == null ? "" : "the group's coordinator or ")
                                        + "the leader of a partition; see: " + destination.suggest("health")
                                : Background.reason(error)),
                error);
    }

    /** Runs when a signal ends the JVM, which waits meanwhile for the last commit. */
    private void stop(RecordOutput out, CountDownLatch ended) {
        out.stop();
        if (!Uninterruptibles.awaitUninterruptibly(ended, LAST_WRITE)) {
            out.close();
        }
        if (group != null) {
            var _ = Uninterruptibles.awaitUninterruptibly(ended, ConsumeLoop.REQUEST_TIMEOUT.plus(LEAVE_TIMEOUT));
        }
    }
}
