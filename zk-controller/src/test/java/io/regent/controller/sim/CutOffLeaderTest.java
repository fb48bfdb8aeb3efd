package io.regent.controller.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.controller.sim.runtime.SimTrace;
import io.regent.metadata.Assignment;
import io.regent.metadata.PartitionId;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicId;
import io.regent.metadata.znode.TopicZnode;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A leader that only clients and ZooKeeper reach. Random events seldom leave one so for long. */
class CutOffLeaderTest {

    private static final PartitionId PARTITION = new PartitionId("t", 0);

    /** Several times the longest timeout for silence. */
    private static final long SETTLE_MS = 15_000;

    @AutoClose
    static final AutoCloseable QUIET = SimTrace.quiet(false);

    @AutoClose
    private final SimWorld world = new SimWorld(MajorityOfWitnessesTest.firstSeedOfFiveWitnesses(), false);

    @Test
    void itAcceptsNoWritesWhileAnotherBrokerLeads() {
        world.pass(SETTLE_MS);
        // A leader that is the controller too would shrink its ISR before it is reported, and then could not be
        // replaced.
        Replicas replicas = Replicas.of(world.brokerIds())
                .without(world.activeController().orElseThrow().id());
        int leader = replicas.get(0);
        byte[] topic = TopicZnode.encode(new TopicId(7, 7), new Assignment[] {Assignment.of(replicas)});
        world.zooKeeper()
                .writeByHand(
                        List.of(Op.create(TopicZnode.path("t"), topic, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT)));
        world.pass(SETTLE_MS);
        SimBroker.Replica led = world.nodes().get(leader).broker().replicas().get(PARTITION);

        world.brokerIds().stream()
                .filter(other -> other != leader)
                .forEach(other -> world.network().cut(leader, other));
        world.pass(SETTLE_MS);
        int records = led.log.records().size();
        world.pass(SETTLE_MS);

        assertThat(world.safetyChecks().states().get(PARTITION).leader())
                .isIn(replicas.without(leader).toList());
        assertThat(led.leader).as("no controller has reached it").isEqualTo(leader);
        assertThat(led.log.records()).hasSize(records);
        world.heal();
    }
}
