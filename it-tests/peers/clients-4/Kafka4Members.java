import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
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
import org.apache.kafka.streams.processor.api.ContextualProcessor;
import org.apache.kafka.streams.processor.api.ProcessorContext;
import org.apache.kafka.streams.processor.api.Record;

/** The Java program of {@code MemberHost}. It runs from its source, because the tests are compiled with Kafka 3.9. */
public final class Kafka4Members implements ConsumerRebalanceListener {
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
        System.out.println("FATAL " + Utils.stackTrace(error));
    }

    private void report(String event, Object subject) {
        System.out.println(event + " " + group + " " + name + " " + subject);
    }

    private void run() {
        if (settings.get("group.protocol").equals("streams")) {
            count();
        } else {
            consume();
        }
        report("stopped", topic);
    }

    private void consume() {
        settings.put("group.id", group);
        settings.put("enable.auto.commit", "false");
        settings.put("auto.offset.reset", "earliest");
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
                var producer = settings.containsKey("transactional.id") ? transactionalProducer() : null) {
            if (topic.startsWith("^")) {
                consumer.subscribe(new SubscriptionPattern(topic), this);
            } else {
                consumer.subscribe(List.of(topic), this);
            }
            while (!stop.isDone()) {
                ConsumerRecords<String, String> records = consumer.poll(Duration.ofMillis(300));
                if (records.isEmpty()) {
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

    /** Writes 1, 2, 3 and so on for the records that it reads, through a repartition topic and a store with a changelog. */
    private void count() {
        settings.put("application.id", group);
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        settings.put("statestore.cache.max.bytes", "0");
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream(topic)
                .process(TaskReporter::new)
                .groupBy((key, value) -> "all")
                .count()
                .toStream()
                .mapValues(count -> Long.toString(count))
                .process(TaskReporter::new)
                .to(group);
        try (KafkaStreams streams = new KafkaStreams(builder.build(), new StreamsConfig(settings))) {
            streams.setUncaughtExceptionHandler(error -> {
                fail(error);
                return StreamThreadExceptionResponse.SHUTDOWN_CLIENT;
            });
            streams.start();
            stop.join();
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
