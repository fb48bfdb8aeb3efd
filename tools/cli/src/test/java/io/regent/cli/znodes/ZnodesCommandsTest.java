package io.regent.cli.znodes;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.cli.Main;
import io.regent.cli.client.PromisedJson;
import io.regent.cli.operations.CommandCluster;
import io.regent.cli.operations.CommandCluster.Result;
import io.regent.metadata.Assignment;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicId;
import io.regent.metadata.znode.ClusterIdZnode;
import io.regent.metadata.znode.TopicZnode;
import io.regent.testing.ChildJvm;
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
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.curator.framework.CuratorFramework;
import org.apache.kafka.common.utils.Utils;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A ZooKeeper with logins, and for each test a chroot with the open znodes of a cluster whose broker 1 has a replica.
 */
@Tag("thorough")
class ZnodesCommandsTest {
    private static final int TIMEOUT_MS = 60_000;
    private static final String MODULE = "org.apache.zookeeper.server.auth.DigestLoginModule required ";
    private static final String OPEN = "world:anyone:cdrwa";
    private static final String PROTECTED = "sasl:kafka:cdrwa,world:anyone:r";
    private static final String REPORT = "/regent/silence/7";

    @AutoClose
    private static InProcessServer server;

    @TempDir
    private Path directory;

    @AutoClose
    private CuratorFramework zooKeeper;

    private String connect;

    @BeforeAll
    static void startZooKeeper(@TempDir Path data) throws Exception {
        server = InProcessServer.start(
                TestPorts.next(),
                data,
                3_000,
                Map.of(ZkServerSecurity.JAAS_CONFIG, MODULE + "user_kafka=\"secret\" user_other=\"secret\";"));
    }

    @BeforeEach
    void createCluster() throws Exception {
        connect = server.connectString() + "/" + directory.getFileName();
        zooKeeper = Curators.connect(
                connect, TIMEOUT_MS, TIMEOUT_MS, ZkSecurity.of(Map.of(ZkSecurity.JAAS_CONFIG, login("kafka"))));
        for (String path : List.of(
                "/",
                "/brokers/ids",
                "/config/users/alice",
                "/consumers/old",
                "/regent/epoch-floors",
                "/regent/controllers",
                "/config/groups/readers",
                "/config/application/key",
                "/admin/delete_topics/old",
                "/admin/console",
                "/brokers/mqtt",
                "/cluster/members",
                "/delegation_token/token_changes",
                "/solr")) {
            create(path, new byte[0]);
        }
        create(ClusterIdZnode.PATH, ClusterIdZnode.encode("cluster"));
        create(
                TopicZnode.path("orders"),
                TopicZnode.encode(new TopicId(1, 1), new Assignment[] {Assignment.of(Replicas.of(1))}));
    }

    @Test
    void securingProtectsKafkasAndRegentsZnodesAndUnsecuringOpensThemAgain() throws Exception {
        createAs("kafka", "/brokers/ids/1");
        create(REPORT, new byte[0]);

        Result secured = run("kafka", "secure --execute --json").exitsWith(0);

        assertThat(secured.err())
                .contains(
                        "Other applications keep the ACLs of /solr, /admin/console, /brokers/mqtt, /cluster/members, /config/application,");
        assertThat(acls())
                .containsKeys("/", "/regent/epoch-floors")
                .doesNotContainKey(REPORT)
                .allSatisfy((path, acl) -> assertThat(acl)
                        .as(path)
                        .isEqualTo(
                                switch (path) {
                                    case "/consumers",
                                            "/consumers/old",
                                            "/solr",
                                            "/admin/console",
                                            "/brokers/mqtt",
                                            "/cluster/members",
                                            "/config/application",
                                            "/config/application/key" -> OPEN;
                                    case "/config/users", "/config/users/alice" -> "sasl:kafka:cdrwa";
                                    default -> PROTECTED;
                                }));

        Result unsecured = run("kafka", "unsecure --execute --json").exitsWith(0);

        assertThat(unsecured.err()).contains("continue to protect new znodes: 1.");
        assertThat(acls().values()).containsOnly(OPEN);
        PromisedJson.check("znodes secure", secured);
        PromisedJson.check("znodes unsecure", unsecured);
    }

    @Test
    void unsecuringLeavesThePrivateZnodesOfOtherApplications() throws Exception {
        createAs("kafka", "/config/billing");

        assertThat(run("kafka", "unsecure --execute --json")
                        .exitsWith(0)
                        .json()
                        .get("skipped")
                        .toString())
                .contains("/config/billing");
        assertThat(acls()).containsEntry("/config/billing", PROTECTED);
    }

    @Test
    void aPreviewChangesNothing() throws Exception {
        createAs("kafka", "/brokers/ids/1");
        Map<String, String> before = acls();

        for (String call : List.of("secure", "unsecure --dry-run")) {
            assertThat(run("kafka", call).exitsWith(0).out()).contains("Would set", "Nothing was changed");
            assertThat(acls()).isEqualTo(before);
        }
    }

    @Test
    void securingNamesEachNodeThatItCouldLockOutAndNeedsForce() throws Exception {
        create("/brokers/ids/2", new byte[0]);
        create("/regent/controllers/3", new byte[0]);
        Map<String, String> before = acls();

        assertThat(run("kafka", "secure --execute").exitsWith(1).err())
                .containsPattern("open registration.*: 2, 3\\.")
                .containsPattern("Stopped.*: 1\\.");
        assertThat(acls()).isEqualTo(before);

        assertThat(run("kafka", "secure --execute --force").exitsWith(0).err()).contains("locked out");
        assertThat(acls()).containsEntry("/brokers", PROTECTED);
    }

    @Test
    void anotherLoginThanTheBrokersOrNoneChangesNothing() throws Exception {
        createAs("kafka", "/brokers/ids/1");
        Map<String, String> before = acls();

        assertThat(run("other", "secure --execute").exitsWith(1).err()).contains("would be locked out: 1.");
        assertThat(run("other", "unsecure --execute").exitsWith(1).err()).contains("set the ACL of /brokers/ids/1");
        assertThat(CommandCluster.runAsTyped("znodes secure --execute --force --zookeeper " + connect)
                        .exitsWith(1)
                        .err())
                .contains("need the brokers' login");
        assertThat(acls()).isEqualTo(before);
    }

    @Test
    void aForcedRunSetsWhatItMayAndFailsForTheRest() throws Exception {
        createAs("other", "/feature");

        Result result = run("kafka", "secure --execute --force --json").exitsWith(1);

        assertThat(result.json().get("denied")).hasToString("[\"/feature\"]");
        assertThat(acls()).containsEntry("/brokers", PROTECTED);
        PromisedJson.check("znodes secure, incomplete", result);
    }

    @Test
    void oneCommandOfTheShellGetsTheLoginTheChrootAndItsExactWords() throws Exception {
        createAs("kafka", "/feature");
        String data = "{\"a\": \"it's\"}";

        shell("", "set", "-v", "0", "/feature", data).exitsWith(0);

        assertThat(zooKeeper.getData().forPath("/feature")).isEqualTo(Utils.utf8(data));
        run("other", "shell set /feature x").exitsWith(1);
        assertThat(run("kafka", "shell ls / --comand-config x").exitsWith(1).err())
                .contains("did you mean --command-config?");
    }

    @Test
    void theShellProtectsANewZnodeAsTheClusterDoesUnlessItGetsAnAcl() throws Exception {
        run("kafka", "shell create /config/before").exitsWith(0);
        assertThat(acls()).containsEntry("/config/before", OPEN);
        createAs("kafka", "/brokers/ids/1");
        run("kafka", "secure --execute").exitsWith(0);

        run("kafka", "shell create /config/after").exitsWith(0);
        run("kafka", "shell create /config/users/bob x").exitsWith(0);
        run("kafka", "shell create /config/open x " + OPEN).exitsWith(0);

        assertThat(acls())
                .containsEntry("/config/after", PROTECTED)
                .containsEntry("/config/users/bob", "sasl:kafka:cdrwa")
                .containsEntry("/config/open", OPEN);
    }

    @Test
    void aScriptContinuesAfterAMistakeAndFailsAtItsEnd() throws Exception {
        create("/feature", Utils.utf8("\033[2J"));

        Result result = shell(
                        "get /missing\nset -v x /feature y\n \nls /config/users\nget '/feature'\nredo 2\nquit\nls /\n")
                .exitsWith(1);

        assertThat(result.err()).contains("Node does not exist: /missing");
        assertThat(result.out().lines()).containsExactly("[alice]", "\\u001b[2J", "[alice]");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "deleteall /feature | 1",
                "setAcl -R /feature world:anyone:cdrwa | 1",
                "setAcl /solr world:anyone:cdrwa,nonsense | 1",
                "setquota -n 1 /zookeeper/quota | 1",
                "listquota /solr | 1",
                "delquota /solr | 1",
                "set /solr gr\uFFFD\uFFFDn | 1",
                "deleteall /regent | 0",
                "setAcl -R /regent world:anyone:cdrwa | 0",
                "create /new | 0",
                "get /solr true | 0",
                "sync / | 0"
            })
    void theShellExitsWithZeroOnlyIfItsCommandHasSucceeded(String command, int exitCode) throws Exception {
        createAs("kafka", "/feature");
        create("/feature/child", new byte[0]);

        run("other", "shell " + command).exitsWith(exitCode);
    }

    @Test
    void aValueThatNamesAFileIsStoredAsTypedWhileFilesOfOptionsStillCount() throws Exception {
        String value = "@" + Files.writeString(directory.resolve("value"), "two words");
        String options = "@" + Files.writeString(directory.resolve("options"), "--zookeeper " + connect);

        CommandCluster.runAsTyped("znodes shell " + options + " set /solr " + value)
                .exitsWith(0);
        CommandCluster.runAsTyped("znodes shell set /consumers @@twice " + options)
                .exitsWith(0);

        assertThat(zooKeeper.getData().forPath("/solr")).isEqualTo(Utils.utf8(value));
        assertThat(zooKeeper.getData().forPath("/consumers")).isEqualTo(Utils.utf8("@@twice"));
    }

    /** The shell prints to the streams of its process, whose output counts as a terminal here. */
    private Result shell(String input, String... words) throws Exception {
        List<String> command = new ArrayList<>(ChildJvm.command(
                List.of("-Dregent.test.log.level=OFF", "-Dregent.stdout.terminal=true"),
                Main.class,
                call("kafka", "shell").split(" ")));
        command.addAll(List.of(words));
        Path out = directory.resolve("out");
        Path err = directory.resolve("err");
        Process process = new ProcessBuilder(command)
                .redirectInput(Files.writeString(directory.resolve("in"), input).toFile())
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .start();
        try {
            return new Result(process.waitFor(), Files.readString(out), Files.readString(err));
        } finally {
            process.destroyForcibly();
        }
    }

    private Result run(String user, String words) throws IOException {
        return CommandCluster.runAsTyped(call(user, words));
    }

    private String call(String user, String words) throws IOException {
        Path file = Files.writeString(directory.resolve(user), ZkSecurity.JAAS_CONFIG + "=" + login(user));
        return "znodes " + words + " --zookeeper " + connect + " --command-config " + file;
    }

    private static String login(String user) {
        return MODULE + "username=\"" + user + "\" password=\"secret\";";
    }

    private void create(String path, byte[] data) throws Exception {
        zooKeeper.create().creatingParentsIfNeeded().forPath(path, data);
    }

    private void createAs(String user, String path) throws Exception {
        zooKeeper
                .create()
                .withACL(Arrays.asList(new ACL(Perms.ALL, new Id("sasl", user)), Ids.READ_ACL_UNSAFE.getFirst()))
                .forPath(path);
    }

    private Map<String, String> acls() throws Exception {
        Map<String, String> acls = new TreeMap<>();
        for (String path : ZKUtil.listSubTreeBFS(zooKeeper.getZookeeperClient().getZooKeeper(), "/")) {
            acls.put(
                    path,
                    zooKeeper.getACL().forPath(path).stream()
                            .map(acl -> acl.getId().getScheme() + ":"
                                    + acl.getId().getId() + ":" + ZKUtil.getPermString(acl.getPerms()))
                            .collect(Collectors.joining(",")));
        }
        return acls;
    }
}
