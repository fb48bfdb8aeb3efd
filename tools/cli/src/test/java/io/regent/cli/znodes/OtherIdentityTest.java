package io.regent.cli.znodes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.base.Joiner;
import com.google.common.collect.Maps;
import io.regent.admin.connect.ClientSettings;
import io.regent.admin.connect.ClusterClient;
import io.regent.admin.connect.Destination;
import io.regent.admin.operations.Discovery;
import io.regent.broker.BrokerConfig;
import io.regent.broker.BrokerServer;
import io.regent.cli.operations.CommandCluster;
import io.regent.cli.operations.CommandCluster.Result;
import io.regent.metadata.znode.ConfigZnode;
import io.regent.testing.TestPorts;
import io.regent.zk.client.Curators;
import io.regent.zk.client.ZkSecurity;
import io.regent.zk.server.InProcessServer;
import io.regent.zk.server.ZkServerSecurity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.utils.ZKPaths;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Commands with another ZooKeeper login than the brokers'. That of the brokers is "kafka", and "ops" and "root" are
 * super users. {@code BackupTest} has the steps of a restore.
 */
@Tag("thorough")
class OtherIdentityTest {
    private static final int TIMEOUT_MS = 60_000;
    private static final String MODULE = "org.apache.zookeeper.server.auth.DigestLoginModule required ";
    private static final List<String> SUPER_USERS = List.of("ops", "root");
    private static final String NOBODY = "nobody";
    private static final String CODE = "znode-foreign";

    /** Each command that writes a znode of a running cluster. A tilde stands for the test's directory. */
    private static final List<String> COMMANDS = List.of(
            "controller move --to 2",
            "maintenance enter 1 --force",
            "maintenance leave 1",
            "replicas apply ~/plan --wait",
            "config delete --broker 3 log.cleaner.threads --execute",
            "user add alice --password-file ~/password",
            "znodes secure --execute");

    private static InProcessServer server;

    private final Map<Integer, BrokerServer> brokers = new TreeMap<>();
    private final Map<Integer, Integer> ports = new TreeMap<>();

    @TempDir
    private Path directory;

    private CuratorFramework superUser;
    private String connect;

    @BeforeAll
    static void startZooKeeper(@TempDir Path data) throws Exception {
        SUPER_USERS.forEach(user -> System.setProperty("zookeeper.superUser." + user, user));
        server = InProcessServer.start(
                TestPorts.next(),
                data,
                3_000,
                Map.of(
                        ZkServerSecurity.JAAS_CONFIG,
                        MODULE + "user_kafka=\"secret\" user_ops=\"secret\" user_root=\"secret\";"));
    }

    @AfterAll
    static void stopZooKeeper() throws IOException {
        server.close();
        SUPER_USERS.forEach(user -> System.clearProperty("zookeeper.superUser." + user));
    }

    @BeforeEach
    void connect() throws Exception {
        connect = server.connectString() + "/" + directory.getFileName();
        superUser = Curators.connect(connect, TIMEOUT_MS, TIMEOUT_MS, ZkSecurity.of(keys("ops", false)));
    }

    @AfterEach
    void stopBrokers() {
        brokers.values().forEach(BrokerServer::kill);
        superUser.close();
    }

    @ParameterizedTest
    @CsvSource({
        // the brokers' login, the command's login, whether its file sets ACLs, the exit codes of the commands
        "kafka, ops, false, 0000001",
        "kafka, nobody, false, 1111111",
        "nobody, ops, true, 0000001"
    })
    void noCommandLeavesAZnodeThatIsNotTheBrokers(String ofBrokers, String user, boolean setsAcls, String exitCodes)
            throws Exception {
        boolean isSecured = !ofBrokers.equals(NOBODY);
        start(1, ofBrokers, isSecured);
        start(2, ofBrokers, isSecured);
        run(NOBODY, "topic create orders --partitions 1 --replication-factor 1").exitsWith(0);
        Files.writeString(directory.resolve("password"), "secret");
        Files.writeString(
                directory.resolve("plan"),
                "{\"version\":1,\"partitions\":[{\"topic\":\"orders\",\"partition\":0,\"replicas\":[1,2]}]}");
        superUser
                .create()
                .withACL(superUser.getACL().forPath("/config/brokers"))
                .forPath("/config/brokers/3", ConfigZnode.encode(Map.of("log.cleaner.threads", "2")));

        for (int i = 0; i < COMMANDS.size(); i++) {
            String command = COMMANDS.get(i);
            String options = " --zookeeper " + connect + " --command-config " + file(keys(user, setsAcls));
            Result result = typed(command + options).exitsWith(exitCodes.charAt(i) - '0');

            // In an open cluster, a protected credential is added as in 1.1.0, and a warning names the way back.
            boolean isDoubtful = setsAcls && command.startsWith("user add");
            assertThat(result.err().contains("until you delete the user")).isEqualTo(isDoubtful);
            if (isDoubtful) {
                typed("user delete alice --execute" + options).exitsWith(0);
            }

            assertThat(Maps.filterEntries(acls(), acl -> !acl.getValue().equals(expected(acl.getKey(), isSecured))))
                    .as(command)
                    .isEmpty();
        }
        assertSilent(ofBrokers, isSecured);
    }

    private static String expected(String path, boolean isSecured) {
        if (!isSecured || path.equals("/consumers")) {
            return "world:anyone:cdrwa";
        }
        return path.matches("/config/(users|brokers).*") ? "sasl:kafka:cdrwa" : "sasl:kafka:cdrwa,world:anyone:r";
    }

    @ParameterizedTest
    @CsvSource({"/regent/preferred, nobody", "/config/users/alice, kafka"})
    void aZnodeOfAnOlderCommandIsReportedBeforeTheRestartAndTheNamedRepairWorks(String path, String user)
            throws Exception {
        start(1, "kafka", true);
        ACL own = new ACL(Perms.ALL, new Id("sasl", "ops"));
        superUser
                .create()
                .withACL(user.equals(NOBODY) ? Arrays.asList(own, Ids.READ_ACL_UNSAFE.getFirst()) : Arrays.asList(own))
                .forPath(path, ConfigZnode.encode(Map.of()));

        String health = typed("health --timeout 60s -b 127.0.0.1:" + ports.get(1) + " --command-config "
                        + file(keys(user, false)))
                .exitsWith(1)
                .out();
        assertThat(health).contains("Unhealthy", "controls " + path + ",");
        assertThat(run("ops", "health --timeout 60s --json").exitsWith(1).out()).contains(CODE);
        assertThat(run("kafka", "maintenance check 1").exitsWith(1).out()).contains("is not safe", path);
        assertThat(check("kafka", true).exitsWith(1).out()).contains(CODE, path);
        assertThatThrownBy(() -> start(2, "kafka", true)).hasMessageContaining(path);

        String repair = Pattern.compile("\"regent (.*)\"")
                .matcher(health)
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
        typed(repair.replace("FILE", file(keys("ops", false)).toString())).exitsWith(0);

        assertThat(acls()).containsEntry(path, expected(path, true));
        start(2, "kafka", true);
        assertSilent("kafka", true);
    }

    @Test
    void healthWarnsOnlyIfItsSearchInZooKeeperHasFailed() throws Exception {
        start(1, "kafka", true);
        String health = "health --timeout 60s -b 127.0.0.1:" + ports.get(1);

        Result failed = typed(health + " --command-config " + file(keys("stranger", false)))
                .exitsWith(0);

        assertThat(failed.out()).startsWith("Healthy");
        assertThat(failed.err()).contains("were not checked", "regent maintenance check");
        assertThat(typed(health + " --command-config " + file(keys("kafka", false)))
                        .exitsWith(0)
                        .err())
                .isEmpty();
        assertThat(typed(health).exitsWith(0).err()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"kafka, nobody, false", "kafka, ops, true", "nobody, nobody, true"})
    void healthReadsTheRegistrationsWithoutALoginOnlyIfTheBrokerHasNone(String ofBroker, String user, boolean reads)
            throws Exception {
        start(1, ofBroker, false);
        Destination broker = new Destination(
                List.of("127.0.0.1:" + ports.get(1)), ClientSettings.read(file(keys(user, false))), Set.of(), "");

        try (ClusterClient client = ClusterClient.connect(broker, CommandCluster.TIMEOUT)) {
            assertThat(Discovery.hasBrokersAccess(client)).isEqualTo(reads);
        }
    }

    @Test
    void aClusterThatIsBeingSecuredIsSoundAndItsCredentialsGetTheBrokersLogin() throws Exception {
        start(1, "kafka", false);
        start(2, "kafka", true);
        Files.writeString(directory.resolve("password"), "secret");

        assertThat(addUser("ops").exitsWith(0).err()).doesNotContain("no ACL shows");

        assertThat(acls()).containsEntry("/config/users/alice", "sasl:kafka:cdrwa");
        assertSilent("kafka", true);
    }

    @Test
    void aProtectedCredentialInAnOpenClusterIsAddedWithAWarning() throws Exception {
        start(1, "kafka", false);
        Files.writeString(directory.resolve("password"), "secret");

        assertThat(addUser("kafka").exitsWith(0).err()).contains("no ACL shows");

        assertThat(acls()).containsEntry("/config/users/alice", "sasl:kafka:cdrwa");
    }

    private Result addUser(String login) throws IOException {
        return typed("user add alice --password-file ~/password --zookeeper " + connect + " --command-config "
                + file(keys(login, true)));
    }

    @Test
    void brokersThatAreDifferentSuperUsersAreSound() throws Exception {
        start(1, "ops", true);
        start(2, "root", true);
        assertSilent("root", true);

        brokers.remove(2).shutdown();

        assertSilent("ops", true);
    }

    private void assertSilent(String ofBrokers, boolean setsAcls) throws IOException {
        for (String user : List.of(NOBODY, "kafka", "ops")) {
            assertThat(run(user, "health --timeout 60s --json").out())
                    .as(user)
                    .contains("findings")
                    .doesNotContain(CODE);
        }
        assertThat(check(ofBrokers, setsAcls).out()).contains("findings").doesNotContain(CODE);
    }

    private Result check(String user, boolean setsAcls) throws IOException {
        return typed("check --json " + file(broker(1, user, setsAcls)));
    }

    private void start(int id, String user, boolean setsAcls) {
        BrokerServer broker = BrokerServer.start(BrokerConfig.fromMap(broker(id, user, setsAcls)));
        brokers.put(id, broker);
        await().atMost(CommandCluster.TIMEOUT)
                .until(() -> brokers.values().stream()
                        .allMatch(each -> each.liveBrokerIds().equals(brokers.keySet())));
    }

    private Map<String, String> broker(int id, String user, boolean setsAcls) {
        Map<String, String> keys = keys(user, setsAcls);
        keys.put("broker.id", Integer.toString(id));
        keys.put("zookeeper.connect", connect);
        keys.put("zookeeper.session.timeout.ms", Integer.toString(TIMEOUT_MS));
        keys.put("listeners", "PLAINTEXT://127.0.0.1:" + ports.computeIfAbsent(id, _ -> TestPorts.next()));
        keys.put("log.dirs", directory.resolve("logs-" + id).toString());
        keys.put("log.cleaner.enable", "false");
        return keys;
    }

    private static Map<String, String> keys(String user, boolean setsAcls) {
        Map<String, String> keys = new TreeMap<>(Map.of(ZkSecurity.SET_ACL, Boolean.toString(setsAcls)));
        if (!user.equals(NOBODY)) {
            keys.put(ZkSecurity.JAAS_CONFIG, MODULE + "username=\"" + user + "\" password=\"secret\";");
        }
        return keys;
    }

    private Path file(Map<String, String> keys) throws IOException {
        return Files.writeString(
                Files.createTempFile(directory, "settings", ""),
                Joiner.on('\n').withKeyValueSeparator('=').join(keys));
    }

    private Result run(String user, String words) throws IOException {
        return typed(words + " --zookeeper " + connect + " --command-config " + file(keys(user, false)));
    }

    private Result typed(String words) {
        return CommandCluster.runAsTyped(words.replace("~", directory.toString()));
    }

    private Map<String, String> acls() throws Exception {
        Map<String, String> acls = new TreeMap<>();
        List<String> paths = new ArrayList<>(List.of("/"));
        while (!paths.isEmpty()) {
            String path = paths.removeLast();
            try {
                acls.put(
                        path,
                        superUser.getACL().forPath(path).stream()
                                .map(acl -> acl.getId().getScheme() + ":"
                                        + acl.getId().getId() + ":" + ZKUtil.getPermString(acl.getPerms()))
                                .collect(Collectors.joining(",")));
                superUser.getChildren().forPath(path).forEach(name -> paths.add(ZKPaths.makePath(path, name)));
            } catch (KeeperException.NoNodeException deletedMeanwhile) {
                acls.remove(path);
            }
        }
        return acls;
    }
}
