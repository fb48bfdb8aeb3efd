package io.regent.cli.client;

import static io.regent.cli.common.ClusterVariables.BOOTSTRAP;
import static io.regent.cli.common.ClusterVariables.COMMAND_CONFIG;
import static io.regent.cli.common.ClusterVariables.ZOOKEEPER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.SoftAssertions.assertSoftly;
import static org.awaitility.Awaitility.await;

import io.regent.admin.connect.ZooKeeperView;
import io.regent.cli.Main;
import io.regent.cli.common.ClusterVariables;
import io.regent.cli.common.CommandHelp;
import io.regent.cli.common.Effect;
import io.regent.cli.migrate.StoppedCluster;
import io.regent.cli.operations.CommandCluster;
import io.regent.cli.operations.CommandCluster.Result;
import io.regent.cli.records.Clients;
import io.regent.local.cluster.ClusterFiles;
import io.regent.local.cluster.ClusterState;
import io.regent.local.cluster.NodeName;
import io.regent.local.process.NodeProcess;
import io.regent.testing.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Commands among two clusters, of which one is the default local cluster. Each has a topic of its own name. */
@Tag("thorough")
class ClusterChoiceTest {
    private static final String HOME = "regent.home";
    private static final String PLURAL = "REGENT_BOOTSTRAP_SERVERS";

    /** The arguments of the commands whose first example needs files or input. A tilde stands for a directory. */
    private static final Map<String, String> ARGUMENTS = Map.ofEntries(
            Map.entry("produce", "orders"),
            Map.entry("user add", "alice --password-file ~/password"),
            Map.entry("group save", "billing --output ~/saved"),
            Map.entry("group restore", "~/offsets"),
            Map.entry("replicas plan", ""),
            Map.entry("replicas apply", "~/plan"),
            Map.entry("incidents describe", "17"),
            Map.entry("znodes secure", ""),
            Map.entry("znodes unsecure", ""),
            Map.entry("backup create", "--output ~/unwritten"),
            Map.entry("backup check", "~/backup"),
            Map.entry("backup begin", "~/backup"),
            Map.entry("backup restore", "~/backup --without-broker 1"),
            Map.entry("backup finish", "~/backup"),
            Map.entry("backup cancel", ""),
            Map.entry("migrate verify", "--export ~/stopped/export"));

    /** They run while all brokers are stopped, so the address of a broker is of no use to them. */
    private static final Set<String> NEEDING_ZOOKEEPER = Set.of("backup begin", "backup restore", "backup cancel");

    @TempDir
    private static Path directory;

    @AutoClose
    private static CommandCluster prod;

    @AutoClose
    private static CommandCluster local;

    private static String formerHome;

    @BeforeAll
    static void start() throws Exception {
        prod = new CommandCluster(directory.resolve("prod"), 1, "/kafka");
        local = new CommandCluster(directory.resolve("local"), 1);
        prod.createTopic("prod", Map.of(), List.of(List.of(1)));
        local.createTopic("local", Map.of(), List.of(List.of(1)));
        // With this file the directory counts as a clone, whose data holds the default local cluster.
        Files.createFile(directory.resolve("pom.xml"));
        formerHome = System.setProperty(HOME, directory.toString());

        Files.writeString(directory.resolve("password"), "secret");
        Files.writeString(directory.resolve("offsets"), "billing,orders,0,1\n");
        Files.writeString(directory.resolve("plan"), """
                {"version":1,"partitions":[{"topic":"orders","partition":0,"replicas":[1]}]}""");
        prod.run("backup create --output " + directory.resolve("backup")).exitsWith(0);
        try (ZooKeeperView view = ZooKeeperView.connect(local.connect(), (int) CommandCluster.TIMEOUT.toMillis())) {
            new StoppedCluster(view.curator(), local.connect(), directory.resolve("stopped"))
                    .run("export ~/old --output ~/export --controllers 1@127.0.0.1:9093 --execute")
                    .exitsWith(0);
        }
    }

    @AfterAll
    static void restoreHome() {
        if (formerHome == null) {
            System.clearProperty(HOME);
        } else {
            System.setProperty(HOME, formerHome);
        }
    }

    @BeforeEach
    void storeRunningLocalCluster() {
        storeLocalCluster(brokers(local), NodeName.ZOOKEEPER, NodeName.broker(1));
    }

    private static Path localState() {
        return new ClusterFiles(directory.resolve("data/cluster")).state();
    }

    private static void storeLocalCluster(String broker, NodeName... running) {
        var state = new ClusterState(
                Utils.getPort(local.connect()), new TreeMap<>(Map.of(1, Utils.getPort(broker))), Map.of());
        for (NodeName node : running) {
            state = state.with(node, NodeProcess.of(ProcessHandle.current()));
        }
        state.store(localState());
    }

    private static String brokers(CommandCluster cluster) {
        return Clients.of(cluster).bootstrap();
    }

    private static Map<String, String> variables(CommandCluster ofBrokers, CommandCluster ofZooKeeper) {
        return Map.of(BOOTSTRAP, brokers(ofBrokers), ZOOKEEPER, ofZooKeeper.connect());
    }

    private static String closedAddress() {
        return "127.0.0.1:" + TestPorts.next();
    }

    private static String file(String content) throws IOException {
        return Files.writeString(Files.createTempFile(directory, "client", ""), content)
                .toString();
    }

    private static String config(String content) throws IOException {
        return " --command-config " + file(content);
    }

    private static Result run(Map<String, String> environment, String words) {
        return CommandCluster.runWith(ClusterVariables.in(environment), words.replace("~", directory.toString()));
    }

    private static Stream<CommandSpec> withDescendants(CommandLine command) {
        return Stream.concat(
                Stream.of(command.getCommandSpec()),
                command.getSubcommands().values().stream().distinct().flatMap(ClusterChoiceTest::withDescendants));
    }

    private static List<CommandSpec> connectingCommands() {
        return withDescendants(Main.commandLine())
                .filter(command -> command.findOption("--zookeeper") != null)
                .toList();
    }

    private static String nameOf(CommandSpec command) {
        return command.qualifiedName().replaceFirst("regent ", "");
    }

    private static String callOf(CommandSpec command) {
        String name = nameOf(command);
        return ARGUMENTS.containsKey(name)
                ? (name + " " + ARGUMENTS.get(name)).strip()
                : command.userObject()
                        .getClass()
                        .getAnnotation(CommandHelp.class)
                        .examples()[0]
                        .replaceFirst("regent ", "");
    }

    /** The chosen cluster cannot be reached and all others can, so the failure shows where the command has gone. */
    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void everyCommandThatConnectsGoesToTheChosenClusterAndNoOther() throws IOException {
        String closed = closedAddress();
        String invalid = "127.0.0.1:none";
        String named = config("bootstrap.servers=" + closed);
        String other = config("bootstrap.servers=" + brokers(prod));
        Map<String, String> ofProd = variables(prod, prod);
        Map<String, String> byFile = Map.of(COMMAND_CONFIG, file("bootstrap.servers=" + closed));

        assertThat(connectingCommands()).hasSizeGreaterThan(60);
        assertSoftly(softly -> connectingCommands().forEach(command -> {
            String call = callOf(command);
            boolean needsZooKeeper = NEEDING_ZOOKEEPER.contains(nameOf(command));
            String byBrokers = needsZooKeeper ? "give --zookeeper" : "cannot reach a broker at " + closed;
            List.of(
                            Map.entry(run(ofProd, call + " -b " + closed + other), byBrokers),
                            Map.entry(run(ofProd, call + named), byBrokers),
                            Map.entry(run(Map.of(BOOTSTRAP, closed), call), byBrokers),
                            Map.entry(run(byFile, call), byBrokers),
                            Map.entry(run(ofProd, call + " --zookeeper " + invalid + other), invalid),
                            Map.entry(run(Map.of(ZOOKEEPER, invalid), call), invalid),
                            Map.entry(
                                    run(ofProd, call + " --dir ~/none" + other),
                                    needsZooKeeper ? "give --zookeeper" : "there is no cluster in"))
                    .forEach(expected -> {
                        Result result = expected.getKey();
                        softly.assertThat(result.exitCode()).as(call).isEqualTo(1);
                        softly.assertThat(result.out() + result.err()).as(call).contains(expected.getValue());
                    });
        }));
    }

    @Test
    void everyCommandThatConnectsWarnsOfANearMissAndRefusesIfItChangesSomething() throws IOException {
        String misspelt = config("bootstrap.server=" + brokers(prod));
        Map<String, String> environment = Map.of(PLURAL, brokers(prod));
        Files.delete(localState());

        assertSoftly(softly -> connectingCommands().forEach(command -> {
            String call = callOf(command);
            String err = run(environment, call + misspelt).err();
            softly.assertThat(err).as(call).contains("rename it to bootstrap.servers", "rename it to " + BOOTSTRAP);
            softly.assertThat(err.contains("Nothing was changed"))
                    .as(call)
                    .isEqualTo(!Set.of(Effect.READS, Effect.COMMITS).contains(Effect.of(command)));
        }));
    }

    @Test
    void aNearMissStopsNoReadingAndNoChangeOfAClusterThatIsNamedProperly() throws IOException {
        Map<String, String> plural = Map.of(PLURAL, brokers(prod));
        String misspelt = config("bootstrap.server=" + brokers(prod));

        assertThat(run(plural, "topic list" + misspelt).exitsWith(0).out()).contains("local");
        run(plural, "topic delete local").exitsWith(1);
        run(variables(prod, prod), "topic delete prod" + misspelt).exitsWith(1);
        assertThat(run(plural, "topic delete prod --dry-run -b " + brokers(prod) + misspelt)
                        .exitsWith(0)
                        .err())
                .isEmpty();
        assertThat(run(Map.of(PLURAL, brokers(local), BOOTSTRAP, brokers(prod)), "topic delete prod --dry-run")
                        .exitsWith(0)
                        .err())
                .doesNotContain(PLURAL);
    }

    @ParameterizedTest
    @ValueSource(strings = {"\ufeff", "\ufeff# A comment\r\n", "client.id=joined\n\ufeff"})
    void aByteOrderMarkDoesNotSendADeletionToTheClusterOfTheVariables(String start) throws Exception {
        String topic = "marked-" + start.length();
        prod.createTopic(topic, Map.of(), List.of(List.of(1)));
        local.createTopic(topic, Map.of(), List.of(List.of(1)));

        Result deleted = run(
                variables(prod, prod), "topic delete " + topic + config(start + "bootstrap.servers=" + brokers(local)));

        assertThat(deleted.exitsWith(0).err()).isEmpty();
        await().atMost(CommandCluster.TIMEOUT)
                .untilAsserted(() ->
                        assertThat(local.admin().listTopics().names().get()).doesNotContain(topic));
        assertThat(prod.operated().image().topicNames()).contains(topic);
    }

    @Test
    void theServersOfAFileNameTheClusterInZooKeeperWhileALocalClusterRuns() throws IOException {
        String ofProd = config("bootstrap.servers=" + brokers(prod));
        try {
            run(Map.of(), "maintenance enter 1 --force" + ofProd).exitsWith(0);

            assertThat(local.operated().read().marks().isInMaintenance(1)).isFalse();
            assertThat(prod.operated().read().marks().isInMaintenance(1)).isTrue();
        } finally {
            run(Map.of(), "maintenance leave 1" + ofProd).exitsWith(0);
        }
        assertThat(run(Map.of(), "backup create --json --output ~/of-prod" + ofProd)
                        .exitsWith(0)
                        .json()
                        .get("clusterId"))
                .isEqualTo(prod.run("backup create --json --output " + directory.resolve("expected"))
                        .json()
                        .get("clusterId"));
    }

    @Test
    void theServersOfTheLocalClusterLeadToItsZooKeeperWhileItsBrokersAreStopped() throws IOException {
        String stopped = closedAddress();
        storeLocalCluster(stopped, NodeName.ZOOKEEPER);
        String servers = "bootstrap.servers=" + stopped.replace("127.0.0.1", "localhost");

        run(variables(prod, prod), "znodes shell stat /brokers/topics/local" + config(servers))
                .exitsWith(0);
        run(Map.of(COMMAND_CONFIG, file(servers)), "znodes shell stat /brokers/topics/local")
                .exitsWith(0);
    }

    @Test
    void aFileMayListMoreServersThanTheLocalClusterHasButNoneOfAnotherCluster() throws IOException {
        String stopped = closedAddress();
        storeLocalCluster(stopped, NodeName.ZOOKEEPER);
        String call = "znodes shell stat /brokers/topics/";
        String servers = "bootstrap.servers=" + stopped + ",";

        run(Map.of(), call + "local" + config(servers + closedAddress())).exitsWith(0);
        run(Map.of(), call + "prod" + config(servers + brokers(prod))).exitsWith(0);
        run(Map.of(), call + "local" + config(servers + "127.0.0.2:" + TestPorts.next()))
                .exitsWith(1);
    }

    @Test
    void aClusterThatHasTakenThePortOfAStoppedLocalBrokerIsNotTheLocalOne() throws IOException {
        storeLocalCluster(brokers(prod), NodeName.ZOOKEEPER);

        run(Map.of(), "znodes shell stat /brokers/topics/prod" + config("bootstrap.servers=" + brokers(prod)))
                .exitsWith(0);
    }

    @Test
    void blankServersLeadNoCommandToTheLocalCluster() throws IOException {
        String blank = config("bootstrap.servers=");

        assertSoftly(softly -> connectingCommands().forEach(command -> {
            String call = callOf(command);
            Result result = run(Map.of(ZOOKEEPER, prod.connect()), call + blank);
            softly.assertThat(result.exitCode()).as(call).isEqualTo(1);
            softly.assertThat(result.out() + result.err())
                    .as(call)
                    .contains(
                            NEEDING_ZOOKEEPER.contains(nameOf(command))
                                    ? "give --zookeeper"
                                    : "bootstrap.servers in --command-config must be HOST:PORT");
        }));
    }

    @Test
    void blankServersStopNoCommandWhoseOptionNamesTheCluster() throws IOException {
        String blank = config("bootstrap.servers=");

        run(Map.of(), "znodes shell stat /brokers/topics/local --dir ~/data/cluster" + blank)
                .exitsWith(0);
        assertThat(run(Map.of(), "topic list --dir ~/data/cluster" + blank)
                        .exitsWith(0)
                        .out())
                .contains("local");
        run(Map.of(), "znodes shell stat /brokers/topics/prod --zookeeper " + prod.connect() + blank)
                .exitsWith(0);
    }

    @Test
    void theZooKeeperOfAFileStopsAChangeUnlessAnOptionOrTheVariableNamesItToo() throws IOException {
        String ofProd = config("zookeeper.connect=" + prod.connect());
        String nearMiss = "zookeeper.connect in --command-config names no cluster";

        assertThat(run(Map.of(), "topic list" + ofProd).exitsWith(0).err()).contains(nearMiss);
        assertThat(run(Map.of(), "topic delete local --dry-run" + ofProd)
                        .exitsWith(1)
                        .err())
                .contains(nearMiss, "Nothing was changed");
        run(Map.of(ZOOKEEPER, prod.connect()), "topic delete prod --dry-run" + ofProd)
                .exitsWith(0);
        run(Map.of(), "topic delete prod --dry-run --zookeeper " + prod.connect() + ofProd)
                .exitsWith(0);
    }

    @Test
    void blankServersInTheFileOfTheVariableDoNotLeadToTheLocalCluster() throws IOException {
        Result result = run(Map.of(COMMAND_CONFIG, file("bootstrap.servers=")), "znodes shell create /unmeant x");

        assertThat(result.exitsWith(1).err()).contains("bootstrap.servers in " + COMMAND_CONFIG + " must be HOST:PORT");
    }

    @Test
    void aStoppedOrBrokenLocalClusterDoesNotClaimTheServersOfAFile() throws IOException {
        String call = "znodes shell stat /brokers/topics/prod" + config("bootstrap.servers=" + brokers(prod));

        storeLocalCluster(brokers(prod));
        run(Map.of(), call).exitsWith(0);
        Files.writeString(localState(), "zookeeper.port=none");
        run(Map.of(), call).exitsWith(0);
    }

    private static Stream<String> comparingReaders() {
        return Stream.of("maintenance check 1", "replicas plan", "backup create --output ~/NEW");
    }

    @ParameterizedTest
    @MethodSource("comparingReaders")
    void aResultThatIsActedOnFailsOnlyIfTheVariablesAreProvenToNameTwoClusters(String call) {
        Result refused = run(variables(local, prod), call.replace("NEW", "refused"));
        assertThat(refused.exitsWith(1).err()).contains("are not one cluster", BOOTSTRAP, ZOOKEEPER);
        assertThat(refused.out()).isEmpty();
        assertThat(directory.resolve("refused")).doesNotExist();

        Result alone = run(Map.of(ZOOKEEPER, prod.connect()), call.replace("NEW", "alone"));
        Result same = run(variables(prod, prod), call.replace("NEW", "same"));
        Result unknown =
                run(Map.of(BOOTSTRAP, closedAddress(), ZOOKEEPER, prod.connect()), call.replace("NEW", "down"));
        assertThat(same.exitsWith(alone.exitCode()).err()).doesNotContain("one cluster");
        assertThat(unknown.exitsWith(alone.exitCode()).err()).contains("cannot check");
        assertThat(unknown.out()).isNotEmpty();
    }

    @Test
    void brokersAndHealthShowNoMarksOfAnotherCluster() throws Exception {
        try (var degraded = new CommandCluster(directory.resolve("degraded"), 2)) {
            degraded.createTopic("orders", Map.of(), List.of(List.of(2, 1)));
            degraded.run("maintenance enter 1 --force").exitsWith(0);
            degraded.stop(1);
            degraded.awaitKnownBrokers();
            prod.run("maintenance enter 1 --force").exitsWith(0);

            for (String call : List.of("brokers --timeout 60s", "health --timeout 60s")) {
                Result same = run(variables(degraded, degraded), call);
                assertThat(same.out()).containsPattern("(,|in) maintenance");
                assertThat(same.err()).isEmpty();

                Result mixed = run(variables(degraded, prod), call).exitsWith(same.exitCode());
                assertThat(mixed.out()).doesNotContainPattern("(,|in) maintenance");
                assertThat(mixed.err()).contains("are not one cluster").hasLineCount(1);
            }
        } finally {
            prod.run("maintenance leave 1").exitsWith(0);
        }
    }

    @Test
    void theComparisonEndsAtARefusedConnectionOnlyIfEveryServerOfZooKeeperRefuses() {
        String closed = closedAddress();

        assertThat(run(Map.of(BOOTSTRAP, brokers(prod), ZOOKEEPER, closed + "/kafka"), "topic delete prod --dry-run")
                        .exitsWith(0)
                        .err())
                .contains("cannot check", "refuses the connection");
        assertThat(run(
                                Map.of(BOOTSTRAP, brokers(prod), ZOOKEEPER, closed + "," + local.connect()),
                                "topic delete prod --dry-run")
                        .exitsWith(1)
                        .err())
                .contains("are not one cluster");
    }
}
