package io.regent.controller.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.controller.sim.runtime.SimTrace;
import io.regent.metadata.Assignment;
import io.regent.metadata.Move;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PlanHead;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicId;
import io.regent.metadata.znode.FormerOrdersZnode;
import io.regent.metadata.znode.PlanZnodes;
import io.regent.metadata.znode.TopicZnode;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Ends a term between two particular writes of a plan, which random failures rarely hit. All checks of the simulation
 * apply.
 */
class PlanFailoverTest {
    private static final PartitionId PARTITION = new PartitionId("a", 0);
    private static final TopicId TOPIC_ID = new TopicId(1, 2);
    private static final Replicas FROM = Replicas.of(1, 2, 3);
    private static final Replicas TO = Replicas.of(3, 4, 2);
    private static final PlanHead HEAD = new PlanHead(
            "plan", PlanHead.Origin.OPERATOR, 0, 1, new TreeSet<>(), PlanHead.Command.RUN, OptionalLong.of(1_000), 1);

    private final SimWorld world = new SimWorld(MajorityOfWitnessesTest.firstSeedOfFiveWitnesses(), false);
    private AutoCloseable quiet;
    private boolean hasFailedOver;

    @BeforeEach
    void storesAPlan() {
        quiet = SimTrace.quiet(false);
        world.pass(3_000);
        create(TopicZnode.path("a"), TopicZnode.encode(TOPIC_ID, new Assignment[] {Assignment.of(FROM)}));
        world.pass(2_000);
        create(PlanZnodes.MOVES, null);
        create(PlanZnodes.chunksPath(HEAD.id()), null);
        create(
                PlanZnodes.chunkPaths(HEAD).getFirst(),
                PlanZnodes.encodeChunk(List.of(new Move(PARTITION, TOPIC_ID, FROM, TO, 0))));
        create(PlanZnodes.HEAD, PlanZnodes.encode(HEAD));
    }

    @AfterEach
    void closes() throws Exception {
        world.close();
        quiet.close();
    }

    @Test
    void theNextTermDeletesTheChunksOfAPlanThatHasJustEnded() {
        failOverWhen(() -> world.storedPlan().open().isEmpty(), () -> {});

        awaitEnd();

        assertThat(world.zooKeeper().agreed().children(PlanZnodes.MOVES)).isEmpty();
    }

    @Test
    void theFormerOrderIsKeptUntilTheCancelIsDurable() {
        world.zooKeeper()
                .observe(txn -> assertThat(
                                hasFormerOrders() || assignment().adding().isEmpty())
                        .as("the former order is stored while " + assignment() + " runs")
                        .isTrue());
        once(() -> assignment().isReassigning(), () -> {
            world.nodes().get(4).process().pause();
            cancel();
            failOverWhen(() -> !hasFormerOrders(), () -> {});
        });

        awaitEnd();

        assertThat(assignment()).isEqualTo(Assignment.of(FROM));
    }

    @Test
    void aCancelAfterAFailoverLeavesAMoveThatHasArrived() {
        failOverWhen(() -> assignment().isReassigning() && assignment().adding().isEmpty(), () -> {
            end(world.nodes().get(2));
            cancel();
        });

        awaitEnd();

        assertThat(assignment()).isEqualTo(Assignment.of(TO));
    }

    @Test
    void aCancelWaitsForTheRepairOfTheTopicsZnodeAndRestoresTheOrder() {
        failOverWhen(() -> assignment().isReassigning(), () -> {
            String path = TopicZnode.path("a");
            byte[] intact = TopicZnode.encode(TOPIC_ID, new Assignment[] {assignment()});
            end(world.nodes().get(4));
            world.zooKeeper().writeByHand(List.of(Op.setData(path, new byte[] {'{'}, -1)));
            cancel();
            world.clock().after(8_000, () -> world.zooKeeper().writeByHand(List.of(Op.setData(path, intact, -1))));
        });
        awaitEnd();
        assertThat(assignment()).isEqualTo(Assignment.of(FROM));
    }

    private boolean hasFormerOrders() {
        return world.zooKeeper().agreed().get(FormerOrdersZnode.PATH).isPresent();
    }

    private Assignment assignment() {
        return world.safetyChecks().assignment(PARTITION);
    }

    private void create(String path, byte[] data) {
        world.zooKeeper().writeByHand(List.of(Op.create(path, data, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT)));
    }

    private void cancel() {
        world.zooKeeper()
                .writeByHand(List.of(
                        Op.setData(PlanZnodes.HEAD, PlanZnodes.encode(HEAD.withCommand(PlanHead.Command.CANCEL)), -1)));
    }

    /** Acts right after the first transaction that makes the condition hold. */
    private void once(BooleanSupplier condition, Runnable action) {
        AtomicBoolean isDone = new AtomicBoolean();
        world.zooKeeper().observe(txn -> {
            if (condition.getAsBoolean() && !isDone.getAndSet(true)) {
                world.clock().after(0, action);
            }
        });
    }

    private void failOverWhen(BooleanSupplier condition, Runnable meanwhile) {
        once(condition, () -> {
            end(world.activeController().orElseThrow());
            hasFailedOver = true;
            meanwhile.run();
        });
    }

    private static void end(SimNode node) {
        node.kill();
        node.session().expire();
    }

    private void awaitEnd() {
        world.pass(15_000);
        world.heal();
        assertThat(hasFailedOver).isTrue();
        assertThat(world.storedPlan().open()).isEmpty();
    }
}
