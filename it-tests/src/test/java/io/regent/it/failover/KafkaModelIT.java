package io.regent.it.failover;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.base.Splitter;
import com.google.common.collect.Iterables;
import io.regent.admin.connect.ActiveController;
import io.regent.admin.connect.BrokerProbe;
import io.regent.admin.connect.ZooKeeperView;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.MixedLauncher;
import io.regent.it.fixtures.NumberedTopic;
import io.regent.it.fixtures.PeerProcess;
import io.regent.lab.node.StoredLogs;
import io.regent.local.cluster.NodeName;
import io.regent.metadata.PartitionState;
import io.regent.metadata.znode.BrokerZnode;
import io.regent.metadata.znode.ControllerZnode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.FileRecords;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.utils.Utils;
import org.apache.zookeeper.Op;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Apache Kafka 3.9 does what the search's model of it predicts. After each step of the histories in
 * {@code kafka-histories.txt}, the registrations, the controller, the leader, the ISR and both logs have to be those of
 * the model.
 */
@Tag("long")
class KafkaModelIT {

    /** No timer fires during a history, so that sessions end and followers leave the ISR only by its steps. */
    private static final String NEVER_MS = "600000";

    private static final Map<String, String> SETTINGS = Map.of(
            "zookeeper.session.timeout.ms", NEVER_MS,
            "replica.lag.time.max.ms", NEVER_MS,
            "auto.leader.rebalance.enable", "false",
            "controlled.shutdown.max.retries", "1",
            "controlled.shutdown.retry.backoff.ms", "100");

    private enum Action {
        WRITE_ACKS_ALL,
        WRITE_ACKS_1,
        KILL,
        STOP,
        START,
        END_SESSION,
        LOSE_TAIL,
        EMPTY_DISK
    }

    private ItCluster cluster;
    private ZooKeeperView zooKeeper;
    private NumberedTopic topic;
    private int nextRecord;

    /** Each history is the topic's settings, followed by a line for each step. */
    static Stream<List<String>> histories() throws IOException {
        String file = Files.readString(PeerProcess.testClasses().resolve("kafka-histories.txt"));
        return Splitter.on("\n\n")
                .splitToStream(file)
                .map(history ->
                        history.lines().filter(line -> !line.startsWith("#")).toList());
    }

    @BeforeEach
    void startWithBroker3AsController() throws IOException {
        cluster = ItCluster.prepare(3, SETTINGS, new MixedLauncher().kafka("kafka-3.9", 1, 2, 3));
        Files.writeString(
                cluster.local().files().properties(NodeName.ZOOKEEPER), "\nmaxSessionTimeout=" + NEVER_MS, APPEND);
        cluster.startZooKeeper();
        zooKeeper = cluster.zooKeeper();
        cluster.startBroker(3);
        cluster.controller();
        cluster.restore();
    }

    @AfterEach
    void stop() throws Exception {
        Utils.closeQuietly(zooKeeper, "the test's session");
        cluster.close();
    }

    @ParameterizedTest(name = "history {index}")
    @MethodSource("histories")
    void kafkaDoesWhatItsModelPredicts(List<String> history) throws Exception {
        topic = new NumberedTopic(
                cluster,
                List.of(1, 2),
                Splitter.on(' ').withKeyValueSeparator('=').split(history.getFirst()));
        write(1, -1);
        for (String line : history.subList(1, history.size())) {
            System.out.println(line);
            List<String> stepAndState = Splitter.on(" -> ").splitToList(line);
            List<String> words = Splitter.on(' ').splitToList(stepAndState.getFirst());
            perform(Action.valueOf(words.getFirst()), Integer.parseInt(words.getLast()));
            awaitReactions();
            soon(line).until(this::state, stepAndState.getLast()::equals);
            awaitReactions();
            assertThat(state()).as(line).isEqualTo(stepAndState.getLast());
        }
    }

    private void perform(Action action, int broker) throws Exception {
        switch (action) {
            case WRITE_ACKS_ALL -> write(broker, -1);
            case WRITE_ACKS_1 -> write(broker, 1);
            case KILL -> cluster.kill(broker);
            case STOP -> cluster.shutDown(broker);
            case START -> {
                cluster.startBroker(broker);
                soon("a response of broker " + broker).untilAsserted(() -> metadataOf(broker));
            }
            case END_SESSION -> endSession(broker);
            case LOSE_TAIL -> removeLastBatch(broker);
            case EMPTY_DISK -> Utils.delete(logDirectory(broker).toFile());
        }
    }

    /**
     * A refusal is retried, as the leader may not know its state yet. A record that was appended twice would show in
     * the logs.
     */
    private void write(int leader, int acks) {
        SimpleRecord record = new SimpleRecord(Integer.toString(nextRecord++).getBytes(UTF_8));
        soon("an acknowledgement")
                .until(
                        () -> topic.send(leader, acks, MemoryRecords.withRecords(Compression.NONE, record)),
                        Errors.NONE::equals);
    }

    /**
     * Removes the ephemeral znodes of a killed broker at once, which is all that others see of the end of its session.
     */
    private void endSession(int broker) throws Exception {
        List<Op> removals = new ArrayList<>(List.of(Op.delete(BrokerZnode.path(broker), -1)));
        if (zooKeeper.controller().brokerId() == broker) {
            removals.add(Op.delete(ControllerZnode.PATH, -1));
        }
        zooKeeper.client().multi(removals);
    }

    private void removeLastBatch(int broker) throws IOException {
        Path segment = logDirectory(broker).resolve(topic.name() + "-0").resolve("0".repeat(20) + ".log");
        try (FileRecords records = FileRecords.open(segment.toFile())) {
            records.truncateTo(Iterables.getLast(records.batches()).position());
        }
    }

    /**
     * Waits until a running controller has handled the last step and has notified all brokers, even if the state stays
     * the same.
     */
    private void awaitReactions() {
        soon("the controller's reaction").until(() -> {
            ActiveController controller = zooKeeper.controller();
            if (!controller.exists() || cluster.isDead(controller.brokerId())) {
                return true;
            }
            for (int broker : zooKeeper.brokers()) {
                if (!cluster.isDead(broker) && !isCurrent(metadataOf(broker))) {
                    return false;
                }
            }
            // This request waits in the controller's queue, behind the event that it is handling.
            return cluster.actsAsController(controller.brokerId());
        });
    }

    private boolean isCurrent(MetadataResponse metadata) {
        int leader = Iterables.getOnlyElement(metadata.topicMetadata())
                .partitionMetadata()
                .getFirst()
                .leaderId
                .orElse(PartitionState.NO_LEADER);
        return leader == zooKeeper.stateOf(topic.name(), 0).leader()
                && metadata.brokers().stream().map(Node::id).sorted().toList().equals(registered());
    }

    private MetadataResponse metadataOf(int broker) throws IOException {
        try (BrokerProbe probe = cluster.probe(NodeName.broker(broker))) {
            return probe.metadata(List.of(topic.name()));
        }
    }

    private String state() {
        ActiveController controller = zooKeeper.controller();
        PartitionState state = zooKeeper.stateOf(topic.name(), 0);
        return "registered " + registered()
                + ", controller " + (controller.exists() ? controller.brokerId() : -1)
                + ", leader " + state.leader()
                + ", ISR " + state.isr().stream().sorted().boxed().toList()
                + ", logs " + records(1) + " " + records(2);
    }

    private List<Integer> registered() {
        return zooKeeper.brokers().stream().sorted().toList();
    }

    private List<String> records(int broker) {
        List<String> values = new ArrayList<>();
        new StoredLogs(logDirectory(broker))
                .readValues(new TopicPartition(topic.name(), 0), value -> values.add(new String(value, UTF_8)));
        return values;
    }

    private Path logDirectory(int broker) {
        return cluster.local().files().logDir(NodeName.broker(broker), 1);
    }

    private static ConditionFactory soon(String what) {
        return await(what).atMost(ItCluster.TIMEOUT).ignoreExceptions();
    }
}
