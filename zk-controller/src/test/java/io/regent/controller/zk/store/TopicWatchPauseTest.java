package io.regent.controller.zk.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.controller.port.StoreEvent;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.PartitionId;
import io.regent.metadata.znode.PartitionStateZnode;
import io.regent.metadata.znode.TopicZnode;
import io.regent.zk.client.SimulatedZkEnvironment;
import io.regent.zk.client.ZkFixture;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.ZkSecurity;
import io.regent.zk.client.ZkSession;
import io.regent.zk.client.ZkSettings;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.management.JMException;
import javax.management.ObjectName;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A standby while the states of 100 partitions are written at once: it pauses its watches for a while. In virtual time.
 */
@Tag("thorough")
class TopicWatchPauseTest {

    private static final int PARTITIONS = 100;
    /** The number of changes in a row that the node takes for a burst. */
    private static final int MANY = 10;

    private static final String TOPIC = "large";
    private static final String LATER = "later";

    private final SimulatedZkEnvironment zk = new SimulatedZkEnvironment(7);
    private final ZkHandle tool = zk.handle(zk.session("tool"));
    private final StoreProbe probe = new StoreProbe();
    private ZkStore store;

    @BeforeEach
    void writeBurst() {
        create(TopicZnode.path(TOPIC), topic(PARTITIONS));
        create(PartitionStateZnode.partitionsPath(TOPIC), "");
        for (int number = 0; number < PARTITIONS; number++) {
            PartitionId partition = new PartitionId(TOPIC, number);
            create(PartitionStateZnode.partitionPath(partition), "");
            create(PartitionStateZnode.path(partition), state(1, 0));
        }
        ZkSession standby = zk.session(new ZkSettings("simulated", 10_000, 10_000, 4, MANY, ZkSecurity.NONE));
        store = new ZkStore(standby, 2, () -> false);
        store.start(probe);
        awaitUpToDate();
        // Nothing is dirty once the last read has been sent. Its reply comes before this one.
        zk.get(zk.handle(standby).sync("/"));
        zk.get(tool.multi(IntStream.range(0, PARTITIONS)
                .mapToObj(number ->
                        Op.setData(PartitionStateZnode.path(new PartitionId(TOPIC, number)), bytes(state(2, 5)), 0))
                .toList()));
        // The states, the topic's znode and the list of names: all are dirty once the watches are paused.
        zk.await(() -> gauge("DirtyCount") == PARTITIONS + 2);
    }

    @AfterEach
    void end() {
        store.close();
        zk.close();
    }

    private static String topic(int partitions) {
        return "{\"version\":1,\"partitions\":{"
                + IntStream.range(0, partitions)
                        .mapToObj(number -> "\"" + number + "\":[1,2]")
                        .collect(Collectors.joining(","))
                + "}}";
    }

    private static String state(int leader, int leaderEpoch) {
        return "{\"controller_epoch\":1,\"leader\":" + leader + ",\"version\":1,\"leader_epoch\":" + leaderEpoch
                + ",\"isr\":[1,2]}";
    }

    private static byte[] bytes(String text) {
        return ZkFixture.bytes(text);
    }

    private void create(String path, String data) {
        zk.get(tool.multi(List.of(Op.create(path, bytes(data), Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT))));
    }

    private static long gauge(String name) {
        try {
            Object value = ManagementFactory.getPlatformMBeanServer()
                    .getAttribute(new ObjectName("kafka.controller:type=Mirror,name=" + name), "Value");
            return ((Number) value).longValue();
        } catch (JMException e) {
            throw new AssertionError(e);
        }
    }

    private void awaitUpToDate() {
        zk.await(() -> gauge("PartitionCount") == PARTITIONS && gauge("DirtyCount") == 0);
    }

    private ClusterImage win() {
        store.runForController();
        zk.await(() -> !probe.all(StoreEvent.Loaded.class).isEmpty());
        return probe.all(StoreEvent.Loaded.class).getFirst().image();
    }

    private static void assertIsCurrent(ClusterImage image) {
        assertThat(IntStream.range(0, PARTITIONS).mapToObj(number -> image.state(new PartitionId(TOPIC, number))))
                .allMatch(state -> state.leaderEpoch() == 5);
    }

    @Test
    void aStandbyIsUpToDateSoonAfterABurst() {
        awaitUpToDate();
        assertIsCurrent(win());
    }

    @Test
    void aStandbyElectedDuringABurstReadsAllTopicsAndWatchesThemAgain() {
        assertIsCurrent(win());
        create(TopicZnode.path(LATER), topic(1));
        zk.await(() -> probe.find(
                        StoreEvent.Observed.class,
                        seen -> seen.event().toString().contains(LATER))
                .isPresent());
    }
}
