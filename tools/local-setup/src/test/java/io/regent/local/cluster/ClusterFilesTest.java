package io.regent.local.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.admin.common.CommandFailure;
import io.regent.broker.BrokerConfig;
import io.regent.broker.config.PropertiesFile;
import io.regent.local.node.RegentLauncher;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterFilesTest {
    @TempDir
    private Path directory;

    @Test
    void internalTopicsHaveAsManyCopiesAsThereAreBrokersUpToThree() {
        ClusterFiles files = new ClusterFiles(directory);
        assertThat(files.brokerProperties(ClusterState.planned(2181, 9092, 1), 1))
                .containsEntry("offsets.topic.replication.factor", "1")
                .containsEntry("transaction.state.log.min.isr", "1");
        assertThat(files.brokerProperties(ClusterState.planned(2181, 9092, 5), 4))
                .containsEntry("offsets.topic.replication.factor", "3")
                .containsEntry("listeners", "PLAINTEXT://127.0.0.1:9095");
    }

    @Test
    void anOverrideReplacesASettingOfEveryBroker() throws IOException {
        ClusterFiles files = new ClusterFiles(directory);
        files.writeProperties(ClusterState.planned(2181, 9092, 2), Map.of("default.replication.factor", "1"));
        for (int id = 1; id <= 2; id++) {
            assertThat(Files.readAllLines(files.properties(NodeName.broker(id))))
                    .contains("default.replication.factor=1", "broker.id=" + id);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"gr\u00f6\u00dfe", "a b", "a#b=c", "a\\b", "\u65e5\u672c", "a:b!"})
    void theNodesReadTheNamedDirectories(String name) throws IOException {
        ClusterFiles files = new ClusterFiles(directory.resolve(name));
        files.writeProperties(ClusterState.planned(2181, 9092, 1), Map.of());

        assertThat(PropertiesFile.read(files.properties(NodeName.broker(1)), Map.of())
                        .warnings())
                .isEmpty();
        BrokerConfig broker = BrokerConfig.load(files.properties(NodeName.broker(1)), Map.of());
        assertThat(broker.logDirs()).containsExactly(files.directory().resolve("broker-1/data"));
        Properties zooKeeper = new Properties();
        try (InputStream in = Files.newInputStream(files.properties(NodeName.ZOOKEEPER))) {
            zooKeeper.load(in);
        }
        assertThat(zooKeeper)
                .containsEntry(
                        "dataDir", files.directory().resolve("zookeeper/data").toString());
    }

    @Test
    void theConnectStringIsThatOfTheBrokers() {
        ClusterFiles files = new ClusterFiles(directory);
        ClusterState state = ClusterState.planned(2181, 9092, 1);
        LocalCluster cluster = new LocalCluster(files, new RegentLauncher(), state);
        assertThat(cluster.zooKeeperConnect()).isEqualTo("127.0.0.1:2181");

        files.writeProperties(state, Map.of("zookeeper.connect", "127.0.0.1:2181/prod/kafka-1"));

        assertThat(cluster.zooKeeperConnect()).isEqualTo("127.0.0.1:2181/prod/kafka-1");
    }

    @Test
    void aDirectoryWithACommaIsRefusedUnlessItHoldsACluster() throws IOException {
        Path two = directory.resolve("a,b");
        assertThatThrownBy(() -> new ClusterFiles(two))
                .isInstanceOf(CommandFailure.class)
                .hasMessageContaining("comma");

        Files.createDirectories(two);
        ClusterState.planned(2181, 9092, 1).store(two.resolve("cluster.properties"));

        assertThat(ClusterState.load(new ClusterFiles(two).state())).isPresent();
    }

    @Test
    void everyNodeOfAQuorumIsBrokerAndControllerAndKnowsAllVoters() {
        ClusterFiles files = new ClusterFiles(directory);
        ClusterState state =
                new ClusterState(ClusterState.NO_ZOOKEEPER, new TreeMap<>(Map.of(1, 9092, 2, 9093, 3, 9094)), Map.of());
        assertThat(files.quorumProperties(state, new TreeMap<>(Map.of(1, 9192, 2, 9193, 3, 9194)), 2))
                .containsEntry("process.roles", "broker,controller")
                .containsEntry("node.id", "2")
                .containsEntry("listeners", "PLAINTEXT://127.0.0.1:9093,CONTROLLER://127.0.0.1:9193")
                .containsEntry("controller.quorum.voters", "1@127.0.0.1:9192,2@127.0.0.1:9193,3@127.0.0.1:9194")
                .containsEntry("offsets.topic.replication.factor", "3")
                .doesNotContainKeys("zookeeper.connect", "broker.id");
    }

    @Test
    void purgingKeepsForeignFiles() throws IOException {
        ClusterFiles files = new ClusterFiles(directory.resolve("cluster"));
        ClusterState state = ClusterState.planned(2181, 9092, 2);
        files.writeProperties(state, Map.of());
        state.store(files.state());
        Path foreign = Files.writeString(files.directory().resolve("notes.txt"), "mine");
        files.purge(state);
        assertThat(files.directory()).isDirectoryContaining(path -> path.equals(foreign));
        assertThat(files.directory().toFile().list()).hasSize(1);
        Files.delete(foreign);
        files.purge(state);
        assertThat(files.directory()).doesNotExist();
    }

    @Test
    void purgingDeletesABrokerThatTheClusterNoLongerHas() {
        ClusterFiles files = new ClusterFiles(directory.resolve("cluster"));
        files.writeProperties(ClusterState.planned(2181, 9092, 4), Map.of());

        files.purge(ClusterState.planned(2181, 9092, 3));

        assertThat(files.directory()).doesNotExist();
    }
}
