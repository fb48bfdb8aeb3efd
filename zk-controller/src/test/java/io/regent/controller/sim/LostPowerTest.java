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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A follower is killed, the other two replicas then lose power, and the leader returns last, after the timeout. */
class LostPowerTest {
    private static final PartitionId PARTITION = new PartitionId("t", 0);
    private static final int HISTORIES = 3;

    @AutoClose
    static final AutoCloseable QUIET = SimTrace.quiet(false);

    @Test
    void noCommittedRecordIsLost() {
        assertThat(violations(world -> {})).hasSize(HISTORIES).containsOnly("");
    }

    @ParameterizedTest
    @EnumSource
    void theCheckFailsWithout(Safeguard safeguard) {
        assertThat(violations(world -> world.switchOff(safeguard)))
                .anySatisfy(violation -> assertThat(violation).endsWith("the disks of [1] had to keep it"));
    }

    private static List<String> violations(Consumer<SimWorld> preparation) {
        return LongStream.iterate(1, seed -> seed + 1)
                .boxed()
                .flatMap(seed -> violation(seed, preparation))
                .limit(HISTORIES)
                .toList();
    }

    /** The text is empty if no check fails. A seed that allows unclean elections has no result. */
    private static Stream<String> violation(long seed, Consumer<SimWorld> preparation) {
        try (SimWorld world = new SimWorld(seed, false, Optional.of(new SimWorld.Large(3, Set.of())))) {
            if (world.isUncleanAllowed()) {
                return Stream.empty();
            }
            preparation.accept(world);
            losePower(world);
            return Stream.of("");
        } catch (SimWorld.Violation e) {
            return Stream.of(e.getMessage());
        }
    }

    private static void losePower(SimWorld world) {
        world.heal();
        byte[] topic = TopicZnode.encode(new TopicId(7, 7), new Assignment[] {Assignment.of(Replicas.of(1, 2, 3))});
        world.zooKeeper()
                .writeByHand(
                        List.of(Op.create(TopicZnode.path("t"), topic, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT)));
        world.pass(3_000);
        world.nodes().get(3).kill();
        world.pass(SimNode.SESSION_TIMEOUT_MS / 2);
        assertThat(world.safetyChecks().states().get(PARTITION).isr()).isEqualTo(Replicas.of(1, 2));

        world.nodes().get(1).losePower();
        world.nodes().get(2).losePower();
        world.pass(2 * SimNode.SESSION_TIMEOUT_MS);
        world.nodes().get(2).start();
        world.nodes().get(3).start();
        world.pass(SimNode.SESSION_TIMEOUT_MS + SimController.RECOVERY_TIMEOUT_MS);
        world.heal();
    }
}
