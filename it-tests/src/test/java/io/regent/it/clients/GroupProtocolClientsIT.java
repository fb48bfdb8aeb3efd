package io.regent.it.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.it.conformance.Script;
import io.regent.it.conformance.ScriptClient;
import io.regent.it.fixtures.CommittedRecords;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.MemberHost;
import io.regent.it.fixtures.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/**
 * Java consumers and Kafka Streams of the 4.x line, and a current librdkafka, in consumer and streams groups. The
 * members of each test keep running, so the last tests take all groups, with their histories, through compaction and
 * through kills of their coordinator.
 */
@Tag("thorough")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class GroupProtocolClientsIT {
    private static final String TOPIC = "events";
    private static final int PARTITIONS = 4;
    private static final String OFFSETS = Topic.GROUP_METADATA_TOPIC_NAME;

    /** The Streams application, and the topic that it writes. */
    private static final String COUNTS = "counts";

    /** The group that copies records in transactions, and the topic that it writes. */
    private static final String COPIES = "copies";

    @TempDir
    private static Path stateDirectory;

    @AutoClose
    private static ItCluster cluster;

    @AutoClose
    private static MemberHost java;

    @AutoClose
    private static MemberHost librdkafka;

    @AutoClose
    private static KafkaProducer<String, String> producer;

    private static final Map<String, MemberHost> consumerGroups = new TreeMap<>();
    private static final List<String> written = new ArrayList<>();

    /** One broker coordinates all groups. The first members switch the features on. */
    @BeforeAll
    static void startCluster() throws Exception {
        Map<String, String> quick = Map.of("heartbeat.interval.ms", "300", "min.heartbeat.interval.ms", "300");
        cluster = ItCluster.start(
                3,
                Settings.merged(
                        Settings.prefixed("group.consumer.", quick),
                        Settings.prefixed("group.streams.", quick),
                        Map.of(
                                "offsets.topic.num.partitions",
                                "1",
                                "transaction.state.log.num.partitions",
                                "1",
                                "min.insync.replicas",
                                "2",
                                "auto.create.topics.enable",
                                "false",
                                "auto.leader.rebalance.enable",
                                "false",
                                "log.cleaner.backoff.ms",
                                "200",
                                "log.cleaner.dedupe.buffer.size",
                                "2097152")));
        java = MemberHost.ofJava(cluster.bootstrap());
        cluster.create(new NewTopic(TOPIC, PARTITIONS, (short) 3));
        cluster.create(new NewTopic(COUNTS, 1, (short) 3));
        cluster.create(new NewTopic(COPIES, 1, (short) 3));
        producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.bootstrap()), new StringSerializer(), new StringSerializer());
        startStreams("a");
        startFirst(java, "pattern", "^ev.*");
        startFirst(java, COPIES, TOPIC, "transactional.id=a");
        java.awaitOwning(COUNTS, 2 * PARTITIONS, "a");
        write();
        awaitAllProcessedOnce();
    }

    @Test
    @Order(1)
    void aRestartedStaticMemberGetsItsPartitionsBackWithoutARebalance() throws Exception {
        startFirst(java, "static", TOPIC, "group.instance.id=first", "group.remote.assignor=range");
        java.start("static", "b", TOPIC, "group.instance.id=second");
        java.awaitOwning("static", 2, "a", "b");
        String epoch = "groups[static].groupEpoch";
        Map<String, String> before = describe("static");
        assertThat(before).containsEntry("groups[static].assignorName", "range");

        java.stop("static", "b");
        java.start("static", "c", TOPIC, "group.instance.id=second");

        java.awaitOwning("static", 2, "a", "c");
        assertThat(describe("static")).containsEntry(epoch, before.get(epoch));
    }

    @Test
    @Order(1)
    void classicStaticMembersOfStreamsKeepWorkingHalfwayThroughADeploymentThatAddsATopic() throws Exception {
        try (Admin admin = cluster.admin();
                var generations = new Generations(cluster.bootstrap())) {
            var site = new StaticGroup.Site(cluster, admin, producer, generations, java, stateDirectory);
            var group = new StaticGroup(site, StaticGroup.Client.STREAMS, "deployed");
            group.createExtraTopic();
            group.form(StaticGroup.Topics.MAIN);

            group.deploy(StaticGroup.LEADER, StaticGroup.Topics.BOTH);

            assertThat(group.progress()).isEqualTo(StaticGroup.Progress.WORKS);
            assertThat(group.rebalances()).isZero();
            assertThat(group.leavesExtraTopicUnread()).isTrue();
            group.assertDescribedTruthfully();
            group.stop(StaticGroup.LEADER);
            group.stop(StaticGroup.FOLLOWER);
        }
    }

    @Test
    @Order(1)
    void runningGroupsAreUpgradedAndDowngraded() throws Exception {
        String cooperative = "partition.assignment.strategy=" + CooperativeStickyAssignor.class.getName();
        List<String> groups = List.of("mixed", "upgraded", "downgraded");
        for (String group : groups) {
            startFirst(
                    java,
                    group,
                    TOPIC,
                    "group.protocol=classic",
                    "heartbeat.interval.ms=300",
                    group.equals("mixed") ? cooperative : "");
            assertThat(typeOf(group)).isEqualTo("classic");
            java.start(group, "b", TOPIC);
        }
        for (String group : groups) {
            java.awaitOwning(group, 2, "a", "b");
            assertThat(typeOf(group)).isEqualTo("consumer");
        }
        write();
        awaitAllProcessedOnce();

        java.stop("upgraded", "a");
        java.stop("downgraded", "b");

        java.awaitOwning("upgraded", PARTITIONS, "b");
        java.awaitOwning("downgraded", PARTITIONS, "a");
        assertThat(typeOf("upgraded")).isEqualTo("consumer");
        assertThat(typeOf("downgraded")).isEqualTo("classic");
    }

    @Test
    @Order(1)
    void librdkafkaSubscribesByNameAndByRegularExpression() throws Exception {
        startFirst(librdkafka(), "librdkafka", TOPIC);
        librdkafka.start("librdkafka", "b", "^e.ents");

        librdkafka.awaitOwning("librdkafka", 2, "a", "b");
        assertThat(typeOf("librdkafka")).isEqualTo("consumer");
    }

    @Test
    @Order(2)
    void aRegularExpressionFollowsTopicsThatAreCreatedGrowAndAreDeleted() throws Exception {
        try (Admin admin = cluster.admin()) {
            cluster.create(new NewTopic("evening", 1, (short) 3));
            java.awaitOwning("pattern", PARTITIONS + 1, "a");
            admin.createPartitions(Map.of("evening", NewPartitions.increaseTo(2)))
                    .all()
                    .get();
            java.awaitOwning("pattern", PARTITIONS + 2, "a");
            admin.deleteTopics(List.of("evening")).all().get();
            java.awaitOwning("pattern", PARTITIONS, "a");
        }
        // The client has asked for the deleted topic's id, and must still be able to update its metadata.
        cluster.create(new NewTopic("everest", 1, (short) 3));
        java.awaitOwning("pattern", PARTITIONS + 1, "a");
        // The coordinator resolves the expression again some seconds later, which would look like a rebalance to the
        // next tests.
        java.stop("pattern", "a");
        java.start("pattern", "b", "^event.");
        java.awaitOwning("pattern", PARTITIONS, "b");
    }

    @Test
    @Order(3)
    void nothingIsRevokedWhenTheCoordinatorIsKilled() throws Throwable {
        assertGroupsSurvive(GroupProtocolClientsIT::killCoordinator);
    }

    @Test
    @Order(4)
    void aCompactedLogRestoresEveryGroup() throws Throwable {
        // After a change of members without a commit, the offsets are the first records that remain of a group.
        java.stop(COPIES, "a");
        java.start(COPIES, "b", TOPIC, "transactional.id=b");
        startStreams("b");
        java.awaitOwning(COPIES, PARTITIONS, "b");
        java.awaitOwning(COUNTS, PARTITIONS, "a", "b");
        CompactedOffsets.compact(cluster);

        assertGroupsSurvive(GroupProtocolClientsIT::killCoordinator);

        java.start(COPIES, "c", TOPIC, "transactional.id=c");
        java.awaitOwning(COPIES, 2, "b", "c");
        write();
        awaitAllProcessedOnce();
    }

    /** A broker that has just started may load the groups before it knows their topics. */
    @Test
    @Order(5)
    void nothingIsRevokedWhenAllBrokersAreKilled() throws Throwable {
        assertGroupsSurvive(() -> {
            IntStream.rangeClosed(1, 3).forEach(cluster::kill);
            cluster.restore();
        });
    }

    /** Starts the process at its first use, so that the other tests run without librdkafka. */
    private static MemberHost librdkafka() throws IOException {
        if (librdkafka == null) {
            librdkafka = MemberHost.ofLibrdkafka(cluster.bootstrap());
        }
        return librdkafka;
    }

    private static void killCoordinator() throws Exception {
        int killed = coordinator();
        write();
        cluster.kill(killed);
        cluster.awaitState("another coordinator", OFFSETS, state -> state.hasLeader() && state.leader() != killed);
    }

    private static void assertGroupsSurvive(Executable failure) throws Throwable {
        Map<String, String> before = describeAll();
        List<MemberHost.Event> revoked = revocations();

        failure.execute();
        write();
        awaitAllProcessedOnce();
        cluster.restore();
        try (Admin admin = cluster.admin()) {
            admin.listTopics(new ListTopicsOptions().listInternal(true))
                    .names()
                    .get()
                    .forEach(topic -> cluster.awaitIsr(topic, 3));
        }

        assertThat(describeAll()).containsExactlyInAnyOrderEntriesOf(before);
        assertThat(revocations()).isEqualTo(revoked);
        assertThat(cluster.logOf(coordinator())).doesNotContain("Failed to replay");
    }

    /** Starts member "a" of a new group, and waits until it has read everything. */
    private static void startFirst(MemberHost host, String group, String topic, String... settings) {
        host.start(group, "a", topic, settings);
        host.awaitOwning(group, PARTITIONS, "a");
        host.awaitCommitted(group, written);
        consumerGroups.put(group, host);
    }

    private static void startStreams(String member) {
        java.start(
                COUNTS,
                member,
                TOPIC,
                "group.protocol=streams",
                "processing.guarantee=exactly_once_v2",
                "transaction.timeout.ms=120000",
                "dsl.store.suppliers.class=org.apache.kafka.streams.state.BuiltInDslStoreSuppliers$InMemoryDslStoreSuppliers",
                "state.dir=" + stateDirectory.resolve(member));
    }

    private static void write() throws Exception {
        for (int i = 0; i < 3 * PARTITIONS; i++) {
            String value = "record-" + written.size();
            producer.send(new ProducerRecord<>(TOPIC, i % PARTITIONS, null, value))
                    .get();
            written.add(value);
        }
    }

    private static void awaitAllProcessedOnce() {
        consumerGroups.forEach((group, host) -> host.awaitCommitted(group, written));
        assertThat(CommittedRecords.of(cluster.bootstrap(), COPIES)).containsExactlyInAnyOrderElementsOf(written);
        List<String> counts = java.await("a count for each record")
                .until(() -> CommittedRecords.of(cluster.bootstrap(), COUNTS), all -> all.size() >= written.size());
        assertThat(counts)
                .isEqualTo(IntStream.rangeClosed(1, written.size())
                        .mapToObj(Integer::toString)
                        .toList());
    }

    private static List<MemberHost.Event> revocations() {
        List<MemberHost.Event> all = new ArrayList<>(java.revocations(COUNTS));
        consumerGroups.forEach((group, host) -> all.addAll(host.revocations(group)));
        return all;
    }

    private static int coordinator() {
        return cluster.leaderOf(OFFSETS, 0);
    }

    private static String typeOf(String group) throws IOException {
        return askCoordinator("ListGroups @1").get("groups[" + group + "].groupType");
    }

    /** Returns the epochs, members and assignments of all groups. */
    private static Map<String, String> describeAll() throws IOException {
        assertThat(typeOf(COUNTS)).isEqualTo("streams");
        Map<String, String> fields = new TreeMap<>(describe(COUNTS));
        for (String group : consumerGroups.keySet()) {
            fields.putAll(describe(group));
        }
        return fields;
    }

    /** Waits until a group is stable, and returns all fields of its description. */
    private static Map<String, String> describe(String group) throws IOException {
        String request = switch (typeOf(group)) {
            case "consumer" -> "ConsumerGroupDescribe @1 groupIds:'%s'";
            case "streams" -> "StreamsGroupDescribe @1 groupIds:'%s' ; ignore Offsets";
            default -> "DescribeGroups @1 groups:'%s'";
        };
        return askCoordinator(request.formatted(group) + " ; until groupState=Stable");
    }

    private static Map<String, String> askCoordinator(String request) throws IOException {
        try (ScriptClient client =
                new ScriptClient(Map.of(1, cluster.portOf(coordinator())), stateDirectory, ItCluster.TIMEOUT)) {
            Map<String, String> fields =
                    client.run(Script.ofKafka4Request(request)).getFirst();
            assertThat(fields).doesNotContainKey("failure");
            return fields;
        }
    }
}
