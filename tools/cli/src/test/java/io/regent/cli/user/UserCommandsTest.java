package io.regent.cli.user;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.admin.connect.ClientSettings;
import io.regent.admin.operations.OperatedCluster;
import io.regent.broker.BrokerConfig;
import io.regent.broker.BrokerServer;
import io.regent.cli.common.Terminal;
import io.regent.cli.operations.CommandCluster;
import io.regent.cli.operations.CommandCluster.Result;
import io.regent.metadata.BrokerMarks;
import io.regent.testing.TestPorts;
import io.regent.zk.client.Curators;
import io.regent.zk.client.ZkSecurity;
import io.regent.zk.server.InProcessServer;
import io.regent.zk.server.ZkServerSecurity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.apache.curator.framework.CuratorFramework;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.data.ACL;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Commands against a broker with SCRAM and a ZooKeeper with ACLs. The commands' file has the login, but no
 * {@code zookeeper.set.acl}.
 */
@Tag("thorough")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class UserCommandsTest {

    private static final String DIGEST = "org.apache.zookeeper.server.auth.DigestLoginModule required ";
    private static final String ZOOKEEPER_LOGIN = DIGEST + "username=\"kafka\" password=\"secret\";";
    private static final String CHROOT = "/site/kafka";

    private final String address = "127.0.0.1:" + TestPorts.next();
    private Path directory;
    private InProcessServer zooKeeper;
    private BrokerServer broker;

    @BeforeAll
    void addTheBrokersUserAndStartIt(@TempDir Path temporary) throws Exception {
        directory = temporary;
        zooKeeper = InProcessServer.start(
                TestPorts.next(),
                Files.createDirectory(directory.resolve("zookeeper")),
                3_000,
                Map.of(ZkServerSecurity.JAAS_CONFIG, DIGEST + "user_kafka=\"secret\";"));
        assertThat(run("--zookeeper", "user add broker --password-file " + file("secret"))
                        .exitsWith(0)
                        .err())
                .contains("no broker has started");
        assertThat(rightsOfAnyone("/config/users/broker")).isZero();
        broker = BrokerServer.start(BrokerConfig.fromMap(Map.of(
                "broker.id",
                "1",
                "zookeeper.connect",
                zooKeeper.connectString() + CHROOT,
                ZkSecurity.SET_ACL,
                "true",
                ZkSecurity.JAAS_CONFIG,
                ZOOKEEPER_LOGIN,
                "log.dirs",
                directory.resolve("logs").toString(),
                "listeners",
                "SASL_PLAINTEXT://" + address,
                "security.inter.broker.protocol",
                "SASL_PLAINTEXT",
                "sasl.enabled.mechanisms",
                "SCRAM-SHA-512",
                "sasl.mechanism.inter.broker.protocol",
                "SCRAM-SHA-512",
                "listener.name.sasl_plaintext.scram-sha-512.sasl.jaas.config",
                scram("broker", "secret"))));
        awaitLogin("broker", "secret", true);
    }

    @AfterAll
    void stop() throws IOException {
        broker.kill();
        zooKeeper.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"--zookeeper", "--bootstrap-server"})
    void aUserIsAddedChangedListedAndDeleted(String way) throws Exception {
        String user = "app/a@example";
        assertThat(run(way, "user add " + user + " --password-file " + file("\uFEFFone, [two]=\r\n"))
                        .exitsWith(0)
                        .out())
                .startsWith("Added user " + user);
        awaitLogin(user, "one, [two]=", true);

        Result changed = run(
                way, "user add " + user + " -m scram-sha-512 --iterations 5000 --json --password-file " + file("new"));
        assertThat(changed.json().at("/users/0/status").asText()).isEqualTo("changed");
        assertThat(changed.err()).contains("still works with SCRAM-SHA-256");
        awaitLogin(user, "new", true);

        assertThat(run(way, "user delete " + user + " brokr").exitsWith(1).err())
                .contains("did you mean 'broker'");
        assertThat(run(way, "user list").out()).containsPattern(user + " +SCRAM-SHA-256 +4096");
        Terminal.answering("n\n", () -> run(way, "user delete " + user)).exitsWith(1);
        run(way, "user delete -m SCRAM-SHA-256 " + user).exitsWith(0);
        // A new password keeps the mechanisms and the iterations.
        run(way, "user add " + user + " --password-file " + file("new")).exitsWith(0);
        assertThat(run(way, "user list --json")
                        .json()
                        .at("/users/0/credentials")
                        .toString())
                .isEqualTo("[{\"mechanism\":\"SCRAM-SHA-512\",\"iterations\":5000}]");

        assertThat(run(way, "user delete --if-exists --json nobody " + user)
                        .json()
                        .findValuesAsText("status"))
                .containsExactly("absent", "deleted");
        awaitLogin(user, "new", false);
    }

    @ParameterizedTest
    @CsvSource({
        "a, '', is empty",
        "a, secret|secret, several lines",
        "User:bob, secret, Give only: bob",
        ".., secret, cannot be the name",
        "a --iterations 1, secret, between 4096 and 16384",
        "a -m PLAIN, secret, is not SCRAM-SHA-256 or",
        "a --dir x, secret, only one of"
    })
    void aMistakeIsNamedWithoutThePassword(String words, String input, String error) throws Exception {
        assertThat(run("--zookeeper", "user add " + words + " --password-file " + file(input.replace('|', '\n')))
                        .exitsWith(1)
                        .err())
                .contains(error)
                .doesNotContain("secret");
    }

    @Test
    void aMissingLoginToZooKeeperIsNamed() {
        assertThat(CommandCluster.runAsTyped("user list --zookeeper " + zooKeeper.connectString() + CHROOT)
                        .exitsWith(1)
                        .err())
                .contains("denies access to /config/users", "--command-config");
    }

    @Test
    void marksGetTheAclOfTheirPlace() throws Exception {
        try (OperatedCluster cluster = OperatedCluster.open(
                zooKeeper.connectString() + CHROOT, ClientSettings.read(settings("broker", "secret")))) {
            assertThat(cluster.read().marksZnode().exists()).isFalse();
            cluster.await(cluster.znodes().setMarks(cluster.read(), BrokerMarks.NONE));
        }

        assertThat(rightsOfAnyone("/regent/marks")).isEqualTo(ZooDefs.Perms.READ);
    }

    @ParameterizedTest
    @CsvSource({"true, false, true", "false, true, true", "false, false, false"})
    void inAnOpenClusterACredentialIsProtectedIfTheFileOrItsParentSaysSo(
            boolean setsAcls, boolean isParentProtected, boolean isProtected) throws Exception {
        String cluster = "/open-" + setsAcls + "-" + isParentProtected;
        try (CuratorFramework owner = owner()) {
            owner.create().creatingParentsIfNeeded().forPath(CHROOT + cluster + "/brokers/ids");
            String users = owner.create().creatingParentsIfNeeded().forPath(CHROOT + cluster + "/config/users");
            if (isParentProtected) {
                owner.setACL().withACL(ZooDefs.Ids.CREATOR_ALL_ACL).forPath(users);
            }
        }
        Path keys = file(ZkSecurity.JAAS_CONFIG + "=" + ZOOKEEPER_LOGIN + (setsAcls ? "\nzookeeper.set.acl=true" : ""));

        CommandCluster.runAsTyped("user add alice --zookeeper " + zooKeeper.connectString() + CHROOT + cluster
                        + " --password-file " + file("secret") + " --command-config " + keys)
                .exitsWith(0);

        assertThat(rightsOfAnyone(cluster + "/config/users/alice")).isEqualTo(isProtected ? 0 : ZooDefs.Perms.ALL);
    }

    @Test
    void oneFileHasBothLoginsWhicheverWayTheClusterIsNamed() throws IOException {
        run("--zookeeper", "topic list").exitsWith(0);
        run("--bootstrap-server", "maintenance status").exitsWith(0);
    }

    private CuratorFramework owner() throws Exception {
        return Curators.connect(
                zooKeeper.connectString(),
                60_000,
                60_000,
                ZkSecurity.of(Map.of(ZkSecurity.JAAS_CONFIG, ZOOKEEPER_LOGIN)));
    }

    private int rightsOfAnyone(String path) throws Exception {
        try (CuratorFramework owner = owner()) {
            return owner.getACL().forPath(CHROOT + path).stream()
                    .filter(acl -> acl.getId().equals(ZooDefs.Ids.ANYONE_ID_UNSAFE))
                    .mapToInt(ACL::getPerms)
                    .sum();
        }
    }

    private void awaitLogin(String user, String password, boolean succeeds) throws IOException {
        String words = "topic list -b " + address + " --command-config " + settings(user, password);
        await().atMost(CommandCluster.TIMEOUT)
                .until(
                        () -> CommandCluster.runAsTyped(words),
                        result ->
                                succeeds ? result.exitCode() == 0 : result.err().contains("the login was refused"));
    }

    private Result run(String way, String words) throws IOException {
        String target = way.equals("--zookeeper") ? zooKeeper.connectString() + CHROOT : address;
        return CommandCluster.runAsTyped(
                words + " " + way + " " + target + " --command-config " + settings("broker", "secret"));
    }

    private Path settings(String user, String password) throws IOException {
        return file(String.join(
                "\n",
                "security.protocol=SASL_PLAINTEXT",
                "sasl.mechanism=SCRAM-SHA-512",
                "sasl.jaas.config=" + scram(user, password),
                ZkSecurity.JAAS_CONFIG + "=" + ZOOKEEPER_LOGIN));
    }

    private static String scram(String user, String password) {
        return ScramLoginModule.class.getName() + " required username=\"" + user + "\" password=\"" + password + "\";";
    }

    private Path file(String content) throws IOException {
        return Files.writeString(Files.createTempFile(directory, "input", ""), content);
    }
}
