package io.regent.controller.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.controller.sim.runtime.SimTrace;
import io.regent.metadata.Assignment;
import io.regent.metadata.PartitionId;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicId;
import io.regent.metadata.znode.TopicZnode;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A follower leaves early, the other two replicas then lose power, and the leader returns last, after the timeout. */
class LostPowerTest {
    private static final PartitionId PARTITION = new PartitionId("t", 0);
    private static final int HISTORIES = 3;

    @AutoClose
    static final AutoCloseable QUIET = SimTrace.quiet(false);

    enum Follower {
        KILLED,
        /** It keeps its session, and the leader removes it for the sake of writes with acks=1. */
        SLOW
    }

    @ParameterizedTest
    @EnumSource
    void noCommittedRecordIsLost(Follower follower) {
        assertThat(violations(follower, world -> {})).hasSize(HISTORIES).containsOnly("");
    }

    @ParameterizedTest
    @CsvSource({"STORAGE_IDS, KILLED", "FLUSH_BEFORE_COMMIT, KILLED", "FLUSH_BEFORE_COMMIT, SLOW"})
    void theCheckFailsWithout(Safeguard safeguard, Follower follower) {
        assertThat(violations(follower, world -> world.switchOff(safeguard)))
                .anySatisfy(violation -> assertThat(violation).endsWith("the disks of [1] had to keep it"));
    }

    private static List<String> violations(Follower follower, Consumer<SimWorld> preparation) {
        return LongStream.iterate(1, seed -> seed + 1)
                .boxed()
                .flatMap(seed -> violation(seed, follower, preparation))
                .limit(HISTORIES)
                .toList();
    }

    /** The text is empty if no check fails. A seed that allows unclean elections has no result. */
    private static Stream<String> violation(long seed, Follower follower, Consumer<SimWorld> preparation) {
        try (SimWorld world = new SimWorld(seed, false, Optional.of(new SimWorld.Large(3, Set.of())))) {
            if (world.isUncleanAllowed()) {
                return Stream.empty();
            }
            preparation.accept(world);
            losePower(world, follower);
            return Stream.of("");
        } catch (SimWorld.Violation e) {
            return Stream.of(e.getMessage());
        }
    }

    private static void losePower(SimWorld world, Follower follower) {
        world.heal();
        byte[] topic = TopicZnode.encode(new TopicId(7, 7), new Assignment[] {Assignment.of(Replicas.of(1, 2, 3))});
        world.zooKeeper()
                .writeByHand(
                        List.of(Op.create(TopicZnode.path("t"), topic, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT)));
        world.pass(3_000);
        if (follower == Follower.KILLED) {
            world.nodes().get(3).kill();
        } else {
            world.nodes().get(3).slowDownDisk(2 * SimNode.SESSION_TIMEOUT_MS);
            world.pass(SimAcksOne.WAIT_MS);
        }
        world.pass(SimNode.SESSION_TIMEOUT_MS / 2);
        assertThat(world.safetyChecks().states().get(PARTITION).isr()).isEqualTo(Replicas.of(1, 2));

        world.nodes().get(1).losePower();
        world.nodes().get(2).losePower();
        world.pass(2 * SimNode.SESSION_TIMEOUT_MS);
        world.nodes().get(2).start();
        if (follower == Follower.KILLED) {
            world.nodes().get(3).start();
        }
        world.pass(SimNode.SESSION_TIMEOUT_MS + SimController.RECOVERY_TIMEOUT_MS);
        world.heal();
    }
}
