package io.regent.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.testing.TestPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.curator.test.TestingServer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Measures what asking for lag costs three brokers with a thousand groups, and prints it. */
@Tag("long")
class LagCostIT {
    private static final int GROUPS = 1_000;
    private static final int PARTITIONS = 12;
    private static final int PHASE_SECONDS = Integer.getInteger("phase.seconds", 30);
    private static final Duration SOON = Duration.ofMinutes(2);

    /** A tenth of one core, for all brokers together. */
    private static final long MAX_MS_PER_SECOND = 100;

    @TempDir
    private Path directory;

    private final List<BrokerProcess> brokers = new ArrayList<>();

    @Test
    void aPollEverySecondCostsTheBrokersLittle() throws Exception {
        try (TestingServer zooKeeper = new TestingServer(TestPorts.next(), true)) {
            try {
                start(zooKeeper.getConnectString());
                commit();
                BrokerProcess first = brokers.getFirst();
                Awaitility.await()
                        .atMost(SOON)
                        .until(() ->
                                first.get("cluster/groups").body().contains("\"total\":" + GROUPS + ",\"lag\":0,"));
                // The first phase lets the JVMs compile.
                var _ = msPerSecond(() -> first.get("cluster/groups"));

                long idle = msPerSecond(() -> null);
                long polled = msPerSecond(() -> first.get("cluster/groups"));
                long scraped = msPerSecond(() -> {
                    for (BrokerProcess broker : brokers) {
                        broker.get("metrics");
                    }
                    return null;
                });

                System.out.printf(
                        "Processor time of all brokers in ms a second: idle %d, /cluster/groups %d, /metrics of each %d%n",
                        idle, polled, scraped);
                assertThat(polled - idle).isLessThan(MAX_MS_PER_SECOND);
            } finally {
                for (BrokerProcess broker : brokers) {
                    broker.kill();
                }
            }
        }
    }

    private void start(String zooKeeper) throws IOException {
        for (int id = 1; id <= 3; id++) {
            brokers.add(new BrokerProcess(id, directory, zooKeeper, "offsets.topic.num.partitions=50"));
            brokers.getLast().start();
        }
        brokers.forEach(BrokerProcess::awaitReady);
    }

    private void commit() throws Exception {
        Map<TopicPartition, OffsetAndMetadata> offsets = IntStream.range(0, PARTITIONS)
                .boxed()
                .collect(Collectors.toMap(
                        number -> new TopicPartition("orders", number), number -> new OffsetAndMetadata(0)));
        try (Admin admin = Admin.create(Map.<String, Object>of("bootstrap.servers", brokers.getFirst().address))) {
            Awaitility.await()
                    .atMost(SOON)
                    .until(() -> admin.describeCluster().nodes().get().size() == brokers.size());
            admin.createTopics(List.of(new NewTopic("orders", PARTITIONS, (short) 3)))
                    .all()
                    .get();
            for (int number = 0; number < GROUPS; number++) {
                admin.alterConsumerGroupOffsets("group-" + number, offsets)
                        .all()
                        .get();
            }
        }
    }

    /** Makes the request once a second, for one phase. */
    private long msPerSecond(Callable<?> request) throws Exception {
        long beforeMs = processorMs();
        long startNs = System.nanoTime();
        for (int second = 1; second <= PHASE_SECONDS; second++) {
            var _ = request.call();
            // A little more than a second, so that each request finds a reading due.
            TimeUnit.NANOSECONDS.sleep(startNs + TimeUnit.MILLISECONDS.toNanos(1_020L * second) - System.nanoTime());
        }
        return (processorMs() - beforeMs) / PHASE_SECONDS;
    }

    private long processorMs() {
        return brokers.stream()
                .mapToLong(broker -> broker.processorTime().toMillis())
                .sum();
    }
}
