package io.regent.cli.client;

import static io.regent.cli.client.PromisedJson.check;
import static org.awaitility.Awaitility.await;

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
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A script that was written for a released commit gets the same exit codes, and finds every field of {@code --json} and
 * of a plan file.
 */
@Tag("thorough")
class PromisedJsonTest {
    /** The default of {@code offsets.topic.num.partitions}. */
    private static final int OFFSETS_PARTITIONS = 50;

    @TempDir
    private Path directory;

    @AutoClose
    private CommandCluster cluster;

    private Clients clients;

    @Test
    @Timeout(600)
    void everyCommandHasItsExitCodeAndItsFields() throws Exception {
        Map<String, String> acls = Map.of(
                "authorizer.class.name", "kafka.security.authorizer.AclAuthorizer", "super.users", "User:ANONYMOUS");
        cluster = new CommandCluster(directory, 3, "", Map.of(1, acls, 2, acls, 3, acls));
        clients = Clients.of(cluster);
        cluster.createTopic(
                Topic.GROUP_METADATA_TOPIC_NAME, Map.of(), Collections.nCopies(OFFSETS_PARTITIONS, List.of(1)));
        cluster.createTopic("orders", Map.of("retention.ms", "-1"), List.of(List.of(1, 2)));
        cluster.createTopic("large", Map.of(), List.of(List.of(1, 2)));
        cluster.createTopic("deleted", Map.of(), List.of(List.of(1, 2)));
        cluster.createTopic("single", Map.of(), List.of(List.of(3)));

        topicsAndRecords();
        groups();
        routineWork();
        usersAndFeatures();
        nodes();
        planning();
        steering();

        aclsQuotasAndSettings();
        stoppedBroker();
        incidents();
        backups();
    }

    private void topicsAndRecords() throws IOException {
        check("topic create", clients.run("topic create wide --replication-factor 3 --json"));
        check("topic create, refused", clients.run("topic create wide --json"));
        check("produce", clients.produce("value\n", "orders -k key -H name=value --json"));
        eventually("consume", () -> clients.consume("orders -n 1 --json"));
        eventually("topic list", () -> clients.run("topic list --json"));
        eventually("topic list --sizes", () -> clients.run("topic list --sizes --json"));
        eventually("topic describe", () -> clients.run("topic describe orders --json"));
    }

    private void groups() throws IOException {
        Map<String, Object> settings = new HashMap<>(cluster.clientSettings());
        settings.putAll(Map.of("group.id", "billing", "group.instance.id", "one", "auto.offset.reset", "earliest"));
        try (var member = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            member.subscribe(List.of("orders"));
            await().atMost(CommandCluster.TIMEOUT)
                    .until(() -> !member.poll(Duration.ofMillis(100)).isEmpty());
            member.commitSync();
            eventually("group list", () -> clients.run("group list --json"));
            eventually("group describe", () -> clients.run("group describe billing --json"));
            check("group save", clients.run("group save billing --json --output " + directory.resolve("offsets")));
        }
    }

    private void routineWork() {
        eventually("topic alter", () -> clients.run("topic alter orders -p 2 -c retention.ms=7d --json"));
        eventually("topic trim", () -> clients.run("topic trim orders --before end --json"));
        eventually("group reset", () -> clients.run("group reset idle --topic orders --to beginning --execute --json"));
        eventually("group reset, preview", () -> clients.run("group reset idle --to end --json"));
        eventually("group restore", () -> clients.run("group restore -g idle --json " + directory.resolve("offsets")));
        eventually("group delete", () -> clients.run("group delete idle --json"));
        eventually("replicas elect", () -> clients.run("replicas elect orders --json"));
        eventually("replicas elect --unclean", () -> clients.run("replicas elect --unclean orders:0 --json"));
    }

    private void usersAndFeatures() throws IOException {
        Path password = Files.writeString(directory.resolve("password"), "secret");
        check("user add", clients.run("user add alice --json --password-file " + password));
        eventually("user list", () -> clients.run("user list --json"));
        eventually("user delete", () -> {
            clients.run("user add bob --password-file " + password).exitsWith(0);
            return clients.run("user delete bob --json");
        });
        eventually("feature list", () -> clients.run("feature list --json"));
        eventually("feature enable", () -> clients.run("feature enable group.version --dry-run --json"));
        eventually("feature disable", () -> clients.run("feature disable group.version --json"));
    }

    private void nodes() throws IOException {
        eventually("health", () -> clients.run("health --json"));
        eventually("health --wait", () -> clients.run("health --wait --timeout 1m --json"));
        eventually("brokers", () -> clients.run("brokers --json"));
        eventually("clients", () -> clients.run("clients --topic orders --json"));
        String first = clients.bootstrap().split(",", 2)[0];
        eventually("health --broker-only", () -> new Clients(first).run("health --broker-only --json"));
        Path takenId = Files.write(
                directory.resolve("server.properties"),
                List.of(
                        "broker.id=1",
                        "zookeeper.connect=" + cluster.connect(),
                        "listeners=PLAINTEXT://127.0.0.1:" + TestPorts.next(),
                        "log.dirs=" + directory.resolve("new")));
        eventually("check", () -> CommandCluster.runAsTyped("check --json " + takenId));

        // The nodes run in this JVM, so it stands for their processes.
        NodeProcess self = NodeProcess.of(ProcessHandle.current());
        ClusterState state = ClusterState.planned(Utils.getPort(cluster.connect()), Utils.getPort(first), 1)
                .with(NodeName.ZOOKEEPER, self)
                .with(NodeName.broker(1), self);
        ClusterFiles files = new ClusterFiles(directory.resolve("local"));
        files.writeProperties(state, Map.of("regent.admin.listener", "127.0.0.1:" + TestPorts.next()));
        state.store(files.state());
        eventually(
                "cluster status", () -> CommandCluster.runAsTyped("cluster status --json --dir " + files.directory()));
    }

    private void planning() throws IOException {
        // A throttled follower gets about 1 MB in 11 seconds, so a move of this topic stays visible for minutes.
        clients.produce(("x".repeat(500_000) + "\n").repeat(24), "large").exitsWith(0);
        Path file = directory.resolve("drain.json");
        eventually("replicas plan", () -> cluster.run("replicas plan --drain 2 --json --output " + file));
        check("plan file", new Result(0, Files.readString(file), ""));
        check(
                "replicas plan --from",
                CommandCluster.runAsTyped("replicas plan --brokers 1:a,2:b,3:c --json --from " + file));
    }

    private void steering() throws IOException {
        Path file = Files.writeString(directory.resolve("plan.json"), """
    {"version":1,"drain":[2],"partitions":[
    {"topic":"large","partition":0,"replicas":[1,3],"from":[1,2]},
    {"topic":"deleted","partition":0,"replicas":[1,3],"log_dirs":["any","any"]},
    {"topic":"unknown","partition":0,"replicas":[1,3]}]}""");
        check("maintenance enter", cluster.run("maintenance enter 3 --force --json"));
        check("replicas apply", cluster.run("replicas apply --rate 1kB --json " + file));
        check("topic delete", clients.run("topic delete deleted --json"));
        eventually("maintenance status", () -> cluster.run("maintenance status --json"));
        eventually("maintenance check", () -> cluster.run("maintenance check 1 --json"));
        eventually("replicas status, waiting", () -> cluster.run("replicas status --json"));
        eventually("replicas pause", () -> cluster.run("replicas pause --json"));
        eventually("replicas resume", () -> cluster.run("replicas resume --json"));
        check("maintenance leave", cluster.run("maintenance leave 3 --json"));
        eventually("replicas status, copying", () -> cluster.run("replicas status --json"));
        check("replicas cancel", cluster.run("replicas cancel --json"));
        check("replicas apply --wait", cluster.run("replicas apply --rate none --wait --json " + file));
        check("replicas release", cluster.run("replicas release 2 --json"));
    }

    private void aclsQuotasAndSettings() throws IOException {
        // The deletions are previews, so that they can be repeated until the broker knows what they delete.
        String acl = " -u alice -o read -t orders --json";
        check("acl add", clients.run("acl add --execute" + acl));
        eventually("acl list", () -> clients.run("acl list --json"));
        eventually("acl explain", () -> clients.run("acl explain" + acl));
        eventually("acl delete", () -> clients.run("acl delete" + acl));
        check("quota set", clients.run("quota set -u alice --producer-byte-rate 1MB --execute --json"));
        eventually("quota list", () -> clients.run("quota list --json"));
        eventually("quota delete", () -> clients.run("quota delete -u alice --json"));
        check("config set", clients.run("config set --broker 1 log.roll.ms=1h --execute --json"));
        eventually("config describe", () -> clients.run("config describe --broker 1 log.roll.ms --json"));
        eventually("config delete", () -> clients.run("config delete --broker 1 log.roll.ms --json"));
    }

    private void incidents() throws IOException {
        eventually("incidents", () -> cluster.run("incidents --json"));
        int newest =
                cluster.run("incidents --json").json().at("/incidents/0/number").asInt();
        eventually("incidents describe", () -> cluster.run("incidents describe " + newest + " --json"));
        eventually("incidents silences", () -> cluster.run("incidents silences --json"));
    }

    /** Restores the logs of the stopped broker into a chroot. */
    private void backups() throws IOException {
        Path backup = directory.resolve("backup");
        Path listing = directory.resolve("listing");
        String target = cluster.connect() + "/restored";
        Path broker = Files.write(
                directory.resolve("restored.properties"),
                List.of("broker.id=3", "zookeeper.connect=" + target, "log.dirs=" + directory.resolve("logs-3")));
        String options = " --json --zookeeper " + target;
        String files = backup + " " + listing + options;
        check("backup create", cluster.run("backup create --json --output " + backup));
        // A change after the backup gives the list of changes an element.
        check("quota set", clients.run("quota set -u bob --producer-byte-rate 1MB --execute --json"));
        check("backup check", cluster.run("backup check --json " + backup));
        check("backup begin", CommandCluster.runAsTyped("backup begin --execute " + backup + options));
        check("backup cancel", CommandCluster.runAsTyped("backup cancel" + options));
        check("backup logs", CommandCluster.runAsTyped("backup logs " + broker + " --json --output " + listing));
        check("backup restore, refused", CommandCluster.runAsTyped("backup restore " + files));
        check(
                "backup restore",
                CommandCluster.runAsTyped("backup restore --without-broker 1 --without-broker 2 --execute " + files));
        check("backup finish, brokers down", CommandCluster.runAsTyped("backup finish " + files));
    }

    private void stoppedBroker() throws Exception {
        // This partition gets a new leader, so that the incident has the time of a failover.
        cluster.createTopic("moving", Map.of(), List.of(List.of(3, 1)));
        cluster.stop(3);
        eventually("health, broker down", () -> clients.run("health --json"));
        eventually("topic list, broker down", () -> clients.run("topic list --under-replicated-partitions --json"));
        eventually("maintenance leave, broker down", () -> cluster.run("maintenance leave 3 --timeout 0 --json"));
        eventually("abandon", () -> cluster.run("abandon 3 --json"));
    }

    private static void eventually(String name, Supplier<Result> command) {
        await().pollDelay(Duration.ZERO).atMost(CommandCluster.TIMEOUT).untilAsserted(() -> check(name, command.get()));
    }
}
