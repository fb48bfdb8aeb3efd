package io.regent.it.random;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Sets;
import io.regent.admin.connect.BrokerProbe;
import io.regent.it.fixtures.Certificates;
import io.regent.it.fixtures.Commands;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.MixedLauncher;
import io.regent.it.fixtures.PeerProcess;
import io.regent.it.fixtures.Settings;
import io.regent.it.fixtures.WrongClocks;
import io.regent.it.random.BadLuck.Event;
import io.regent.it.random.BadLuck.Kind;
import io.regent.it.random.Placement.Disk;
import io.regent.it.random.Situation.Program;
import io.regent.local.cluster.NodeName;
import io.regent.local.process.Signal;
import io.regent.testing.TestPorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartitionReplica;
import org.apache.kafka.common.errors.TopicExistsException;

/** The processes, clocks and disks of {@link AvailabilityIT}. One thread. */
final class UnluckyCluster implements AutoCloseable {
    /** After this time, a broker that need not end by itself is killed, as by a service manager. */
    private static final Duration STOP_WAIT = Duration.ofSeconds(20);

    private static final Map<String, String> SETTINGS = Map.of(
            "zookeeper.session.timeout.ms",
            "10000",
            "zookeeper.connection.timeout.ms",
            "120000",
            "replica.selector.class",
            "org.apache.kafka.common.replica.RackAwareReplicaSelector",
            "controlled.shutdown.retry.backoff.ms",
            "1000",
            "auto.create.topics.enable",
            "false",
            "log.initial.task.delay.ms",
            "0",
            "log.retention.check.interval.ms",
            "1000",
            "log.segment.delete.delay.ms",
            "1000");

    private final MixedLauncher launcher = new MixedLauncher();
    private final Map<Integer, Integer> metricsPorts = new TreeMap<>();
    private final Set<Integer> crashed = new HashSet<>();
    private final Path directory;
    private final SmallDisks disks;
    private final Map<Program, Path> jars;
    private final Journal journal;
    private final WrongClocks clocks;
    private final ItCluster nodes;

    /** @param jars the directories of the versions of Regent that do not come from this build */
    UnluckyCluster(Path directory, SmallDisks disks, Map<Program, Path> jars, Journal journal) throws IOException {
        this.directory = directory;
        this.disks = disks;
        this.jars = jars;
        this.journal = journal;
        this.clocks = new WrongClocks(directory);
        this.nodes = ItCluster.prepare(
                Setup.BROKERS.size(), Settings.merged(SETTINGS, ElectionWatch.SETTINGS), clocks.addTo(launcher));
    }

    ItCluster nodes() {
        return nodes;
    }

    SmallDisks disks() {
        return disks;
    }

    /** The brokers that have been killed since the last repair. */
    Set<Integer> crashed() {
        return crashed;
    }

    void start(List<Placement> partitions) throws Exception {
        for (int broker : Setup.BROKERS) {
            metricsPorts.put(broker, TestPorts.next());
            nodes.configure(
                    broker,
                    "broker.rack=" + Setup.rackOf(broker),
                    "regent.admin.listener=127.0.0.1:" + metricsPorts.get(broker),
                    Disk.ALL.stream()
                            .filter(disk -> disk.broker() == broker)
                            .map(disk -> disks.pathOf(disk).toString())
                            .collect(Collectors.joining(",", "log.dirs=", "")));
        }
        addTlsListener(Setup.BROKERS.getFirst());
        nodes.startZooKeeper();
        startBrokers(Setup.BROKERS, Situation.REPAIRED);
        try (Admin admin = nodes.admin()) {
            journal.require(() -> createMissing(admin, partitions));
            journal.require(() -> moveMisplaced(admin, partitions));
        }
    }

    /** The listener gives the warnings and alerts about certificates something to judge. */
    private void addTlsListener(int broker) throws IOException, GeneralSecurityException {
        Certificates certificates = new Certificates(directory);
        certificates.trustAnExpiredOne();
        // The other brokers lack the TLS listener, so advertising it would cause a warning.
        String advertised = "PLAINTEXT://127.0.0.1:" + nodes.portOf(broker);
        String listeners = advertised + ",SSL://127.0.0.1:" + TestPorts.next();
        nodes.local()
                .files()
                .amend(
                        NodeName.broker(broker),
                        Settings.merged(
                                certificates.identity("broker"),
                                Map.of("listeners", listeners, "advertised.listeners", advertised)));
    }

    private static Optional<String> createMissing(Admin admin, List<Placement> partitions) throws Exception {
        Map<String, NewTopic> topics = new TreeMap<>();
        partitions.stream()
                .collect(Collectors.groupingBy(partition -> partition.id().topic()))
                .forEach((name, own) -> topics.put(
                        name,
                        ItCluster.placed(
                                        name,
                                        own.stream().map(Placement::brokers).toList())
                                .configs(own.getFirst().topicSettings())));
        // Brokers that coordinate groups hand over their partitions in another way.
        String offsets = "__consumer_offsets";
        topics.put(offsets, new NewTopic(offsets, 5, (short) 3).configs(Map.of("cleanup.policy", "compact")));
        for (var result : admin.createTopics(topics.values()).values().values()) {
            Optional<String> failure = TopicAdmin.failureOf(result, TopicExistsException.class);
            if (failure.isPresent()) {
                return failure;
            }
        }
        return Optional.empty();
    }

    private Optional<String> moveMisplaced(Admin admin, List<Placement> partitions) throws Exception {
        Map<TopicPartitionReplica, String> moves = new HashMap<>();
        for (Placement partition : partitions) {
            for (Disk disk : partition.disks()) {
                if (Files.notExists(disks.logOf(partition, disk))) {
                    moves.put(
                            new TopicPartitionReplica(
                                    partition.id().topic(), partition.id().partition(), disk.broker()),
                            disks.pathOf(disk).toString());
                }
            }
        }
        admin.alterReplicaLogDirs(moves).all().get();
        return moves.keySet().stream().findAny().map(replica -> replica + " is not on its disk");
    }

    /** Returns when the brokers that the event starts serve. */
    void apply(Event event, Violations violations) throws Exception {
        Situation before = event.before();
        Situation after = event.after();
        if (!before.clock().equals(after.clock())) {
            before.clock().ifPresent(wrong -> clocks.set(wrong.machine(), Duration.ZERO));
            after.clock().ifPresent(wrong -> clocks.set(wrong.machine(), wrong.error()));
        }
        stopBrokers(event, violations);
        for (Disk disk : Sets.difference(after.full(), before.full())) {
            journal.note("    %d %% of %s are free".formatted(disks.fill(disk), disk));
        }
        for (Disk disk : Sets.difference(before.full(), after.full())) {
            disks.enlarge(disk);
        }
        startBrokers(event.started(), after);
        if (event.kind() == Kind.REPAIR_ALL) {
            crashed.clear();
        }
    }

    private void stopBrokers(Event event, Violations violations) throws InterruptedException {
        List<Integer> brokers = event.stopped();
        brokers.forEach(broker -> nodes.signal(broker, event.kind() == Kind.KILL_BROKER ? Signal.KILL : Signal.TERM));
        if (event.kind() == Kind.STOP_ALL && event.before().runsOnlyRegent()) {
            violations.expectNone(
                    "Brokers wait to hand over partitions although all are stopping", () -> alive(brokers));
        } else {
            journal.await(
                            STOP_WAIT,
                            () -> alive(brokers).stream()
                                    .findAny()
                                    .map(broker -> "    Broker " + broker + " still runs, and is killed"))
                    .ifPresent(journal::note);
        }
        crashed.addAll(event.kind() == Kind.KILL_BROKER ? brokers : alive(brokers));
        journal.require(() -> {
            alive(brokers).forEach(nodes::kill);
            return Optional.empty();
        });
    }

    private List<Integer> alive(List<Integer> brokers) {
        return brokers.stream().filter(broker -> !nodes.isDead(broker)).toList();
    }

    private void startBrokers(List<Integer> brokers, Situation situation) throws IOException, InterruptedException {
        for (int broker : brokers) {
            Program program = situation.programOf(broker);
            if (program == Program.KAFKA) {
                launcher.kafka("kafka-3.9", broker);
                journal.require(() -> {
                    nodes.awaitUnregistered(broker);
                    return Optional.empty();
                });
            } else if (jars.containsKey(program)) {
                launcher.installedRegent(jars.get(program), broker);
            } else {
                launcher.regent(broker);
            }
            // With endless retries a stop that waits in vain does not end, so the test need not limit its speed.
            nodes.configure(
                    broker, "controlled.shutdown.max.retries=" + (program == Program.REGENT ? Integer.MAX_VALUE : 3));
            nodes.startBroker(broker);
        }
        for (int broker : situation.running()) {
            journal.require(() -> notServing(broker, Set.copyOf(situation.running())));
        }
    }

    private Optional<String> notServing(int broker, Set<Integer> running) throws IOException {
        for (int each : running) {
            assertThat(nodes.isDead(each))
                    .as("Broker %d has exited by itself", each)
                    .isFalse();
        }
        try (BrokerProbe probe = nodes.probe(NodeName.broker(broker))) {
            Set<Integer> listed = probe.metadata(List.of()).brokersById().keySet();
            return listed.equals(running) ? Optional.empty() : Optional.of("broker " + broker + " lists " + listed);
        }
    }

    HealthOutput health() {
        PeerProcess.Result result = Commands.run("health", "-b", nodes.bootstrap(), "--timeout", "60s");
        return new HealthOutput(result.exitCode(), result.output());
    }

    List<String> scrape() throws IOException {
        List<String> bodies = new ArrayList<>();
        for (int port : metricsPorts.values()) {
            URLConnection connection =
                    URI.create("http://127.0.0.1:" + port + "/metrics").toURL().openConnection();
            connection.setReadTimeout((int) ItCluster.TIMEOUT.toMillis());
            try (InputStream in = connection.getInputStream()) {
                bodies.add(new String(in.readAllBytes(), UTF_8));
            }
        }
        return bodies;
    }

    @Override
    public void close() {
        nodes.close();
    }
}
