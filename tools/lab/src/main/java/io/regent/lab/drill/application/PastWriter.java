package io.regent.lab.drill.application;

import com.google.common.collect.Lists;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.BrokerProbe;
import io.regent.lab.group.CoordinatorLookup;
import io.regent.lab.node.KafkaClients;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.apache.kafka.common.requests.OffsetCommitResponse;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Gives a cluster its past through Kafka's protocol, so that each system stores it in its own way. One thread. */
public record PastWriter(KafkaClients clients, Past past) {
    private static final int PARTITIONS_PER_TOPIC = 100;

    /** For one request to create topics, and for one commit. */
    private static final int TOPICS_PER_REQUEST = 10;

    private static final int RECORD_BYTES = 4_000;
    private static final int TIMEOUT_MS = 120_000;
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private List<Integer> topics() {
        return IntStream.range(0, Math.ceilDiv(past.partitions(), PARTITIONS_PER_TOPIC))
                .boxed()
                .toList();
    }

    private static String name(int topic) {
        return "past-" + topic;
    }

    private int partitionsOf(int topic) {
        return Math.min(PARTITIONS_PER_TOPIC, past.partitions() - topic * PARTITIONS_PER_TOPIC);
    }

    /** Creates the topics, and spreads the bytes evenly over their partitions. */
    public void writeTopics(short replicationFactor) {
        for (List<Integer> some : Lists.partition(topics(), TOPICS_PER_REQUEST)) {
            try (Admin admin = clients.admin(Map.of("request.timeout.ms", TIMEOUT_MS))) {
                List<NewTopic> wanted = some.stream()
                        .map(topic -> new NewTopic(name(topic), partitionsOf(topic), replicationFactor))
                        .toList();
                KafkaClients.await(
                        admin.createTopics(wanted).all(),
                        "create the topics of the past",
                        Duration.ofMillis(TIMEOUT_MS));
            }
            fill(some);
        }
    }

    private void fill(List<Integer> topics) {
        // With one request in flight, a new leader cannot refuse the first batch and accept the second.
        Map<String, ?> settings = Map.of(
                "max.in.flight.requests.per.connection",
                1,
                "batch.size",
                65_536,
                "linger.ms",
                20,
                "max.request.size",
                4 << 20,
                "max.block.ms",
                TIMEOUT_MS);
        AtomicReference<Exception> failure = new AtomicReference<>();
        byte[] random = new byte[RECORD_BYTES];
        ThreadLocalRandom.current().nextBytes(random);
        try (Producer<byte[], byte[]> producer = clients.producer(settings, new ByteArraySerializer())) {
            for (int topic : topics) {
                for (long left = Math.ceilDiv(past.bytes(), past.partitions()); left > 0; left -= RECORD_BYTES) {
                    byte[] value = Arrays.copyOf(random, (int) Math.min(left, RECORD_BYTES));
                    for (int partition = 0; partition < partitionsOf(topic) && failure.get() == null; partition++) {
                        var _ = producer.send(
                                new ProducerRecord<>(name(topic), partition, null, value),
                                (written, error) -> failure.compareAndSet(null, error));
                    }
                }
            }
        }
        if (failure.get() != null) {
            throw new CommandFailure(
                    "cannot write the records of the past: " + failure.get().getMessage(), failure.get());
        }
    }

    /** Lets these groups, which have no members yet, commit the same partitions again and again. */
    public void writeCommits(List<String> groups) {
        long each = Math.ceilDiv(past.commits(), groups.size());
        try (ExecutorService threads = Executors.newFixedThreadPool(groups.size())) {
            groups.stream()
                    .map(group -> CompletableFuture.runAsync(() -> commit(group, each), threads))
                    .toList()
                    .forEach(CompletableFuture::join);
        } catch (CompletionException e) {
            throw new CommandFailure(
                    "cannot commit the offsets of the past: " + e.getCause().getMessage(), e);
        }
    }

    private void commit(String group, long offsets) {
        CoordinatorLookup lookup = new CoordinatorLookup(clients, group);
        int perCommit = Math.min(past.partitions(), TOPICS_PER_REQUEST * PARTITIONS_PER_TOPIC);
        long commits = Math.ceilDiv(offsets, perCommit);
        long done = 0;
        long progressNanos = System.nanoTime();
        while (done < commits) {
            try (BrokerProbe coordinator = connect(lookup)) {
                for (; done < commits; done++) {
                    coordinator
                            .send(request(group, done), OffsetCommitResponse.class)
                            .errorCounts()
                            .keySet()
                            .forEach(Errors::maybeThrow);
                    progressNanos = System.nanoTime();
                }
            } catch (IOException | RetriableException e) {
                if (System.nanoTime() - progressNanos > TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS)) {
                    throw new CommandFailure("group " + group + ": " + e.getMessage(), e);
                }
                LockSupport.parkNanos(RETRY_NANOS);
            }
        }
    }

    private BrokerProbe connect(CoordinatorLookup lookup) throws IOException {
        Node node = lookup.find().orElseThrow(Errors.COORDINATOR_NOT_AVAILABLE::exception);
        return clients.probe(node.host(), node.port(), TIMEOUT_MS);
    }

    private OffsetCommitRequest.Builder request(String group, long offset) {
        var topics = topics().stream()
                .limit(TOPICS_PER_REQUEST)
                .map(topic -> offsetsOf(topic, offset))
                .toList();
        return new OffsetCommitRequest.Builder(
                new OffsetCommitRequestData().setGroupId(group).setTopics(topics));
    }

    private OffsetCommitRequestTopic offsetsOf(int topic, long offset) {
        var partitions = IntStream.range(0, partitionsOf(topic))
                .mapToObj(index -> new OffsetCommitRequestPartition()
                        .setPartitionIndex(index)
                        .setCommittedOffset(offset))
                .toList();
        return new OffsetCommitRequestTopic().setName(name(topic)).setPartitions(partitions);
    }
}
