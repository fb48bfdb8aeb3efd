package io.regent.it.random;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;

/** The clients and the ledger of some topics, from the creation of the topics to their last check. */
final class Traffic implements AutoCloseable {
    private static final int AUDIT_PARTITION_BYTES = 1 << 20;

    private final Cluster cluster;
    private final Journal journal;
    private final List<Topic> topics;
    private final List<TopicPartition> partitions;
    private final Map<TopicPartition, Uuid> topicIds;
    private final Ledger ledger = new Ledger();
    private final ClientThreads threads;
    private final List<Writer> writers = new ArrayList<>();
    private final List<AcksOneWriter> acksOneWriters = new ArrayList<>();
    private final List<Sender> senders = new ArrayList<>();
    private final List<IsrWatch> watches = new ArrayList<>();
    private final List<JavaReader> consumers = new ArrayList<>();
    private final List<ReplicaReader> readers = new ArrayList<>();
    private final List<SpotReader> spotReaders = new ArrayList<>();

    Traffic(Cluster cluster, Journal journal, Map<Topic, Uuid> created) {
        this.cluster = cluster;
        this.journal = journal;
        this.topics = List.copyOf(created.keySet());
        this.partitions = Topic.partitionsOf(topics);
        this.topicIds = partitions.stream()
                .collect(Collectors.toMap(partition -> partition, partition -> created.get(Topic.of(partition))));
        this.threads = new ClientThreads(journal);
    }

    /** Allows all but the last records and those of {@link PendingSends} to disappear, and returns the new start. */
    long allowDeletion(TopicPartition partition, int kept) {
        long wanted = Math.max(0, ledger.end(partition) - kept);
        long offset = writers.stream()
                .mapToLong(writer -> writer.pending().deletionLimit(partition))
                .reduce(wanted, Math::min);
        ledger.allowDeletion(partition, offset);
        return offset;
    }

    void addWriter(Writer.Profile profile, long seed) {
        addWriter(profile, Writer.Pace.usualFor(profile.kind()), seed);
    }

    void addWriter(Writer.Profile profile, Writer.Pace pace, long seed) {
        startWriter(profile, pace, cluster.clientSettings(profile.settings()), seed);
    }

    Writer addRemoteWriter(Writer.Profile profile, Writer.Pace pace, long seed) {
        return startWriter(profile, pace, cluster.remoteClientSettings(profile.settings()), seed);
    }

    private Writer startWriter(Writer.Profile profile, Writer.Pace pace, Map<String, Object> settings, long seed) {
        Writer writer = new Writer(profile, pace, settings, topics, ledger, new Dice(seed, "writer " + profile.id()));
        writers.add(writer);
        senders.add(threads.start(writer));
        return writer;
    }

    void addReorderingWriter(StoredStates states, long seed) {
        senders.add(threads.start(new ReorderingWriter(cluster, states, topics, ledger, new Dice(seed, "reordering"))));
    }

    void addAcksOneWriter(int broker, long seed) {
        Dice dice = new Dice(seed, "acks=1 " + broker);
        AcksOneWriter writer = threads.start(new AcksOneWriter(broker, cluster, topics, ledger, dice));
        acksOneWriters.add(writer);
        senders.add(writer);
    }

    void addConsumer(IsolationLevel isolation, String rack) {
        consumers.add(threads.start(new JavaReader(isolation, rack, cluster, partitions, ledger)));
    }

    void addReader(ReplicaReader.Profile profile) {
        readers.add(threads.start(new ReplicaReader(profile, cluster, topicIds, ledger)));
    }

    void addSpotReader(int broker, List<IsolationLevel> isolations, long seed) {
        Dice dice = new Dice(seed, "spot reader " + broker);
        spotReaders.add(threads.start(new SpotReader(broker, isolations, cluster, topicIds, ledger, dice)));
    }

    void addWatch(int broker, StoredStates states) {
        watches.add(threads.start(new IsrWatch(broker, cluster, states, partitions, ledger)));
    }

    void setInBlackout(boolean inBlackout) {
        watches.forEach(watch -> watch.setInBlackout(inBlackout));
    }

    void setPaused(boolean paused) {
        senders.forEach(sender -> sender.setPaused(paused));
    }

    void rush() {
        writers.forEach(Writer::rush);
    }

    /** Waits until each partition has a committed record, so that no check passes for lack of records. */
    void awaitRecords() throws InterruptedException {
        journal.require(() -> partitions.stream()
                .filter(partition -> ledger.end(partition) == 0)
                .findFirst()
                .map(partition -> partition + " has no record"));
        if (!acksOneWriters.isEmpty()) {
            journal.require(() -> acksOneWriters.stream().anyMatch(AcksOneWriter::hasAcknowledgement)
                    ? Optional.empty()
                    : Optional.of("no write with acks=1 has been acknowledged"));
        }
    }

    /**
     * Ends the writing. All sends must succeed, all readers must catch up, and each replica must have all that the
     * ledger has.
     */
    void audit(TopicAdmin admin) throws InterruptedException {
        awaitRecords();
        setPaused(true);
        for (Sender sender : senders) {
            journal.require(() -> {
                letRegentLeadOvertakenSends(admin);
                return sender.unfinished();
            });
        }
        Setup.BROKERS.forEach(broker ->
                addReader(new ReplicaReader.Profile(broker, ApiKeys.FETCH.latestVersion(), AUDIT_PARTITION_BYTES)));
        for (ReplicaReader reader : readers) {
            journal.require(() -> reader.missing(admin.replicasOf(topics)));
        }
        for (SpotReader reader : spotReaders) {
            journal.require(reader::unserved);
        }
        for (JavaReader consumer : consumers) {
            journal.require(() -> consumer.reading().missing(partitions));
        }
        partitions.stream()
                .filter(partition -> Topic.of(partition).keepsAllRecords())
                .forEach(ledger::checkOrder);
        journal.note("All replicas and readers of " + topics + " agree on " + ledger.size() + " records");
    }

    private void letRegentLeadOvertakenSends(TopicAdmin admin) throws InterruptedException, ExecutionException {
        for (Writer writer : writers) {
            for (TopicPartition partition : writer.pending().overtaken()) {
                admin.replaceKafkaAsLeader(partition);
            }
        }
    }

    /** Reads all partitions anew from their leaders after the {@link #audit}, and checks them against the ledger. */
    Answers answersOf(int leader) throws InterruptedException {
        var records = new WholeLogs(cluster, journal).read(partitions, IsolationLevel.READ_COMMITTED);
        Reading reading = new Reading("a consumer of the leader " + leader, IsolationLevel.READ_COMMITTED, ledger);
        records.forEach(record -> reading.add(
                new TopicPartition(record.topic(), record.partition()), record.offset(), record.key(), record.value()));
        reading.missing(partitions).ifPresent(record -> journal.fail(new AssertionError(record)));
        journal.check();
        return Answers.of(leader, records, ledger);
    }

    @Override
    public void close() throws InterruptedException {
        threads.close();
    }
}
