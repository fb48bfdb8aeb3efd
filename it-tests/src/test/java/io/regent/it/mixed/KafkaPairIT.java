package io.regent.it.mixed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.it.fixtures.ControllerNode;
import io.regent.it.fixtures.FailureSequences;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.MixedLauncher;
import io.regent.it.fixtures.NumberedTopic;
import io.regent.local.process.Signal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two of Apache Kafka's brokers beside a single Regent node, which is the controller. */
@Tag("thorough")
class KafkaPairIT {
    private static final Duration SESSION = Duration.ofSeconds(6);

    @TempDir
    private Path directory;

    @AutoClose
    private ItCluster cluster;

    @AutoClose
    private ControllerNode controller;

    @BeforeEach
    void startZooKeeper() throws Exception {
        cluster = ItCluster.startZooKeeperFor(
                2,
                Map.of(
                        "zookeeper.session.timeout.ms",
                        Long.toString(SESSION.toMillis()),
                        "auto.leader.rebalance.enable",
                        "false"),
                new MixedLauncher().kafka("kafka-3.9", 1, 2));
        controller = new ControllerNode(cluster, directory);
    }

    @Test
    void reregisteredBrokersStayLeadersWhenRegentJoins() throws Exception {
        cluster.restore();
        String topic = "older";
        try (Admin admin = cluster.admin()) {
            admin.createTopics(List.of(ItCluster.placed(topic, List.of(List.of(1, 2, 3), List.of(2, 1, 3)))))
                    .all()
                    .get();
        }
        cluster.awaitIsr(topic, 2);
        long registered = Math.max(cluster.brokerEpochOf(1), cluster.brokerEpochOf(2));
        List<Integer> brokers = List.of(1, 2);
        brokers.forEach(broker -> cluster.signal(broker, Signal.STOP));
        brokers.forEach(cluster::awaitUnregistered);
        brokers.forEach(broker -> cluster.signal(broker, Signal.CONT));
        await("new registrations")
                .atMost(ItCluster.TIMEOUT)
                .ignoreExceptions()
                .until(() -> Math.min(cluster.brokerEpochOf(1), cluster.brokerEpochOf(2)) > registered);
        cluster.controller();
        cluster.awaitIsr(topic, 2);
        List<String> leaders = cluster.leadersOf(topic);

        controller.start();

        // The new controller has decided on the older partitions before it creates a topic.
        new NumberedTopic(cluster, List.of(1, 2), Map.of()).write(1);
        assertThat(cluster.leadersOf(topic)).isEqualTo(leaders);
    }

    /** The pause stands for a host that dies with its connections open, so only the follower's death is noticed. */
    @Test
    void aFollowerKilledBeforeItsLeadersDeathIsDetectedLeadsAfterItsRestart() throws Exception {
        // The sessions have to end in the order of the deaths, whenever each broker sent its last ping.
        cluster.configure(2, "zookeeper.session.timeout.ms=14000");
        cluster.restore();
        controller.start();
        NumberedTopic topic = new NumberedTopic(cluster, List.of(1, 2), Map.of());
        topic.write(FailureSequences.RECORDS);

        cluster.signal(1, Signal.STOP);
        cluster.kill(2);
        List.of(1, 2).forEach(cluster::awaitUnregistered);
        cluster.startSupervised(2);

        assertThat(topic.awaitLeader()).isEqualTo(2);
        topic.write(1);
        topic.assertNothingLost();
    }
}
