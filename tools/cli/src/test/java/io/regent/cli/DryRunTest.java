package io.regent.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.base.Splitter;
import com.google.common.collect.Maps;
import io.regent.admin.connect.ClientSettings;
import io.regent.admin.operations.OperatedCluster;
import io.regent.cli.common.Effect;
import io.regent.cli.common.Names;
import io.regent.cli.migrate.StoppedCluster;
import io.regent.cli.operations.CommandCluster;
import io.regent.cli.operations.CommandCluster.Result;
import io.regent.cli.records.Clients;
import io.regent.local.cluster.ClusterFiles;
import io.regent.local.cluster.ClusterLock;
import io.regent.local.cluster.ClusterState;
import io.regent.local.cluster.NodeName;
import io.regent.local.process.NodeProcess;
import io.regent.metadata.PlanHead;
import io.regent.metadata.znode.PlanZnodes;
import io.regent.testing.TestPorts;
import io.regent.zk.client.Curators;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Every command takes {@code --dry-run} and {@code --execute}, unless it is listed here with the reason why not. */
class DryRunTest {
    /** They change no cluster. Some write the file that is their result. */
    private static final Set<String> READING = Set.of(
            "check",
            "cluster status",
            "cluster logs",
            "topic list",
            "topic describe",
            "group list",
            "group describe",
            "group save",
            "user list",
            "acl list",
            "acl explain",
            "quota list",
            "config describe",
            "transaction list",
            "transaction describe",
            "health",
            "brokers",
            "clients",
            "feature list",
            "disks list",
            "replicas plan",
            "replicas status",
            "incidents describe",
            "maintenance check",
            "maintenance status",
            "incidents silences",
            "backup create",
            "backup check",
            "backup logs",
            "dump",
            "migrate check",
            "migrate verify",
            "completion",
            "help");

    /**
     * Servers, the cache of classes, the translator of Kafka's options, ZooKeeper's shell, and the consumer, which
     * changes a group by being its member.
     */
    private static final Set<String> WITHOUT_PREVIEW =
            Set.of("zookeeper", "broker", "prepare", "container", "znodes shell", "consume");

    /** They need a special cluster, such as one with TLS or several disks, so their own tests try their dry runs. */
    private static final Set<String> WITH_OWN_CLUSTER = Set.of(
            "config renew-certificate",
            "transaction abort",
            "znodes secure",
            "znodes unsecure",
            "disks move",
            "disks balance",
            "disks cancel");

    /** A call of each other command that would change something. A tilde stands for a directory. */
    private static final List<String> CHANGES = """
            cluster up --dir ~/fresh --secure --brokers 1 PORTS
            cluster kill zookeeper --dir ~/local
            cluster start 1 --dir ~/local
            cluster restart --dir ~/local
            cluster down --purge --dir ~/local
            topic create fresh LIVE
            topic alter orders -p 2 -c retention.ms=1h LIVE
            topic trim orders --before end LIVE
            topic delete orders LIVE
            produce orders LIVE
            group reset billing --to end LIVE
            group restore ~/offsets LIVE
            group delete billing LIVE
            user add bob --password-file ~/password LIVE
            user add bob --password-file ~/password --zookeeper ZOOKEEPER/fresh
            user delete alice LIVE
            acl add --user bob --producer --topic orders LIVE
            acl delete --user alice LIVE
            quota set --user bob --producer-byte-rate 1MB LIVE
            quota delete --user alice LIVE
            config set --all-brokers log.retention.ms=1h LIVE
            config delete --group billing consumer.session.timeout.ms LIVE
            feature enable streams.version LIVE
            feature disable group.version LIVE
            replicas apply ~/plan LIVE
            replicas pause --zookeeper ZOOKEEPER/planned
            replicas resume --rate 1MB --zookeeper ZOOKEEPER/planned
            replicas cancel --zookeeper ZOOKEEPER/planned
            replicas release 9 LIVE
            replicas elect LIVE
            controller move LIVE
            maintenance enter 1 --force LIVE
            maintenance leave 2 LIVE
            abandon 9 LIVE
            backup begin ~/backup --zookeeper ZOOKEEPER/fresh
            backup restore ~/backup --without-broker 1,2 --zookeeper ZOOKEEPER/restoring
            backup cancel --zookeeper ZOOKEEPER/restoring
            backup finish ~/backup --accept orders --zookeeper ZOOKEEPER
            migrate export ~/exported/old --output ~/export --controllers 1@127.0.0.1:9093
            migrate apply ~/exported/old --export ~/exported/export --output ~/new
            migrate undo ~/applied/old
            """.lines().toList();

    /** The znodes in which nodes report by themselves. */
    private static final Pattern REPORTS = Pattern.compile("/zookeeper|/regent/(?!plan$|moves|marks).*");

    @TempDir
    private Path directory;

    @AutoClose
    private CommandCluster cluster;

    @AutoClose
    private CuratorFramework zooKeeper;

    /** Stands for the processes of a local cluster. */
    private Process node;

    @AfterEach
    void stopNode() {
        if (node != null) {
            node.destroy();
        }
    }

    private static Stream<String> commandsBelow(CommandLine command) {
        return command.getSubcommands().isEmpty()
                ? Stream.of(command.getCommandSpec().qualifiedName().replaceFirst("regent ", ""))
                : command.getSubcommands().values().stream().distinct().flatMap(DryRunTest::commandsBelow);
    }

    @Test
    void eachCommandIsKnownToChangeNothingOrHasItsDryRunTriedHere() {
        assertThat(commandsBelow(Main.commandLine()))
                .containsAll(READING)
                .filteredOn(name -> !READING.contains(name) && !WITHOUT_PREVIEW.contains(name))
                .filteredOn(name -> !WITH_OWN_CLUSTER.contains(name))
                .filteredOn(name -> CHANGES.stream().noneMatch(call -> call.startsWith(name + " ")))
                .as("commands that belong in READING or CHANGES")
                .isEmpty();
    }

    @Test
    void theHelpPromisesToChangeNothingForExactlyTheReadingCommands() {
        assertThat(Names.tree(Main.commandLine().getCommandSpec()))
                .filteredOn(command -> command.subcommands().isEmpty() && Effect.of(command) == Effect.READS)
                .map(command -> command.qualifiedName().replaceFirst("regent ", ""))
                .containsExactlyInAnyOrderElementsOf(READING);
    }

    @Test
    @Tag("thorough")
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void aDryRunChangesNoZnodeRecordOffsetFileOrProcessAndIsRefusedWithExecute(@TempDir Path data) throws Exception {
        startCluster(data);
        storeIdleClusters();
        beginRestore();
        writeFiles();
        Map<String, String> before = state();

        for (String call : CHANGES) {
            assertThat(run(call + " --dry-run").exitsWith(0).out()).as(call).contains("Nothing was changed");
            assertThat(run(call + " --dry-run --execute").exitsWith(1).err())
                    .as(call)
                    .contains("either --dry-run or --execute");
            assertThat(Maps.difference(before, state())).as(call).hasToString("equal");
        }
        assertThat(run("topic delete orders LIVE --dry-run").out()).contains("with 2 records in 1 partition");
        assertThat(run("group delete billing LIVE --dry-run").out()).contains("with 1 committed offset");
        assertThat(run("cluster down --purge --dir ~/local --dry-run").out())
                .contains("of records in the replicas of 1 partition");
    }

    private Result run(String call) {
        InputStream original = System.in;
        System.setIn(new ByteArrayInputStream(Utils.utf8("a\nb\n")));
        try {
            String words = call.replace("LIVE", "-b " + Clients.of(cluster).bootstrap())
                    .replace("ZOOKEEPER", cluster.connect())
                    .replace("~", directory.toString());
            return CommandCluster.runAsTyped(
                    words.contains("PORTS")
                            ? words.replace(
                                    "PORTS", "--port " + TestPorts.next() + " --zookeeper-port " + TestPorts.next())
                            : words);
        } finally {
            System.setIn(original);
        }
    }

    private void startCluster(Path data) throws Exception {
        Map<String, String> settings = Map.of(
                "offsets.topic.num.partitions",
                "1",
                "authorizer.class.name",
                "kafka.security.authorizer.AclAuthorizer",
                "super.users",
                "User:ANONYMOUS");
        cluster = new CommandCluster(data, 2, "", Map.of(1, settings, 2, settings));
        zooKeeper = Curators.connect(cluster.connect(), 60_000, 60_000, ClientSettings.NONE.zooKeeper());
        cluster.createTopic(Topic.GROUP_METADATA_TOPIC_NAME, Map.of(), List.of(List.of(1)));
        cluster.createTopic("orders", Map.of(), List.of(List.of(1)));
        cluster.createTopic("displaced", Map.of(), List.of(List.of(2, 1)));
        Files.writeString(directory.resolve("password"), "secret");
        for (String call : List.of(
                "feature enable group.version",
                "user add alice --password-file ~/password",
                "acl add --user alice --producer --topic orders",
                "quota set --user alice --producer-byte-rate 1MB",
                "config set --group billing consumer.session.timeout.ms=50s",
                "produce orders",
                "group reset billing -t orders --to 1",
                "maintenance enter 2 --force")) {
            await().atMost(CommandCluster.TIMEOUT)
                    .untilAsserted(() -> run(call + " LIVE --execute").exitsWith(0));
        }
        OperatedCluster operated = cluster.operated();
        assertThat(operated.setMarks(operated.read(), operated.read().marks().withDrained(new TreeSet<>(Set.of(9)))))
                .isTrue();
        for (String broker : Splitter.on(',').split(Clients.of(cluster).bootstrap())) {
            await().atMost(CommandCluster.TIMEOUT)
                    .until(() -> run("replicas elect -b " + broker).out().contains("planned"));
            await().atMost(CommandCluster.TIMEOUT)
                    .until(() -> run("acl list -b " + broker).out().contains("alice"));
        }
    }

    /** Without a controller, nothing but a command changes these. */
    private void storeIdleClusters() throws Exception {
        for (String name : List.of("exported", "applied")) {
            new StoppedCluster(zooKeeper, cluster.connect(), directory.resolve(name))
                    .run("export ~/old --output ~/export --controllers 1@127.0.0.1:9093 --execute")
                    .exitsWith(0);
        }
        run("migrate apply ~/applied/old --export ~/applied/export --output ~/applied/new --execute")
                .exitsWith(0);
        var head = new PlanHead(
                "p", PlanHead.Origin.OPERATOR, 0, 1, new TreeSet<>(), PlanHead.Command.RUN, OptionalLong.empty(), 1);
        zooKeeper.create().creatingParentsIfNeeded().forPath("/planned/cluster/id");
        zooKeeper.create().creatingParentsIfNeeded().forPath("/planned" + PlanZnodes.HEAD, PlanZnodes.encode(head));
    }

    /** Also puts a topic of the running cluster on hold, as a restore does. */
    private void beginRestore() {
        run("backup create --output ~/backup --zookeeper ZOOKEEPER").exitsWith(0);
        run("backup begin ~/backup --zookeeper ZOOKEEPER/restoring --execute").exitsWith(0);
        run("topic alter orders -c max.compaction.lag.ms=999999999999999 LIVE --execute")
                .exitsWith(0);
    }

    private void writeFiles() throws IOException {
        Files.writeString(directory.resolve("offsets"), "billing,orders,0,0");
        Files.writeString(directory.resolve("plan"), """
                {"version":1,"partitions":[{"topic":"displaced","partition":0,"replicas":[1,2]}]}""");
        node = new ProcessBuilder("cat").start();
        NodeProcess process = NodeProcess.of(node.toHandle());
        ClusterState state =
                ClusterState.planned(TestPorts.next(), TestPorts.next(), 1).with(NodeName.ZOOKEEPER, process);
        ClusterFiles files = new ClusterFiles(directory.resolve("local"));
        files.writeProperties(state, Map.of());
        state.store(files.state());
        ClusterLock.take(files).close();
        Files.writeString(
                Files.createDirectory(files.directory().resolve("orders-0")).resolve("0".repeat(20) + ".log"),
                "records");
    }

    private Map<String, String> state() throws Exception {
        Map<String, String> state = new TreeMap<>();
        addZnodes("", state);
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.toList()) {
                state.put(
                        file.toString(),
                        Files.isDirectory(file) ? "" : Files.readString(file, StandardCharsets.ISO_8859_1));
            }
        }
        var orders = new TopicPartition("orders", 0);
        for (var end : Map.of("start", OffsetSpec.earliest(), "end", OffsetSpec.latest())
                .entrySet()) {
            state.put(
                    end.getKey(),
                    cluster.admin()
                            .listOffsets(Map.of(orders, end.getValue()))
                            .all()
                            .get()
                            .toString());
        }
        state.put(
                "commits",
                cluster.admin().listConsumerGroupOffsets("billing").all().get().toString());
        state.put("process", Boolean.toString(node.isAlive()));
        return state;
    }

    private void addZnodes(String parent, Map<String, String> state) throws Exception {
        for (String child : zooKeeper.getChildren().forPath(parent.isEmpty() ? "/" : parent)) {
            String path = parent + "/" + child;
            if (!REPORTS.matcher(path).matches()) {
                state.put(
                        path,
                        "written at " + zooKeeper.checkExists().forPath(path).getMzxid());
                addZnodes(path, state);
            }
        }
    }
}
