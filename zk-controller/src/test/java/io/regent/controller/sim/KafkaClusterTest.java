package io.regent.controller.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.controller.core.event.ControllerRequests;
import io.regent.controller.core.event.ControllerRequests.NewTopic;
import io.regent.controller.core.event.ControllerRequests.RandomValues;
import io.regent.controller.core.event.Outcome;
import io.regent.controller.sim.runtime.SimTrace;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.TopicId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Known problems of Apache Kafka's brokers under Regent's controllers, reproduced in a simulated cluster. The
 * simulator's safety checks apply too.
 */
class KafkaClusterTest {

    private static final PartitionId PARTITION = new PartitionId("t", 0);
    private static final long SESSION_MS = 6_000;
    private static final long PATIENCE_MS = 60_000;
    /** A cluster of three Kafka brokers without unclean leader election. */
    private static final long SEED = firstSeedOfKafka();

    private static AutoCloseable quiet;
    private SimWorld world;

    private static long firstSeedOfKafka() {
        for (long seed = 1; seed < 1_000; seed++) {
            try (SimWorld world = new SimWorld(seed, false)) {
                boolean ofKafka = world.brokerIds().stream()
                        .allMatch(id -> world.nodes().get(id).role().isKafka());
                if (ofKafka && world.brokerIds().size() == 3 && !world.isUncleanAllowed() && !world.hasFixedTopics()) {
                    return seed;
                }
            }
        }
        throw new IllegalStateException("no such seed");
    }

    @BeforeAll
    static void sparesTheConsole() {
        quiet = SimTrace.quiet(false);
    }

    @AfterAll
    static void logsAgain() throws Exception {
        quiet.close();
    }

    @BeforeEach
    void start() {
        world = new SimWorld(SEED, false);
        world.network().setLossy(false);
        await(() -> world.activeController().isPresent()
                && world.activeController()
                                .get()
                                .loop()
                                .status()
                                .image()
                                .brokers()
                                .size()
                        == 3);
        // A preferred controller may still take over.
        world.pass(2_000);
        world.requestFromClient(
                world.activeController().orElseThrow().id(),
                new ControllerRequests.CreateTopics(
                        List.of(new NewTopic(
                                "t",
                                ControllerRequests.DEFAULT,
                                ControllerRequests.DEFAULT,
                                new TreeMap<>(Map.of(0, List.of(1, 2))),
                                Map.of(),
                                Outcome.OK,
                                new RandomValues(new TopicId(7, 7), 0))),
                        false));
        await(() -> world.nodes().get(1).broker().replicas().containsKey(PARTITION)
                && world.nodes().get(2).broker().replicas().containsKey(PARTITION));
    }

    /** The cluster must recover from each scenario. */
    @AfterEach
    void heals() {
        try (SimWorld closed = world) {
            closed.heal();
        }
    }

    private void await(BooleanSupplier condition) {
        for (long waitedMs = 0; waitedMs < PATIENCE_MS && !condition.getAsBoolean(); waitedMs += 10) {
            world.pass(10);
        }
        assertThat(condition.getAsBoolean()).isTrue();
    }

    private PartitionState state() {
        return world.safetyChecks().states().get(PARTITION);
    }

    // Kafka's followers ignore a leader that is not among their live brokers: those must be sent first.
    @Test
    void followersFollowAgainWhenAKilledClusterReturnsBrokerByBroker() {
        List<SimNode> all = new ArrayList<>(world.nodes().values());
        world.zooKeeper().fail();
        all.forEach(SimNode::kill);
        world.pass(2_000);
        world.zooKeeper().recover();
        for (SimNode node : all.reversed()) {
            node.start();
            world.pass(SESSION_MS + 2_000);
        }
        await(() -> state().hasLeader() && state().isr().size() == 2);
    }

    @Test
    void aBrokerWithAHigherControllerEpochEndsNoTerm() {
        int term = world.safetyChecks().controllerEpoch();
        world.nodes().get(3).broker().receiveForgedEpoch(Integer.MAX_VALUE);
        world.nodes().get(2).kill();
        await(() -> state().isr().size() == 1);
        world.pass(2 * SESSION_MS);
        assertThat(world.safetyChecks().controllerEpoch()).isEqualTo(term);
        assertThat(world.activeController()).isPresent();
    }

    @Test
    void aBrokerWhoseAddressesChangeIsSentWhatWaitedForIt() {
        world.nodes().get(2).process().pause();
        world.nodes().get(1).kill();
        world.pass(SESSION_MS / 2);
        world.nodes().get(2).process().resume();
        world.nodes().get(2).changeAddresses();
        await(() -> state().leader() == 2);
        await(() -> world.nodes().get(2).broker().replicas().get(PARTITION).leader == 2);
    }
}
