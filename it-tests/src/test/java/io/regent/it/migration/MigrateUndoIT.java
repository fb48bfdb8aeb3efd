package io.regent.it.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.admin.connect.ZooKeeperView;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.MixedLauncher;
import io.regent.local.cluster.ClusterFiles;
import io.regent.local.cluster.NodeName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.zookeeper.ZKUtil;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code regent migrate undo}, in a cluster of one broker of Regent and one of Apache Kafka 3.9. */
@Tag("thorough")
class MigrateUndoIT {
    private static final int REGENT = 1;
    private static final int KAFKA = 2;
    private static final int CONTROLLER = 3001;
    private static final String TOPIC = "orders";
    private static final String GROUP = "billing";

    /** Apply first renames the two journals into place, and then the first meta.properties. */
    private static final int SECOND_META_PROPERTIES = 4;

    @TempDir
    private Path directory;

    @AutoClose
    private ItCluster cluster;

    @Test
    void theClusterStartsAsBeforeAlsoAfterAKilledApply() throws Exception {
        startAndFill();
        ClusterContents contents = ClusterContents.read(cluster, Set.of(TOPIC), GROUP);
        cluster.shutDown(KAFKA);
        cluster.shutDown(REGENT);
        Map<Path, Integer> files = logDirContents();
        // Regent keeps its lock files when it stops. Undo deletes all lock files, as Kafka does when it stops.
        cluster.local()
                .files()
                .logDirs(NodeName.broker(REGENT))
                .forEach(logDir -> files.remove(logDir.resolve(".lock")));
        Map<String, Long> znodes = znodeChanges();
        OneStop migration = new OneStop(cluster, directory, List.of(), List.of(REGENT));
        migration.export().succeeded();

        for (int broker : List.of(REGENT, KAFKA)) {
            KilledCommand.beforeRename(SECOND_META_PROPERTIES, migration.applyCommand(broker));
            assertThat(convertedLogDirs(broker)).isOne();
        }
        migration.apply(KAFKA).succeeded();
        assertThat(convertedLogDirs(KAFKA)).isEqualTo(2);
        migration.undo(REGENT).succeeded();
        migration.undo(KAFKA).succeeded();

        assertThat(logDirContents()).containsExactlyInAnyOrderEntriesOf(files);
        assertThat(znodeChanges()).isEqualTo(znodes);
        assertThat(migration.newProperties(KAFKA)).doesNotExist();
        cluster.restore();
        cluster.awaitIsr(TOPIC, 2);
        assertThat(ClusterContents.read(cluster, Set.of(TOPIC), GROUP)).isEqualTo(contents);
        write();
    }

    @Test
    @Tag("long")
    void theClusterStartsAsBeforeAfterAControllerHasRunAndTheBrokersHaveExitedEarly() throws Exception {
        startAndFill();
        try (Admin admin = cluster.admin()) {
            admin.deleteRecords(Map.of(new TopicPartition(TOPIC, 0), RecordsToDelete.beforeOffset(2)))
                    .all()
                    .get();
        }
        ClusterContents contents = ClusterContents.read(cluster, Set.of(TOPIC), GROUP);
        cluster.shutDown(KAFKA);
        cluster.shutDown(REGENT);
        Map<Path, Integer> files = logDirContents();
        files.keySet().removeIf(file -> file.endsWith(".lock"));
        try (OneStop migration = new OneStop(cluster, directory, List.of(), List.of(CONTROLLER))) {
            migration.export().succeeded();
            for (int node : migration.nodes()) {
                migration.apply(node).succeeded();
            }
            migration.start(CONTROLLER);
            try (Admin admin = Admin.create(Map.of("bootstrap.controllers", migration.addressOf(CONTROLLER)))) {
                assertThat(admin.describeMetadataQuorum().quorumInfo()).succeedsWithin(OneStop.START_TIMEOUT);
            }
            for (int broker : List.of(REGENT, KAFKA)) {
                Files.writeString(
                        migration.newProperties(broker),
                        "\nreplica.selector.class=Missing\n",
                        StandardOpenOption.APPEND);
                assertThat(migration.start(broker).onExit()).succeedsWithin(OneStop.START_TIMEOUT);
                assertThat(cluster.local()
                                .files()
                                .logDir(NodeName.broker(broker), 1)
                                .resolve("recovery-point-offset-checkpoint"))
                        .hasContent("0\n0\n");
            }
            migration.kill(CONTROLLER);

            for (int node : migration.nodes()) {
                migration.undo(node).succeeded();
            }
        }

        assertThat(logDirContents()).containsAllEntriesOf(files);
        assertThat(directory.resolve("controller-" + CONTROLLER)).isEmptyDirectory();
        cluster.restore();
        cluster.awaitIsr(TOPIC, 2);
        assertThat(ClusterContents.read(cluster, Set.of(TOPIC), GROUP)).isEqualTo(contents);
        write();
    }

    private void startAndFill() throws Exception {
        cluster = ItCluster.startZooKeeperFor(2, Map.of(), new MixedLauncher().kafka("kafka-3.9", KAFKA));
        ClusterFiles files = cluster.local().files();
        for (NodeName broker : cluster.local().brokers()) {
            cluster.configure(broker.brokerId(), "log.dirs=" + files.logDir(broker, 1) + "," + files.logDir(broker, 2));
        }
        cluster.restore();
        cluster.create(new NewTopic(TOPIC, 2, (short) 2));
        write();
        SampleSettings.store(cluster, TOPIC, GROUP);
    }

    private void write() {
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>copyOf(cluster.clientSettings()), new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < 10; i++) {
                assertThat(producer.send(new ProducerRecord<>(TOPIC, i % 2, "key", "value-" + i)))
                        .succeedsWithin(ItCluster.TIMEOUT);
            }
        }
    }

    private int convertedLogDirs(int broker) throws IOException {
        int converted = 0;
        for (Path logDir : cluster.local().files().logDirs(NodeName.broker(broker))) {
            converted += Files.readString(logDir.resolve("meta.properties")).contains("node.id=") ? 1 : 0;
        }
        return converted;
    }

    /** A hash of each file in all log directories, and 0 for each directory. */
    private Map<Path, Integer> logDirContents() throws IOException {
        Map<Path, Integer> hashes = new TreeMap<>();
        for (Path logDir : cluster.local().brokers().stream()
                .flatMap(broker -> cluster.local().files().logDirs(broker).stream())
                .toList()) {
            try (Stream<Path> paths = Files.walk(logDir)) {
                for (Path path : paths.toList()) {
                    hashes.put(path, Files.isDirectory(path) ? 0 : Arrays.hashCode(Files.readAllBytes(path)));
                }
            }
        }
        return hashes;
    }

    /** The zxid of the last change to each znode or to its list of children. */
    private Map<String, Long> znodeChanges() throws Exception {
        Map<String, Long> zxids = new TreeMap<>();
        try (ZooKeeperView view = cluster.zooKeeper()) {
            for (String path : ZKUtil.listSubTreeBFS(view.client(), "/")) {
                var stat = view.client().exists(path, false);
                zxids.put(path, Math.max(stat.getMzxid(), stat.getPzxid()));
            }
        }
        return zxids;
    }
}
