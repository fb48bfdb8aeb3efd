package io.regent.broker.cluster.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.broker.TestCluster;
import io.regent.zk.client.ZkSecurity;
import io.regent.zk.client.ZkSettings;
import io.regent.zk.client.ZooKeeperSession;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("thorough")
class ConsumerOffsetZnodesTest {
    private static final TopicPartition EVENTS = new TopicPartition("events", 3);

    private TestCluster cluster;
    private ZooKeeperSession session;
    private ConsumerOffsetZnodes offsets;

    @BeforeEach
    void start(@TempDir Path dir) throws Exception {
        cluster = new TestCluster(dir);
        session = new ZooKeeperSession(
                new ZkSettings(cluster.zooKeeperConnect(), 10_000, 10_000, 10, ZkSecurity.NONE), "offsets");
        session.connect();
        offsets = new ConsumerOffsetZnodes(session);
    }

    @AfterEach
    void stop() throws Exception {
        session.close();
        cluster.close();
    }

    @Test
    void offsetsAreStoredWhereOldClientsReadThem() throws Exception {
        assertThat(read()).isEmpty();

        offsets.write("readers", EVENTS, 41).get(10, TimeUnit.SECONDS);
        offsets.write("readers", EVENTS, 42).get(10, TimeUnit.SECONDS);

        try (ZooKeeper oldClient = new ZooKeeper(cluster.zooKeeperConnect(), 10_000, event -> {})) {
            assertThat(oldClient.getData("/consumers/readers/offsets/events/3", false, null))
                    .asString()
                    .isEqualTo("42");
        }
        assertThat(read()).hasValue(42);
    }

    @Test
    void aGroupNameThatIsInvalidInAPathIsRejected() {
        assertThatThrownBy(() -> offsets.write("a\u0000b", EVENTS, 41).get(10, TimeUnit.SECONDS))
                .hasCauseInstanceOf(IllegalArgumentException.class);
    }

    private OptionalLong read() throws Exception {
        return offsets.read("readers", EVENTS).get(10, TimeUnit.SECONDS);
    }
}
