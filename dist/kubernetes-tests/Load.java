import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.utils.Utils;

/**
 * Writes with a default producer while a file exists, which it creates when it is ready. It then reads all records
 * back, and fails if one is lost. It prints the longest wait for a write, the smallest ISR, and the longest time for
 * which a live broker was outside an ISR. The arguments are the client's properties, the topic, the size of a record,
 * and that file.
 */
public final class Load {
    private static final long SEND_INTERVAL_MS = 10;
    private static final long WATCH_INTERVAL_MS = 100;
    private static final int WATCH_TIMEOUT_MS = 1000;
    private static final int WARM_UP_RECORDS = 60;
    private static final Duration READ_TIMEOUT = Duration.ofMinutes(2);

    private record Position(int partition, long offset) {}

    private final Properties settings;
    private final String topic;
    private final Map<Position, Integer> acknowledged = new ConcurrentHashMap<>();
    private final Map<String, Long> behindSinceMs = new HashMap<>();
    private volatile long longestWaitMs;
    private volatile Instant longestWaitEnd;
    private volatile long longestCatchUpMs;
    private volatile int smallestIsr = Integer.MAX_VALUE;

    private Load(Properties settings, String topic) {
        this.settings = settings;
        this.topic = topic;
    }

    public static void main(String[] args) throws Exception {
        Load load = new Load(Utils.loadProps(args[0]), args[1]);
        var watcher = Executors.newSingleThreadScheduledExecutor();
        try (Admin admin = Admin.create(load.settings)) {
            var watch = watcher.scheduleWithFixedDelay(
                    () -> load.watchIsrs(admin), 0, WATCH_INTERVAL_MS, TimeUnit.MILLISECONDS);
            load.write(Integer.parseInt(args[2]), Path.of(args[3]));
            require(watch.cancel(false) && load.smallestIsr < Integer.MAX_VALUE, "the ISRs were not watched");
        } finally {
            watcher.shutdownNow();
        }
        load.readBack();
        System.out.printf(
                "%d %d %d %s%n", load.longestWaitMs, load.smallestIsr, load.longestCatchUpMs, load.longestWaitEnd);
    }

    private void write(int recordBytes, Path running) throws Exception {
        int sent = 0;
        try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int i = 1; i <= WARM_UP_RECORDS; i++) {
                producer.send(record(-i, recordBytes)).get();
            }
            Files.createFile(running);
            while (Files.exists(running)) {
                int number = sent++;
                long startMs = nowMs();
                producer.send(record(number, recordBytes), (stored, failure) -> {
                    if (nowMs() - startMs > longestWaitMs) {
                        longestWaitMs = nowMs() - startMs;
                        longestWaitEnd = Instant.now();
                    }
                    if (failure == null) {
                        acknowledged.put(new Position(stored.partition(), stored.offset()), number);
                    } else {
                        System.err.println("Record " + number + ": " + failure);
                    }
                });
                Thread.sleep(SEND_INTERVAL_MS);
            }
        }
        require(sent > 0 && acknowledged.size() == sent, acknowledged.size() + " of " + sent + " records were stored");
    }

    /** The key spreads the records over all partitions. */
    private ProducerRecord<byte[], byte[]> record(int number, int bytes) {
        return new ProducerRecord<>(
                topic, ByteBuffer.allocate(Integer.BYTES).putInt(number).array(), new byte[bytes]);
    }

    private void watchIsrs(Admin admin) {
        try {
            var topics = admin.describeTopics(List.of(topic), new DescribeTopicsOptions().timeoutMs(WATCH_TIMEOUT_MS));
            for (var partition : topics.allTopicNames().get().get(topic).partitions()) {
                smallestIsr = Math.min(smallestIsr, partition.isr().size());
                for (var broker : partition.replicas()) {
                    String replica = partition.partition() + " on " + broker.id();
                    if (broker.isEmpty() || partition.isr().contains(broker)) {
                        behindSinceMs.remove(replica);
                    } else {
                        behindSinceMs.putIfAbsent(replica, nowMs());
                        longestCatchUpMs = Math.max(longestCatchUpMs, nowMs() - behindSinceMs.get(replica));
                    }
                }
            }
        } catch (ExecutionException e) {
            // That broker has stopped, and the next request goes to another.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void readBack() {
        Map<TopicPartition, Long> starts = new HashMap<>();
        acknowledged
                .keySet()
                .forEach(at -> starts.merge(new TopicPartition(topic, at.partition()), at.offset(), Math::min));
        try (var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(starts.keySet());
            starts.forEach(consumer::seek);
            long deadlineMs = nowMs() + READ_TIMEOUT.toMillis();
            while (!acknowledged.isEmpty()) {
                require(nowMs() < deadlineMs, acknowledged.size() + " acknowledged records are lost");
                for (var record : consumer.poll(Duration.ofSeconds(1))) {
                    Position at = new Position(record.partition(), record.offset());
                    require(
                            acknowledged.remove(
                                    at, ByteBuffer.wrap(record.key()).getInt()),
                            "another record is at " + at);
                }
            }
        }
    }

    private static long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new AssertionError(otherwise);
        }
    }
}
