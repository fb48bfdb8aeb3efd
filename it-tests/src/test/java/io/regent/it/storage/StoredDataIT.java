package io.regent.it.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.broker.BrokerConfig;
import io.regent.broker.BrokerServer;
import io.regent.it.fixtures.PeerProcess;
import io.regent.testing.TestPorts;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.apache.curator.test.TestingServer;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Brokers can use the data that the released commits stored. The README beside each set of data describes how it was
 * written.
 */
@Tag("thorough")
class StoredDataIT {

    @TempDir
    private Path directory;

    private void unpack(String commit) throws IOException {
        unpack(commit, "cluster.zip");
    }

    private void unpack(String commit, String archive) throws IOException {
        try (ZipInputStream zip = new ZipInputStream(open(commit, archive))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = directory.resolve(entry.getName());
                Files.createDirectories(file.getParent());
                Files.copy(zip, file);
            }
        }
    }

    private static InputStream open(String commit, String name) {
        return StoredDataIT.class.getResourceAsStream("/stored-by-" + commit + "/" + name);
    }

    @Test
    void neitherTheDumpNorTheScanFindsDamageInAnyRelease() throws Exception {
        Path root = directory;
        Path resources = Path.of(
                        StoredDataIT.class.getResource("/stored-by-10260f50").toURI())
                .getParent();
        // An archive named damaged.zip has logs that were damaged on purpose.
        for (Path archive : find(resources, ".*/stored-by-\\w+/(?!damaged)\\w+\\.zip")) {
            directory = Files.createTempDirectory(root, "release");
            unpack(
                    archive.getParent().getFileName().toString().replace("stored-by-", ""),
                    archive.getFileName().toString());
        }
        for (Path identity : find(root, ".*/meta\\.properties")) {
            SoundLogs.assertSound(identity.getParent(), "");
        }
    }

    private static List<Path> find(Path root, String pattern) throws IOException {
        try (Stream<Path> all = Files.walk(root)) {
            List<Path> found =
                    all.filter(file -> file.toString().matches(pattern)).toList();
            assertThat(found).hasSizeGreaterThan(7);
            return found;
        }
    }

    @Test
    void aBrokerOpensALogDirectoryAndTheZnodesOfItsCluster() throws Exception {
        unpack("1b3762d");
        try (TestingServer zooKeeper = new TestingServer(TestPorts.next(), true)) {
            createZnodes(zooKeeper.getConnectString());
            BrokerServer broker = BrokerServer.start(BrokerConfig.fromMap(Map.of(
                    "broker.id", "1",
                    "listeners", "PLAINTEXT://127.0.0.1:0",
                    "log.dirs", directory.resolve("broker-1/data").toString(),
                    "zookeeper.connect", zooKeeper.getConnectString(),
                    "offsets.topic.replication.factor", "1")));
            try {
                new StoredData(broker.listeners().get(0).replace("PLAINTEXT://", "")).verify();
            } finally {
                broker.shutdown();
            }
        }
    }

    private static void createZnodes(String connect) throws Exception {
        ZooKeeper zooKeeper = new ZooKeeper(connect, 30_000, event -> {});
        try (InputStream znodes = open("1b3762d", "znodes.txt")) {
            for (String line : new String(znodes.readAllBytes(), StandardCharsets.UTF_8).split("\n", -1)) {
                if (!line.isEmpty()) {
                    String[] znode = line.split(" ", 2);
                    zooKeeper.create(znode[0], data(znode), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
                }
            }
        } finally {
            zooKeeper.close();
        }
    }

    private static byte[] data(String[] znode) {
        if (znode.length == 1) {
            return null;
        }
        return (znode[1].equals("EMPTY") ? "" : znode[1]).getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void regentClusterKeepsTheBrokersPortsAndOverridesOfItsDirectory() throws Exception {
        unpack("1b3762d");
        String dir = "--dir=" + directory;
        assertThat(PeerProcess.regent("cluster", "down", dir)).contains("is down");
        int port = TestPorts.next();
        try {
            assertThat(PeerProcess.regent(
                            "cluster", "up", dir, "--port=" + port, "--zookeeper-port=" + TestPorts.next()))
                    .contains("Starting ZooKeeper, broker 1 in", "override: offsets.topic.num.partitions=2")
                    .contains("listeners changes from PLAINTEXT://127.0.0.1:9092 to PLAINTEXT://127.0.0.1:" + port);
            PeerProcess.regent("cluster", "down", dir);
            assertThatThrownBy(() -> PeerProcess.regent("cluster", "up", dir, "--override=log.cleaner.backoff.ms=soon"))
                    .hasMessageContaining("Invalid value soon");

            assertThat(PeerProcess.regent("cluster", "up", dir))
                    .contains("override: log.cleaner.backoff.ms=100")
                    .doesNotContain("change:");
            new StoredData("127.0.0.1:" + port).verify();
        } finally {
            PeerProcess.regent("cluster", "down", dir, "--purge");
        }
        assertThat(directory).doesNotExist();
    }

    @Test
    void anOpenTransactionOfTheSecondReleaseCanBeCommitted() throws Exception {
        unpack("cd6429b");
        try (StoredNodes nodes = new StoredNodes(directory)) {
            nodes.start(1, Map.of());
            new StoredTransactions(nodes).verify();
        }
    }

    @Test
    void thePlanMarksLoginsAndTransactionsOfTheThirdReleaseHoldAndItsClaimsAreDeleted() throws Exception {
        unpack("0f2d4b70");
        try (StoredNodes nodes = new StoredNodes(directory)) {
            StoredOperations operations = new StoredOperations(nodes);
            assertThat(nodes.claims()).contains("claimed@0");
            operations.start(1);
            new StoredTransactions(nodes).verify();
            new StoredLogins(nodes).verify();
            operations.verify();
            operations.verifyPlanFile();
        }
    }

    @Test
    void theClaimsOfTheFourthReleaseAreDeletedAndTheIsrAloneDecides() throws Exception {
        unpack("45b56388");
        try (StoredNodes nodes = new StoredNodes(directory)) {
            new StoredClaims(nodes).verify();
        }
    }

    @Test
    void aConsumerGroupOfTheFourthReleaseContinuesAtItsOffset() throws Exception {
        unpack("45b56388", "groups.zip");
        try (StoredNodes nodes = new StoredNodes(directory)) {
            new StoredConsumerGroup(nodes).verify();
        }
    }

    @Test
    void theLocalClusterOfTheFifthReleaseHasItsRecordsAndIncidentAndTakesItsSavedOffsets() throws Exception {
        unpack("b5ce2c5c");
        unpack("b5ce2c5c", "files.zip");
        String dir = "--dir=" + directory;
        int port = TestPorts.next();
        try {
            assertThat(PeerProcess.regent(
                            "cluster", "up", dir, "--port=" + port, "--zookeeper-port=" + TestPorts.next()))
                    .contains("override: offsets.topic.num.partitions=2");
            new StoredData("127.0.0.1:" + port).verify();
            StoredFiles files = new StoredFiles(directory);
            files.verifyIncident();
            files.verifySavedOffsets();
        } finally {
            StoredFiles.regent("cluster", "down", dir);
        }
    }

    @Test
    void theSilencesAndExportOfTheFifthReleaseAreReadAndItsBackupIsRestored() throws Exception {
        unpack("b5ce2c5c");
        unpack("b5ce2c5c", "files.zip");
        Files.move(directory.resolve("zookeeper/data/version-2"), directory.resolve("zookeeper/version-2"));
        try (StoredNodes nodes = new StoredNodes(directory)) {
            StoredFiles files = new StoredFiles(directory);
            StoredFiles.verifySilences(nodes);
            files.verifyExport();
            files.verifyBackup(nodes);
        }
    }

    @Test
    void theOutagesListingsResumePointSavedOffsetsAndTombstoneCheckpointOfTheSixthReleaseAreUsed() throws Exception {
        unpack("2238908c");
        try (StoredNodes nodes = new StoredNodes(directory)) {
            StoredFormats formats = new StoredFormats(nodes);
            formats.verifyOutages();
            formats.verifyListings();
            formats.startAtTheResumePoint();
            new StoredTransactions(nodes).verify();
            formats.verifySavedOffsets();
            formats.verifyTombstones();
        }
    }

    @Test
    void theListingOfOffloadedRecordsAndTheEpochFloorOfTheSeventhReleaseAreUsed() throws Exception {
        unpack("10260f50");
        try (StoredNodes nodes = new StoredNodes(directory)) {
            StoredTopicHistory history = new StoredTopicHistory(nodes);
            history.verifyListing();
            nodes.start(1, Map.of());
            history.verifyEpochFloor();
            new StoredTransactions(nodes).verify();
        }
    }

    @Test
    void theWrongTransactionIndexOfTheSeventhReleaseGivesExactlyTheCommittedRecords() throws Exception {
        unpack("10260f50", "aborts.zip");
        try (StoredNodes nodes = new StoredNodes(directory)) {
            nodes.start(1, Map.of());
            var history = new AbortedTransactions(nodes.address("PLAINTEXT"), AbortedTransactions.STORED_TOPIC);
            Path log = nodes.file("broker-1/" + history.partition());

            assertThat(AbortedTransactions.wrongEntries(log)).isNotEmpty();
            history.verify(1000);
            history.verify(10_000);
            assertThat(StoredFiles.regent("dump", log.toString(), "--summary"))
                    .contains("too high a stable offset", "Sound");
        }
    }

    @Test
    void theDamageNotesScanProgressAndChecksumsOfTheEighthReleaseAreUsedAndItsSoundRecordsAreServed() throws Exception {
        unpack("4e4174fb", "damaged.zip");
        try (StoredNodes nodes = new StoredNodes(directory)) {
            StoredDamage damage = new StoredDamage(nodes);
            damage.verifyIncidents();
            damage.verifyListing();
            damage.verifyFiles();
            damage.verifyBroker();
        }
    }

    @Test
    void theInterruptedCopyOfTheNinthReleaseIsCompletedAndItsPreviousCopyOutdatedBytesAndTransactionsAreKept()
            throws Exception {
        unpack("64696b49d");
        try (StoredNodes nodes = new StoredNodes(directory)) {
            new StoredCopies(nodes).verifyNewCopy();
            new StoredTransactions(nodes).verify();
        }
    }

    @Test
    void thePreviousCopyOfTheNinthReleaseIsServedOnlyOnceItReplacesTheLog() throws Exception {
        unpack("64696b49d");
        try (StoredNodes nodes = new StoredNodes(directory)) {
            new StoredCopies(nodes).verifyPreviousCopy();
        }
    }
}
