package io.regent.cli.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.broker.StartupException;
import io.regent.cli.check.CheckedCluster.Result;
import io.regent.metadata.Assignment;
import io.regent.metadata.Replicas;
import io.regent.metadata.znode.ConfigZnode;
import io.regent.metadata.znode.TopicZnode;
import io.regent.testing.TestPorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.data.ACL;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code regent check} and the start of broker 1 reach the same verdict on what a stopped cluster has stored. */
@Tag("thorough")
class CheckAndStartTest {
    private static final String TIERED_KEY = "remote.log.storage.system.enable=true";

    @TempDir
    private Path directory;

    @AutoClose
    private CheckedCluster cluster;

    private Path logs;

    @BeforeEach
    void createCluster() throws Exception {
        cluster = new CheckedCluster(directory);
        cluster.createRoots();
        logs = Files.createDirectories(directory.resolve("logs-1"));
    }

    @Test
    void aTieredReplicaIsNamedWithAndWithoutKafkasKeyAndRefusesTheStart() throws Exception {
        topic("archive", 1, Map.of("remote.storage.enable", "true"));
        topic("elsewhere", 2, Map.of("remote.storage.enable", "true"));
        Path log = Files.createDirectory(logs.resolve("archive-0"));
        String starts = "0\n1\narchive 0 7\n";
        Path checkpoint = Files.writeString(logs.resolve("log-start-offset-checkpoint"), starts);

        Result withKey = check(TIERED_KEY);

        assertThat(withKey.about("config-invalid")).contains("Keep Kafka").doesNotContain("Correct the");
        for (Result result : List.of(withKey, check())) {
            assertThat(result.about("tiered-replica"))
                    .contains("ERROR", "archive")
                    .doesNotContain("elsewhere");
            assertThat(result.about("tiered-storage")).contains("archive, elsewhere");
        }
        assertThatThrownBy(this::start).isInstanceOf(StartupException.class).hasMessageContaining("archive");
        assertThat(log).isEmptyDirectory();
        assertThat(checkpoint).hasContent(starts);
        assertThat(logs.resolve(".kafka_cleanshutdown")).doesNotExist();

        cluster.put("/admin/delete_topics/archive", null);

        assertThat(objections(check())).containsExactly("WARNING tiered-storage");
        assertThat(check("delete.topic.enable=false").codes()).contains("ERROR tiered-replica");
    }

    @Test
    void aTieringKeyIsHarmlessOnlyWithoutAnySignOfTieredStorage() throws Exception {
        topic("archive", 1, Map.of("remote.storage.enable", "true"));
        Files.createFile(Files.createDirectory(logs.resolve("archive-0")).resolve("00000000000000000007.log"));
        Path starts = logs.resolve("log-start-offset-checkpoint");

        for (String offloadedOrUnknown : List.of("0\n1\narchive 0 6\n", "unreadable")) {
            Files.writeString(starts, offloadedOrUnknown);
            assertThat(check().codes()).contains("ERROR tiered-replica");
        }
        Files.writeString(starts, "0\n1\narchive 0 7\n");
        assertThat(check("remote.log.storage.manager.class.name=com.example.Store")
                        .codes())
                .contains("ERROR tiered-replica");

        Result result = check();
        assertThat(objections(result)).containsExactly("WARNING tiered-storage");
        assertThat(result.about("tiered-storage")).contains("--delete-config remote.storage.enable");
        start();
    }

    @Test
    void tieredTopicsOnOtherBrokersAreNoObstacle() throws Exception {
        topic("elsewhere", 2, Map.of("remote.storage.enable", "true"));

        assertThat(cluster.check().about("tiered-storage")).contains("INFO", "elsewhere");
        assertThat(objections(check())).containsExactly("WARNING tiered-storage");
        start();
    }

    @Test
    void aDirectoryOfKRaftRefusesTheStartUntilTheMigrationIsAbandoned() throws Exception {
        Files.writeString(logs.resolve("meta.properties"), "version=1\nnode.id=1\ncluster.id=cluster\n");
        migration(120);

        assertThat(objections(check())).containsExactly("ERROR log-dir-kraft", "WARNING kraft-has-metadata");
        assertThatThrownBy(this::start).isInstanceOf(StartupException.class).hasMessageContaining("/migration");

        cluster.zooKeeper.delete().forPath("/migration");

        assertThat(objections(check())).containsExactly("WARNING log-dir-kraft");
        start();
    }

    @Test
    void aclsRefuseANodeWhoseFileDoesNotNameTheAuthorizer() throws Exception {
        cluster.write("/kafka-acl/Topic/orders", "{}");

        assertThat(objections(check())).containsExactly("ERROR acls-not-enforced");
        assertThat(cluster.check().codes()).contains("ERROR acls-not-enforced");
        assertThatThrownBy(this::start)
                .isInstanceOf(StartupException.class)
                .hasMessageContaining("authorizer.class.name");
    }

    @Test
    void whatMayBeLeftOverIsAWarningAndTheBrokerStarts() throws Exception {
        aclsAndTokens();
        cluster.common.put("authorizer.class.name", "");
        migration(120);
        topic("ancient", 1, Map.of("message.format.version", "0.10.2"));
        Files.createDirectory(logs.resolve("ancient-0"));
        cluster.write(TopicZnode.path("ancient"), "{\"version\":1,\"partitions\":{\"0\":[1]}}");

        assertThat(objections(check()))
                .containsExactlyInAnyOrder(
                        "WARNING tokens-not-accepted",
                        "WARNING kraft-has-metadata",
                        "WARNING old-protocol",
                        "WARNING old-record-format");
        assertThat(cluster.check().codes()).noneMatch(code -> code.contains(" old-"));
        start();
    }

    @Test
    void aControllerIsWarnedOfAnOldFormatThatKafkaMayWrite() throws Exception {
        topic("ancient", 2, Map.of("message.format.version", "0.10.2"));
        cluster.register("/brokers/ids", 2, Optional.empty());

        assertThat(cluster.check().about("old-record-format")).contains("WARNING", "ancient", "[2]");
    }

    @Test
    void nothingIsReportedOfWhatTheNodeSupports() throws Exception {
        aclsAndTokens();
        migration(-1);
        topic("orders", 1, Map.of("message.format.version", "2.8", "remote.storage.enable", "false"));
        Files.createDirectory(logs.resolve("orders-0"));
        cluster.write(TopicZnode.path("of-an-old-tool"), "{\"version\":1,\"partitions\":{\"0\":[1]}}");

        assertThat(objections(check(
                        "authorizer.class.name=kafka.security.authorizer.AclAuthorizer",
                        "delegation.token.master.key=secret")))
                .isEmpty();
    }

    @Test
    void emptyZnodesAndUnreadableOnesThatTheNodeDoesNotNeedStopNothing() throws Exception {
        cluster.put("/migration", new byte[0]);
        cluster.put("/kafka-acl/Topic", null);
        cluster.put("/delegation_token/tokens", null);

        assertThat(objections(check())).isEmpty();

        cluster.zooKeeper
                .setACL()
                .withACL(List.of(new ACL(Perms.ADMIN, Ids.ANYONE_ID_UNSAFE)))
                .forPath("/delegation_token/tokens");
        start();
    }

    private void topic(String name, int broker, Map<String, String> settings) throws Exception {
        cluster.createTopic(name, Assignment.of(Replicas.of(broker)), broker);
        cluster.put(ConfigZnode.topicPath(name), ConfigZnode.encode(settings));
    }

    private void migration(long offset) throws Exception {
        cluster.write("/migration", "{\"version\":0,\"kraft_metadata_offset\":" + offset + "}");
    }

    private void aclsAndTokens() throws Exception {
        cluster.write("/kafka-acl-extended/prefixed/Topic/ord", "{}");
        cluster.write("/delegation_token/tokens/id", "{}");
    }

    private Result check(String... overrides) throws Exception {
        return cluster.check(Stream.concat(
                        Stream.of("broker.id=1", "regent.node.roles=broker", "log.dirs=" + logs), Stream.of(overrides))
                .toArray(String[]::new));
    }

    private static List<String> objections(Result result) throws Exception {
        return result.codes().stream()
                .filter(code -> code.startsWith("ERROR") || code.startsWith("WARNING"))
                .toList();
    }

    private void start() {
        cluster.startBroker(1, "PLAINTEXT", TestPorts.next());
    }
}
