package io.regent.it.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.it.fixtures.AckedLoad;
import io.regent.it.fixtures.CommittedRecords;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.MemberHost;
import io.regent.it.fixtures.Settings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;

/**
 * Clients that keep running while all brokers are stopped: a producer under load, two producers with an open
 * transaction each, and the members of groups. One thread.
 */
final class RunningClients implements AutoCloseable {
    static final String LOADED = "written-all-the-time";
    static final String TRANSFERS = "transfers";
    static final String EVENTS = "events";
    static final int PARTITIONS = 4;

    /** The protocol, the group and the output topic of the Streams application, which counts the events. */
    private static final String STREAMS = "streams";

    private static final String TRANSFER_GROUP = "transfer-readers";
    private static final Map<TopicPartition, OffsetAndMetadata> PENDING_OFFSETS =
            Map.of(new TopicPartition(EVENTS, 0), new OffsetAndMetadata(1, "in a transaction"));

    private final ItCluster cluster;
    private final Map<String, String> settings;
    private final List<String> protocols;
    private final List<String> events = new ArrayList<>();
    private final MemberHost members;
    private final AckedLoad load;
    private final KafkaProducer<String, String> writer;
    private final KafkaProducer<String, String> committing;
    private final KafkaProducer<String, String> aborting;
    private boolean isCounting;

    /** @param protocols values of {@code group.protocol}; each has a group of that name */
    RunningClients(ItCluster cluster, List<String> protocols) throws Exception {
        this.cluster = cluster;
        this.settings = Settings.merged(cluster.clientSettings(), Settings.THROUGH_AN_OUTAGE);
        this.protocols = protocols;
        for (String topic : List.of(LOADED, TRANSFERS, EVENTS)) {
            cluster.create(new NewTopic(topic, PARTITIONS, (short) 3));
        }
        members = MemberHost.ofJava(cluster.bootstrap());
        load = AckedLoad.throughAnOutage(cluster, LOADED);
        writer = producer(Map.of());
        committing = producer(Map.of("transactional.id", "committing"));
        aborting = producer(Map.of("transactional.id", "aborting"));
    }

    private KafkaProducer<String, String> producer(Map<String, String> more) {
        return new KafkaProducer<>(
                Map.<String, Object>copyOf(Settings.merged(settings, more)),
                new StringSerializer(),
                new StringSerializer());
    }

    /** Starts two members in each group, and waits until they share the partitions. */
    void joinGroups() {
        for (String protocol : protocols) {
            // By default, a client of Kafka 4 discards its metadata when no broker responds (KIP-899). The leader of a
            // classic group then sees its topics without partitions, and starts a rebalance, whatever the brokers do.
            Map<String, String> own =
                    protocol.equals("classic") ? Map.of("metadata.recovery.strategy", "none") : Map.of();
            startMember(protocol, "a", own);
            startMember(protocol, "b", own);
        }
        protocols.forEach(group -> members.awaitOwning(group, PARTITIONS / 2, "a", "b"));
    }

    /** Starts a Streams application in a streams group, with a repartition topic and a store. */
    void startCounting(Path stateDirectory) throws Exception {
        cluster.create(new NewTopic(STREAMS, 1, (short) 3));
        startMember(
                STREAMS,
                "a",
                Map.of(
                        "state.dir", stateDirectory.toString(),
                        "dsl.store.suppliers.class",
                                "org.apache.kafka.streams.state.BuiltInDslStoreSuppliers$InMemoryDslStoreSuppliers",
                        "commit.interval.ms", "100"));
        isCounting = true;
    }

    /** Stops the Streams application, if there is one. It has no transactions, so a kill could make it count twice. */
    void stopCounting() {
        if (isCounting) {
            members.stop(STREAMS, "a");
            isCounting = false;
        }
    }

    private void startMember(String protocol, String name, Map<String, String> own) {
        // The host splits its input at spaces, which a JAAS entry has.
        String[] words = Settings.merged(settings, own, Map.of("group.protocol", protocol)).entrySet().stream()
                .map(setting -> setting.toString().replace(' ', '\t'))
                .toArray(String[]::new);
        members.start(protocol, name, EVENTS, words);
    }

    /** The member ids of all consumers. A classic member that the coordinator has forgotten gets a new one. */
    List<String> memberIds() throws Exception {
        try (Admin admin = cluster.admin()) {
            return admin.describeConsumerGroups(protocols).all().get().values().stream()
                    .flatMap(group -> group.members().stream())
                    .map(member -> member.consumerId())
                    .sorted()
                    .toList();
        }
    }

    /** The partitions and tasks that the members of all groups have given up or lost. */
    List<MemberHost.Event> revocations() {
        return Stream.concat(protocols.stream(), Stream.of(STREAMS))
                .flatMap(group -> members.revocations(group).stream())
                .toList();
    }

    /** Aborts one transaction, and leaves two open. */
    void openTransactions() throws Exception {
        aborting.initTransactions();
        aborting.beginTransaction();
        transfer(aborting, "aborted before the stop");
        aborting.abortTransaction();
        aborting.beginTransaction();
        transfer(aborting, "aborted after the stop");
        committing.initTransactions();
        committing.beginTransaction();
        transfer(committing, "debit");
        committing.sendOffsetsToTransaction(PENDING_OFFSETS, new ConsumerGroupMetadata(TRANSFER_GROUP));
    }

    /** Continues and commits one of the open transactions, aborts the other, and checks what readers see. */
    void endTransactions() throws Exception {
        transfer(committing, "credit");
        committing.commitTransaction();
        aborting.abortTransaction();
        assertThat(CommittedRecords.of(cluster.clientSettings(), TRANSFERS)).containsExactly("debit", "credit");
        try (Admin admin = cluster.admin()) {
            var stable = new ListConsumerGroupOffsetsOptions().requireStable(true);
            Awaitility.await("the offsets of the transaction")
                    .atMost(ItCluster.TIMEOUT)
                    .until(
                            () -> admin.listConsumerGroupOffsets(TRANSFER_GROUP, stable)
                                    .partitionsToOffsetAndMetadata()
                                    .get(),
                            PENDING_OFFSETS::equals);
        }
    }

    private static void transfer(KafkaProducer<String, String> producer, String value) throws Exception {
        producer.send(new ProducerRecord<>(TRANSFERS, 0, null, value)).get();
    }

    void write(ProducerRecord<String, String> record) throws Exception {
        writer.send(record).get();
    }

    /** Waits until the load is acknowledged, and each group has read new records of all partitions, and none twice. */
    void awaitProgress() throws Exception {
        load.awaitMore(100);
        for (int partition = 0; partition < PARTITIONS; partition++) {
            events.add("event-" + events.size());
            write(new ProducerRecord<>(EVENTS, partition, null, events.getLast()));
        }
        protocols.forEach(group -> members.awaitCommitted(group, events));
        if (isCounting) {
            awaitCounts();
        }
    }

    private void awaitCounts() {
        members.awaitOwning(STREAMS, 2 * PARTITIONS, "a");
        List<String> counts = members.await("a count for each event")
                .until(
                        () -> CommittedRecords.of(cluster.clientSettings(), STREAMS),
                        all -> all.size() >= events.size());
        assertThat(counts)
                .isEqualTo(IntStream.rangeClosed(1, events.size())
                        .mapToObj(Integer::toString)
                        .toList());
        // The application could count without a coordinator, but only a member of the group can commit.
        try (Admin admin = cluster.admin()) {
            members.await("the commits of the events and of their repartitioned copies")
                    .until(
                            () ->
                                    admin
                                            .listConsumerGroupOffsets(STREAMS)
                                            .partitionsToOffsetAndMetadata()
                                            .get()
                                            .values()
                                            .stream()
                                            .mapToLong(OffsetAndMetadata::offset)
                                            .sum(),
                            sum -> sum == 2L * events.size());
        }
    }

    void stopAndVerifyLoad() throws InterruptedException {
        load.stopAndVerify();
        assertThat(load.failures()).as("failed writes").isZero();
    }

    @Override
    public void close() {
        members.close();
        load.close();
        List.of(writer, committing, aborting).forEach(producer -> producer.close(Duration.ZERO));
    }
}
