package io.regent.it.node;

import static io.regent.it.node.PipelinedClient.WINDOW;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.regent.it.fixtures.AckedLoad;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.host.ColdJvms;
import io.regent.lab.node.NodeBeans;
import io.regent.local.cluster.NodeName;
import io.regent.local.node.BrokerJvm;
import io.regent.local.node.RegentLauncher;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigsResult;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.apache.kafka.common.requests.InitProducerIdResponse;
import org.apache.kafka.common.requests.JoinGroupRequest;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.utils.Utils;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A million producers, 100,000 groups, 20,000 transactional ids and 5,000 topics come and go on three brokers with the
 * default heap, beside an application that writes steadily. The property {@code churn.percent} scales these numbers.
 *
 * <p>Producers keep their default expiry at first, so that only their budget protects the heap.
 */
@Tag("long")
@Tag("alone")
@ColdJvms
class ChurnIT {
    private static final int PERCENT = Integer.getInteger("churn.percent", 100);
    private static final List<Integer> BROKERS = List.of(1, 2, 3);
    private static final String TOPIC = "careless";
    private static final int STATE_PARTITIONS = 12;

    /** By then the budget has slowed and forgotten producers. At its pace, the rest would take too long. */
    private static final Duration WITH_DEFAULT_EXPIRY = Duration.ofMinutes(7);

    /** This is for bounded caches, and for hash tables that do not shrink. Twenty bytes for each producer exceed it. */
    private static final long SPARE_HEAP_KB = 12_000 + 80L * PERCENT;

    /** Bounded pools start their threads, and brokers connect to each other, on demand. */
    private static final int SPARE_THREADS = 15;

    private static final int SPARE_DESCRIPTORS = 20;

    /** @param standbyKb the part of the heap that is a bounded copy of the internal topics, with their tombstones */
    private record Usage(long heapKb, long standbyKb, long threads, long descriptors) {}

    private final long startNanos = System.nanoTime();

    @AutoClose
    private ItCluster cluster;

    @AutoClose
    private Admin admin;

    @AutoClose("shutdownNow")
    private final ScheduledExecutorService clients = Executors.newScheduledThreadPool(2 * BROKERS.size() + 2);

    @Test
    @Timeout(value = 40, unit = TimeUnit.MINUTES)
    void heapThreadsAndDescriptorsEndWhereTheyBegan() throws Exception {
        start();
        try (AckedLoad application = AckedLoad.inLargeBursts(cluster, "steady")) {
            churn("warm-up", 600, 600, 10);
            List<Usage> before = usage("before");

            var unusedExpiry =
                    clients.schedule(this::expireProducers, WITH_DEFAULT_EXPIRY.toSeconds(), TimeUnit.SECONDS);
            churn("run", 10_000 * PERCENT, 1_000 * PERCENT, 50 * PERCENT);
            var _ = usage("at the end of the load");
            expireProducers().all().get();
            Awaitility.await("the expiry of all that the clients have left")
                    .atMost(Duration.ofMinutes(5))
                    .pollInterval(Duration.ofSeconds(5))
                    .ignoreExceptions()
                    .until(this::hasForgottenAll);

            Awaitility.await()
                    .atMost(Duration.ofMinutes(2))
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofSeconds(15))
                    .untilAsserted(() -> assertThat(usage("after")).zipSatisfy(before, ChurnIT::assertReturned));
            application.awaitMore(100);
            application.stopAndVerify();
            assertThat(application.failures()).isZero();
        }
        assertThat(cluster.linesWith("OutOfMemoryError")).isEmpty();
    }

    private static void assertReturned(Usage after, Usage before) {
        assertThat(after.heapKb() - after.standbyKb())
                .as("live heap")
                .isLessThanOrEqualTo(before.heapKb() - before.standbyKb() + SPARE_HEAP_KB);
        assertThat(after.threads()).as("threads").isLessThanOrEqualTo(before.threads() + SPARE_THREADS);
        assertThat(after.descriptors()).as("descriptors").isLessThanOrEqualTo(before.descriptors() + SPARE_DESCRIPTORS);
    }

    private void start() throws Exception {
        Map<String, String> settings = Map.ofEntries(
                Map.entry("offsets.topic.num.partitions", "" + STATE_PARTITIONS),
                Map.entry("transaction.state.log.num.partitions", "" + STATE_PARTITIONS),
                Map.entry("offsets.retention.minutes", "1"),
                Map.entry("offsets.retention.check.interval.ms", "10000"),
                Map.entry("group.initial.rebalance.delay.ms", "0"),
                Map.entry("transactional.id.expiration.ms", "60000"),
                Map.entry("transaction.remove.expired.transaction.cleanup.interval.ms", "10000"),
                Map.entry("producer.id.expiration.check.interval.ms", "10000"),
                Map.entry("log.segment.delete.delay.ms", "1000"),
                // The careless clients do not follow leaders, so a busy machine must not move any.
                Map.entry("regent.failure.detection", "session"),
                Map.entry("zookeeper.session.timeout.ms", "30000"));
        cluster = ItCluster.startZooKeeperFor(BROKERS.size(), settings, new RegentLauncher(BrokerJvm.regentsOwn()));
        cluster.restore();
        admin = cluster.admin();
        cluster.create(new NewTopic("steady", 3, (short) 3));
        cluster.create(ItCluster.placed(TOPIC, List.of(List.of(1, 2, 3), List.of(2, 3, 1), List.of(3, 1, 2))));
        // These requests create the internal topics.
        admin.listConsumerGroupOffsets("first").all().get();
        admin.fenceProducers(List.of("first")).all().get();
        cluster.awaitIsr(Topic.GROUP_METADATA_TOPIC_NAME, 3);
        cluster.awaitIsr(Topic.TRANSACTION_STATE_TOPIC_NAME, 3);
    }

    private void churn(String round, int producers, int groups, int topics) throws Exception {
        List<Callable<String>> loads = new ArrayList<>();
        for (int broker : BROKERS) {
            List<String> groupIds = namesAt(broker, Topic.GROUP_METADATA_TOPIC_NAME, round, groups);
            List<String> transactionalIds = namesAt(broker, Topic.TRANSACTION_STATE_TOPIC_NAME, round, groups / 5);
            loads.add(() -> produce(broker, Math.ceilDiv(producers, BROKERS.size())));
            loads.add(() -> abandon(broker, groupIds, transactionalIds));
        }
        loads.add(() -> createAndDelete(round, topics));
        var running = new ExecutorCompletionService<String>(clients);
        for (int left = loads.stream().map(running::submit).toList().size(); left > 0; left--) {
            print(round + ": " + running.take().get());
        }
    }

    /** Of {@code count} names, returns those that this broker coordinates. */
    private List<String> namesAt(int broker, String stateTopic, String round, int count) {
        List<Integer> leaders;
        try (var view = cluster.zooKeeper()) {
            leaders = IntStream.range(0, STATE_PARTITIONS)
                    .mapToObj(partition -> view.leaderOf(stateTopic, partition))
                    .toList();
        }
        return names(round, count).stream()
                .filter(name -> leaders.get(Utils.abs(name.hashCode()) % STATE_PARTITIONS) == broker)
                .toList();
    }

    private static List<String> names(String round, int count) {
        return IntStream.range(0, count)
                .mapToObj(number -> round + "-" + number)
                .toList();
    }

    private String produce(int broker, int producers) throws IOException {
        try (var client = new PipelinedClient(cluster.portOf(broker))) {
            for (var window : Lists.partition(Collections.nCopies(producers, init(null)), WINDOW)) {
                client.send(client.send(window).stream()
                        .map(id -> firstRecord(
                                broker - 1, ((InitProducerIdResponse) id).data().producerId()))
                        .toList());
            }
        }
        return producers + " producers have written to broker " + broker;
    }

    private static InitProducerIdRequest init(String transactionalId) {
        return new InitProducerIdRequest.Builder(new InitProducerIdRequestData()
                        .setTransactionalId(transactionalId)
                        .setTransactionTimeoutMs(60_000))
                .build();
    }

    private static ProduceRequest firstRecord(int partition, long producerId) {
        var batch = MemoryRecords.withIdempotentRecords(
                Compression.NONE, producerId, (short) 0, 0, new SimpleRecord(System.currentTimeMillis(), new byte[10]));
        var data = new ProduceRequestData().setAcks((short) 1).setTimeoutMs(60_000);
        data.topicData()
                .add(new TopicProduceData()
                        .setName(TOPIC)
                        .setPartitionData(List.of(
                                new PartitionProduceData().setIndex(partition).setRecords(batch))));
        return ProduceRequest.forCurrentMagic(data).build();
    }

    /** Each group commits an offset, and every fifth gets a member that never leaves. */
    private String abandon(int broker, List<String> groups, List<String> transactionalIds) throws IOException {
        try (var client = new PipelinedClient(cluster.portOf(broker))) {
            for (List<String> window : Lists.partition(groups, WINDOW)) {
                client.send(window.stream().map(ChurnIT::commit).toList());
                client.send(window.stream().limit(WINDOW / 5).map(ChurnIT::join).toList());
            }
            for (List<String> window : Lists.partition(transactionalIds, WINDOW)) {
                client.send(window.stream().map(ChurnIT::init).toList());
            }
        }
        return groups.size() + " groups and " + transactionalIds.size() + " transactional ids have used broker "
                + broker;
    }

    private static OffsetCommitRequest commit(String group) {
        var offset = new OffsetCommitRequestTopic()
                .setName(TOPIC)
                .setPartitions(List.of(new OffsetCommitRequestPartition()));
        return new OffsetCommitRequest.Builder(
                        new OffsetCommitRequestData().setGroupId(group).setTopics(List.of(offset)))
                .build();
    }

    /** Up to version 3, a member joins with a single request. */
    private static JoinGroupRequest join(String group) {
        var data = new JoinGroupRequestData()
                .setGroupId(group)
                .setProtocolType("careless")
                .setSessionTimeoutMs(6_000)
                .setRebalanceTimeoutMs(6_000);
        data.protocols().add(new JoinGroupRequestProtocol().setName("range").setMetadata(new byte[50]));
        return new JoinGroupRequest.Builder(data).build((short) 3);
    }

    private String createAndDelete(String round, int topics) throws Exception {
        for (List<String> batch : Lists.partition(names(round, topics), 50)) {
            admin.createTopics(batch.stream()
                            .map(name -> new NewTopic(name, 1, (short) 3))
                            .toList())
                    .all()
                    .get();
            cluster.awaitIsr(batch.getLast(), 3);
            admin.deleteTopics(batch).all().get();
            cluster.awaitDeleted(batch.getLast());
        }
        return topics + " topics were created and deleted";
    }

    private AlterConfigsResult expireProducers() {
        var expiry = new AlterConfigOp(new ConfigEntry("producer.id.expiration.ms", "60000"), AlterConfigOp.OpType.SET);
        return admin.incrementalAlterConfigs(
                Map.of(new ConfigResource(ConfigResource.Type.BROKER, ""), List.of(expiry)));
    }

    private boolean hasForgottenAll() throws Exception {
        for (NodeName broker : cluster.local().brokers()) {
            try (NodeBeans beans = NodeBeans.of(cluster.local().pidOf(broker))) {
                // The steady application counts once for each of its partitions.
                if (number(beans, "kafka.server:type=ReplicaManager,name=ProducerIdCount", "Value") > 3) {
                    return false;
                }
            }
        }
        return admin.listConsumerGroups().all().get().isEmpty()
                && admin.listTransactions().all().get().isEmpty();
    }

    private List<Usage> usage(String when) {
        List<Usage> all = new ArrayList<>();
        for (NodeName broker : cluster.local().brokers()) {
            try (NodeBeans beans = NodeBeans.of(cluster.local().pidOf(broker))) {
                all.add(new Usage(
                        beans.liveHeapBytes() / 1_024,
                        number(beans, "kafka.server:type=CoordinatorStandby,name=MemoryBytes", "Value") / 1_024,
                        number(beans, "java.lang:type=Threading", "ThreadCount"),
                        number(beans, "java.lang:type=OperatingSystem", "OpenFileDescriptorCount")));
            }
        }
        print(when + ": " + all);
        return all;
    }

    private static long number(NodeBeans beans, String bean, String attribute) {
        return beans.number(NodeBeans.name(bean), attribute).longValue();
    }

    private void print(String line) {
        System.out.printf(
                "Churn, %d s, %s%n",
                Duration.ofNanos(System.nanoTime() - startNanos).toSeconds(), line);
    }
}
