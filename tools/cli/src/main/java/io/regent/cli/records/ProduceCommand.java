package io.regent.cli.records;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.ImmutableMap;
import com.google.common.primitives.Bytes;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.Home;
import io.regent.admin.common.Units;
import io.regent.admin.connect.Background;
import io.regent.admin.connect.ClusterClient;
import io.regent.admin.connect.Destination;
import io.regent.admin.health.ClusterHealth;
import io.regent.admin.output.Output;
import io.regent.broker.metadata.TopicMetadata;
import io.regent.cli.client.ClientOptions;
import io.regent.cli.client.RequestTimeout;
import io.regent.cli.common.CommandHelp;
import io.regent.cli.common.DryRunOption;
import io.regent.cli.common.Effect;
import io.regent.common.HealthFinding;
import io.regent.local.process.CleanUp;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.CompressionType;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code regent produce}. */
@Command(
        name = "produce",
        description = {
            "Write each line of standard input to a topic, as a record.",
            "Waits for all in-sync replicas (acks=all). Exits with 1 if a line was not written, and says why."
        })
@CommandHelp(
        effect = Effect.ACTS,
        examples = {"echo tea | regent produce orders", "echo alice:tea | regent produce orders --key-separator :"})
public final class ProduceCommand implements Callable<Integer> {
    /** Lines are limited because each is copied a few times, and has to fit into the command's heap. */
    private static final int MAX_LINE_BYTES = 64_000_000;

    private static final int BATCH_BYTES = 64 * 1024;
    private static final int BUFFER_BYTES = 8 << 20;

    /** This delay fills batches when the input is a file, and is too short to notice when typing. */
    private static final int LINGER_MS = 5;

    /**
     * The timeout is divided into attempts, so that a request to a hung leader can be retried on its successor in time.
     */
    private static final int ATTEMPTS_PER_TIMEOUT = 3;

    /** The extra time for closing the producer. Records then time out first, with an error that names the cause. */
    private static final Duration CLOSE_MARGIN = Duration.ofSeconds(10);

    /** The additional time allowed for finding out why a write timed out. */
    private static final Duration DIAGNOSIS_TIMEOUT = Duration.ofSeconds(3);

    @Parameters(paramLabel = "TOPIC", description = "An existing topic.")
    private String topic;

    @Option(
            names = {"-k", "--key"},
            paramLabel = "KEY",
            description = "The key of all records.")
    private String key;

    @Option(
            names = "--parse-key",
            description = "Each line has a key and the separator before its value. An empty key is written as null.")
    private boolean parseKey;

    @Option(
            names = {"-K", "--key-separator"},
            paramLabel = "TEXT",
            description = "What follows the key and the headers (default: a tab). Implies --parse-key.")
    private String separator;

    @Option(
            names = {"-H", "--header"},
            paramLabel = "NAME=VALUE",
            description = "A header for all records; may be repeated.")
    private List<String> headers = new ArrayList<>();

    @Option(
            names = "--parse-headers",
            description = "Each line begins with headers, as consume --print-headers prints them.")
    private boolean parseHeaders;

    @Option(names = "--from-json", description = "Each line is a JSON object, as consume --json prints it.")
    private boolean fromJson;

    @Option(
            names = {"-p", "--partition"},
            paramLabel = "N",
            description = "The partition of all records (default: chosen by the key).")
    private Integer partition;

    @Option(
            names = "--keep-partitions",
            description = "With --from-json, write each record to the partition that its line names.")
    private boolean keepPartitions;

    @Option(
            names = {"-z", "--compression"},
            paramLabel = "CODEC",
            description =
                    "Compress with gzip, snappy, lz4 or zstd. The topic's size limit then applies to the compressed size.")
    private CompressionType compression;

    @Option(
            names = {"-Z", "--tombstone"},
            description = "Write an empty value as null, which deletes its key from a compacted topic.")
    private boolean tombstone;

    @Option(
            names = "--raw",
            description = "Keep a carriage return at the end of a line, and a byte order mark before the first.")
    private boolean raw;

    @Mixin
    private DryRunOption dryRun;

    @Mixin
    private ClientOptions options;

    @Mixin
    private RequestTimeout timeout;

    private final InputStream in;

    public ProduceCommand() {
        this(System.in);
    }

    ProduceCommand(InputStream in) {
        this.in = in;
    }

    @Override
    public Integer call() {
        Message.Parser format = withOptions(format());
        Message.Parser parser;
        Destination destination;
        Optional<Producer<byte[], byte[]>> producer;
        try (ClusterClient cluster = options.connect(timeout.get())) {
            TopicMetadata metadata = cluster.topic(topic);
            if (partition != null) {
                ClusterClient.requirePartition(metadata, partition);
            }
            parser = withinTopic(format, metadata.partitionCount());
            destination = cluster.destination();
            producer = dryRun.isGiven() ? Optional.empty() : Optional.of(newProducer(cluster));
        }
        if (Home.readsFromTerminal()) {
            options.warn("type one record per line; Ctrl-D ends the input");
        }
        ProducedLines deliveries = new ProducedLines(options::warn);
        boolean hasReadAll =
                producer.isPresent() ? write(parser, producer.get(), deliveries) : count(parser, deliveries);
        return report(deliveries, hasReadAll, destination);
    }

    private boolean count(Message.Parser parser, ProducedLines deliveries) {
        try {
            return send(parser, (record, callback) -> callback.onCompletion(null, null), deliveries);
        } catch (IOException e) {
            throw new CommandFailure("cannot read standard input: " + e.getMessage(), e);
        }
    }

    /** Returns whether all input was read. */
    private boolean write(Message.Parser parser, Producer<byte[], byte[]> producer, ProducedLines deliveries) {
        BiConsumer<ProducerRecord<byte[], byte[]>, Callback> sink = (record, callback) -> {
            var _ = producer.send(record, callback);
        };
        CompletableFuture<Boolean> input = Background.start(() -> send(parser, sink, deliveries));
        // After Ctrl-C, too, the lines that were read are delivered.
        try (CleanUp flush =
                new CleanUp("produce-flush", () -> producer.close(timeout.get().plus(CLOSE_MARGIN)))) {
            CompletableFuture.anyOf(input.exceptionally(deliveries.failure()::complete), deliveries.failure())
                    .join();
            if (deliveries.failure().isDone()) {
                producer.close(Duration.ZERO);
            }
        }
        return input.state() == Future.State.SUCCESS && input.join();
    }

    private Message.Parser format() {
        boolean hasKey = parseKey || separator != null;
        if (fromJson && (hasKey || parseHeaders)) {
            throw new CommandFailure(
                    "--from-json takes keys and headers from the JSON; omit --parse-key, --key-separator and --parse-headers");
        }
        if (key != null && (hasKey || fromJson)) {
            throw new CommandFailure("give either one key with --key, or keys in the lines, not both");
        }
        if (keepPartitions && (!fromJson || partition != null)) {
            throw new CommandFailure(
                    "--keep-partitions takes the partitions from the JSON; give --from-json, and omit --partition");
        }
        return fromJson ? JsonFormat.parser() : new TextFormat(parseHeaders, hasKey, separator)::parse;
    }

    /** Applies the options that affect every record. */
    private Message.Parser withOptions(Message.Parser format) {
        byte[] commonKey = key == null ? null : TextFormat.argument("--key", key);
        List<Header> common = headers.stream().map(ProduceCommand::header).toList();
        return line -> {
            Message message = format.parse(line);
            return new Message(
                    commonKey == null ? message.key() : commonKey,
                    tombstone && message.value() != null && message.value().length == 0 ? null : message.value(),
                    common.isEmpty()
                            ? message.headers()
                            : Stream.concat(message.headers().stream(), common.stream())
                                    .toList(),
                    keepPartitions ? message.partition() : Optional.ofNullable(partition));
        };
    }

    /** Refuses a line without a usable partition, for which the producer would wait until its timeout. */
    private Message.Parser withinTopic(Message.Parser format, int partitions) {
        return line -> {
            Message message = format.parse(line);
            if (keepPartitions
                    && message.partition()
                            .filter(number -> number >= 0 && number < partitions)
                            .isEmpty()) {
                throw new Message.Malformed(
                        "needs a \"partition\" from 0 to " + (partitions - 1) + ", which are those of topic " + topic);
            }
            return message;
        };
    }

    private static Header header(String text) {
        byte[] bytes = TextFormat.argument("--header", text);
        int equals = Bytes.indexOf(bytes, (byte) '=');
        if (equals < 1) {
            throw new CommandFailure("--header must be NAME=VALUE, not '" + text + "'");
        }
        return new RecordHeader(
                new String(bytes, 0, equals, UTF_8), Arrays.copyOfRange(bytes, equals + 1, bytes.length));
    }

    /**
     * The producer gets the topic's size limit. With a lower limit it would refuse records that the topic takes, and
     * with larger batches it would split and resend them until the timeout.
     */
    private Producer<byte[], byte[]> newProducer(ClusterClient cluster) {
        int maxBytes = Math.min(
                MAX_LINE_BYTES,
                cluster.contact()
                        .setting(TopicConfig.MAX_MESSAGE_BYTES_CONFIG, List.of(topic))
                        .getOrDefault(topic, MAX_LINE_BYTES));
        String codec = compression == null
                ? cluster.destination()
                        .settings()
                        .kafka()
                        .getOrDefault(ProducerConfig.COMPRESSION_TYPE_CONFIG, CompressionType.NONE.name)
                : compression.name;
        // The producer checks a record's size before compression, so only the broker can tell whether a compressed
        // record fits.
        int maxRecordBytes = codec.equals(CompressionType.NONE.name) ? maxBytes : MAX_LINE_BYTES;
        int timeoutMs = (int) timeout.get().toMillis();
        Map<String, Object> config = cluster.config(Map.of(
                ProducerConfig.MAX_REQUEST_SIZE_CONFIG,
                maxRecordBytes,
                ProducerConfig.BATCH_SIZE_CONFIG,
                Math.min(BATCH_BYTES, maxBytes),
                ProducerConfig.BUFFER_MEMORY_CONFIG,
                (long) BUFFER_BYTES + maxRecordBytes));
        config.putAll(Map.of(
                ProducerConfig.COMPRESSION_TYPE_CONFIG,
                codec,
                ProducerConfig.ACKS_CONFIG,
                "all",
                ProducerConfig.LINGER_MS_CONFIG,
                LINGER_MS,
                ProducerConfig.MAX_BLOCK_MS_CONFIG,
                timeoutMs,
                ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG,
                Math.ceilDiv(timeoutMs, ATTEMPTS_PER_TIMEOUT),
                ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG,
                timeoutMs + LINGER_MS));
        config.remove(ProducerConfig.TRANSACTIONAL_ID_CONFIG);
        return ClusterClient.create(
                () -> new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer()));
    }

    /**
     * Runs on a thread of its own, so that a failure ends the command while the input is silent. Returns whether all
     * input was read.
     */
    private boolean send(
            Message.Parser parser, BiConsumer<ProducerRecord<byte[], byte[]>, Callback> sink, ProducedLines deliveries)
            throws IOException {
        LineReader lines = new LineReader(in, MAX_LINE_BYTES, raw);
        boolean hasFields = fromJson || parseKey || parseHeaders || separator != null;
        for (long number = 1; lines.hasNext(); number++) {
            if (deliveries.failure().isDone()) {
                return false;
            }
            try {
                byte[] line = lines.next();
                if (number == 1 && !raw && looksLikeUtf16(line)) {
                    deliveries.refuse(
                            number,
                            "seems to be UTF-16; convert the input with \"iconv -f UTF-16 -t UTF-8\", or write its bytes with --raw");
                    return false;
                }
                if (line.length > 0 || !hasFields) {
                    Message message = parser.parse(line);
                    sink.accept(
                            new ProducerRecord<>(
                                    topic,
                                    message.partition().orElse(null),
                                    message.key(),
                                    message.value(),
                                    message.headers()),
                            deliveries.sending(number));
                }
            } catch (Message.Malformed e) {
                deliveries.refuse(number, e.getMessage());
            }
        }
        return true;
    }

    /** Whether the line is a byte order mark of UTF-16, or has a zero byte after one. */
    private static boolean looksLikeUtf16(byte[] line) {
        return new String(line, 0, Math.min(line.length, 2), ISO_8859_1).matches("\u00ff\u00fe|\u00fe\u00ff")
                && (line.length == 2 || Bytes.contains(line, (byte) 0));
    }

    private int report(ProducedLines deliveries, boolean hasReadAll, Destination destination) {
        long written = deliveries.written();
        long notWritten = deliveries.notWritten();
        Optional<String> cause =
                Optional.ofNullable(deliveries.failure().getNow(null)).map(failure -> explain(failure, destination));
        Optional<String> error = notWritten == 0 && cause.isEmpty()
                ? Optional.empty()
                : Optional.of(Units.number(notWritten) + " of " + Units.count(written + notWritten, "line")
                        + (notWritten == 1 ? " was" : " were") + " not written"
                        + (hasReadAll ? "" : ", and further input was not read")
                        + cause.map(text -> ": " + text).orElse(""));
        dryRun.print(
                options.output(),
                List.of((dryRun.isGiven() ? "Would write " : "Wrote ") + Units.count(written, "record") + " to " + topic
                        + "."),
                ImmutableMap.of("topic", topic, "written", written, "notWritten", notWritten, "error", error));
        error.ifPresent(options::warn);
        return Output.exitCode(error.isEmpty());
    }

    /** The producer does not say why its retries have failed, so this asks the cluster. */
    private String explain(Throwable failure, Destination destination) {
        // Records do not time out while the producer waits for its id, so they fail only when it is closed.
        boolean lacksId = String.valueOf(failure.getMessage()).contains("closed forcefully");
        if (!lacksId && !(failure instanceof RetriableException)) {
            return Background.reason(failure);
        }
        CompletableFuture<List<String>> problems = Background.start(() -> {
            ClusterHealth health = ClusterHealth.read(
                    destination, DIAGNOSIS_TIMEOUT, DIAGNOSIS_TIMEOUT, contact -> contact.metadata(List.of(topic)));
            List<HealthFinding> ofTopic = health.partitions().problems();
            return HealthFinding.sentences(lacksId || ofTopic.isEmpty() ? health.problems() : ofTopic);
        });
        List<String> reasons = Background.failureOf(problems).map(List::of).orElseGet(problems::join);
        String within = " within " + Units.duration(timeout.get());
        return (lacksId
                        ? "no producer id" + within + " (brokers get these ids from the controller and ZooKeeper); "
                        : "no acknowledgement" + within + " (a broker may still have stored some); ")
                + (reasons.isEmpty() ? "see: " + destination.suggest("health") : String.join("; ", reasons));
    }
}
