import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.internals.ConsumerWrapper;
import org.apache.kafka.streams.processor.api.ContextualProcessor;
import org.apache.kafka.streams.processor.api.ProcessorContext;
import org.apache.kafka.streams.processor.api.Record;

/** The Java program of {@code MemberHost}. It runs from its source, because the tests are compiled with Kafka 3.9. */
public final class Kafka4Members implements ConsumerRebalanceListener {
    /** While brokers are away, a poll of the consumer and streams protocols keeps two threads busy, so it is short. */
    private static final Duration POLL = Duration.ofMillis(5);

    /** The pause after an empty poll. */
    private static final Duration IDLE_PAUSE = Duration.ofMillis(120);

    private final String group;
    private final String name;
    private final String topic;
    private final Map<String, Object> settings = new HashMap<>();
    private final CompletableFuture<Void> stop = new CompletableFuture<>();

    private Kafka4Members(String brokers, List<String> words) {
        group = words.get(1);
        name = words.get(2);
        topic = words.get(3);
        settings.put("bootstrap.servers", brokers);
        settings.put("client.id", group + "-" + name);
        words.stream().skip(4).map(word -> word.split("=", 2)).forEach(pair -> settings.put(pair[0], pair[1]));
    }

    public static void main(String[] arguments) {
        Thread.setDefaultUncaughtExceptionHandler((thread, error) -> fail(error));
        Map<List<String>, Kafka4Members> members = new HashMap<>();
        new BufferedReader(new InputStreamReader(System.in)).lines().forEach(line -> {
            List<String> words = List.of(line.split(" "));
            if (words.getFirst().equals("stop")) {
                members.remove(words.subList(1, 3)).stop.complete(null);
            } else {
                Kafka4Members member = new Kafka4Members(arguments[0], words);
                members.put(words.subList(1, 3), member);
                new Thread(member::run).start();
            }
        });
        System.exit(0);
    }

    private static void fail(Throwable error) {
        System.out.print(Utils.stackTrace(error).replaceAll("(?m)^", "FATAL "));
    }

    private void report(String event, Object subject) {
        System.out.println(event + " " + group + " " + name + " " + subject);
    }

    private void run() {
        if (settings.get("group.protocol").equals("streams")) {
            count();
        } else if (settings.containsKey("state.dir")) {
            copy();
        } else {
            consume();
        }
        report("stopped", topic);
    }

    private void consume() {
        settings.put("group.id", group);
        settings.putIfAbsent("enable.auto.commit", "false");
        settings.put("auto.offset.reset", "earliest");
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
                var producer = settings.containsKey("transactional.id") ? transactionalProducer() : null) {
            if (topic.startsWith("^")) {
                consumer.subscribe(new SubscriptionPattern(topic), this);
            } else {
                consumer.subscribe(List.of(topic.split(",")), this);
            }
            while (!stop.isDone()) {
                ConsumerRecords<String, String> records = pollOrRecover(consumer, () -> rewindToCommitted(consumer));
                if (records.isEmpty() || settings.get("enable.auto.commit").equals("true")) {
                    continue;
                }
                if (producer == null) {
                    consumer.commitSync(records.nextOffsets());
                } else {
                    producer.beginTransaction();
                    records.forEach(record -> producer.send(new ProducerRecord<>(group, record.value())));
                    producer.sendOffsetsToTransaction(records.nextOffsets(), consumer.groupMetadata());
                    producer.commitTransaction();
                }
                records.forEach(record -> report("committed", record.value()));
            }
        }
    }

    /**
     * Polls briefly, and pauses if there is no record.
     *
     * <p>It survives a race in the client of the consumer and streams protocols (Kafka 4.3.1 and 4.4.0): a poll fails
     * if the background thread notices a partition's new leader while the poll parses records of that partition.
     *
     * @param recovery gets back the records that the failed poll had taken from other partitions. The client drops
     *     them, although it has advanced their positions.
     */
    private static <K, V> ConsumerRecords<K, V> pollOrRecover(Consumer<K, V> consumer, Runnable recovery) {
        try {
            ConsumerRecords<K, V> records = consumer.poll(POLL);
            if (records.isEmpty()) {
                LockSupport.parkNanos(IDLE_PAUSE.toNanos());
            }
            return records;
        } catch (IllegalStateException e) {
            if (!"Cannot set a new position without a valid current position".equals(e.getMessage())) {
                throw e;
            }
            System.out.println("Recovering from a race in the client: " + e);
            recovery.run();
            return ConsumerRecords.empty();
        }
    }

    /** Repeats no record, because a member commits all that it has read before it polls again. */
    private static void rewindToCommitted(Consumer<?, ?> consumer) {
        Set<TopicPartition> partitions = consumer.assignment();
        Map<TopicPartition, OffsetAndMetadata> committed = consumer.committed(partitions);
        for (TopicPartition partition : partitions) {
            if (committed.get(partition) == null) {
                consumer.seekToBeginning(List.of(partition));
            } else {
                consumer.seek(partition, committed.get(partition));
            }
        }
    }

    private KafkaProducer<String, String> transactionalProducer() {
        var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        producer.initTransactions();
        return producer;
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
        partitions.forEach(partition -> report("assigned", partition));
    }

    /** The consumer also calls this for partitions that it has lost. */
    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
        partitions.forEach(partition -> report("revoked", partition));
    }

    /**
     * Writes 1, 2, 3 and so on for the records that it reads, through a repartition topic and a store with a changelog.
     */
    private void count() {
        settings.put("statestore.cache.max.bytes", "0");
        settings.putAll(StreamsConsumer.SETTINGS);
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream(topic)
                .process(TaskReporter::new)
                .groupBy((key, value) -> "all")
                .count()
                .toStream()
                .mapValues(count -> Long.toString(count))
                .process(TaskReporter::new)
                .to(group);
        runStreams(builder);
    }

    /** Copies each topic in a subtopology of its own. */
    private void copy() {
        StreamsBuilder builder = new StreamsBuilder();
        List.of(topic.split(",")).forEach(source -> builder.stream(source).to(group));
        runStreams(builder);
    }

    private void runStreams(StreamsBuilder builder) {
        settings.put("application.id", group);
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        try (KafkaStreams streams = new KafkaStreams(builder.build(), new StreamsConfig(settings))) {
            streams.setUncaughtExceptionHandler(error -> {
                fail(error);
                return StreamThreadExceptionResponse.SHUTDOWN_CLIENT;
            });
            streams.start();
            stop.join();
        }
    }

    /**
     * Streams holds records that it has not committed, so it cannot rewind, and replacing its thread would revoke its
     * tasks. It polls one record at a time instead, which leaves a failed poll nothing to drop.
     */
    public static final class StreamsConsumer extends ConsumerWrapper {
        static final Map<String, Object> SETTINGS = Map.of(
                StreamsConfig.InternalConfig.INTERNAL_CONSUMER_WRAPPER,
                StreamsConsumer.class,
                "main.consumer.max.poll.records",
                "1");

        @Override
        public ConsumerRecords<byte[], byte[]> poll(Duration timeout) {
            return pollOrRecover(delegate, () -> {});
        }
    }

    private final class TaskReporter extends ContextualProcessor<String, String, String, String> {
        @Override
        public void init(ProcessorContext<String, String> context) {
            super.init(context);
            report("assigned", context.taskId());
        }

        @Override
        public void process(Record<String, String> record) {
            context().forward(record);
        }

        @Override
        public void close() {
            report("revoked", context().taskId());
        }
    }
}
