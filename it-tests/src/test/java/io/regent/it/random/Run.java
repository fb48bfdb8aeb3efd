package io.regent.it.random;

import static org.apache.kafka.common.internals.Topic.GROUP_METADATA_TOPIC_NAME;
import static org.apache.kafka.common.internals.Topic.TRANSACTION_STATE_TOPIC_NAME;

import io.regent.lab.node.SlowDisks;
import io.regent.lab.node.StoredLogs;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/**
 * One run on a cluster that serves: it starts the traffic, applies rounds of faults, and audits the result. One thread.
 */
public final class Run implements AutoCloseable {
    /**
     * A broker that is the last in-sync replica of a partition is never replaced. This is longer than its ZooKeeper
     * session.
     */
    private static final Duration REPLACEMENT_WAIT = Duration.ofSeconds(12);

    /** A broker whose flushes are stalled may stop appending before its logs have rolled. */
    private static final Duration ROLL_WAIT = Duration.ofSeconds(6);

    private static final List<IsolationLevel> BOTH_LEVELS = List.of(IsolationLevel.values());

    /** One writer often aborts several transactions between two of the other's, and sometimes during one. */
    private static final List<Writer.Pace> INTERLEAVED_PACES =
            List.of(new Writer.Pace(1_500, 70, false), new Writer.Pace(6_000, 30, false));

    private final Setup setup;
    private final Cluster cluster;
    private final Journal journal;
    private final Admin admin;
    private final TopicAdmin topics;
    private final StoredStates states;
    private final GroupOffsets offsets;
    private final DeletedKeys keys;
    private Traffic lasting;
    private Traffic interleaved;
    private Traffic recreated;
    private RemoteClients remoteClients;
    private int recreations;

    public Run(Setup setup, Cluster cluster, Journal journal) {
        this.setup = setup;
        this.cluster = cluster;
        this.journal = journal;
        this.admin = Admin.create(cluster.clientSettings(Map.of("metadata.max.age.ms", "1000")));
        this.topics = new TopicAdmin(admin, cluster, setup, journal);
        this.states = new StoredStates(cluster::zooKeeper);
        this.offsets = new GroupOffsets(cluster, setup, journal);
        this.keys = new DeletedKeys(admin, cluster, journal);
    }

    /** Begins new rounds for this long. A violation is thrown as an {@link AssertionError}. */
    public void execute(Duration length) throws Exception {
        pinKafkasFetchers();
        startLastingTraffic();
        startInterleavedTraffic();
        startRecreatedTraffic();
        lasting.awaitRecords();
        interleaved.awaitRecords();
        keys.create(topics, setup);

        BadMachines machines = new BadMachines(setup);
        play(machines.all());
        NetworkCuts cuts = new NetworkCuts(setup);
        play(cuts.round());
        Rounds rounds = new Rounds(setup);
        long startNs = System.nanoTime();
        for (int round = 1; System.nanoTime() - startNs < length.toNanos(); round++) {
            journal.note("Round " + round);
            play(rounds.next());
            play(machines.some());
            play(machines.someBlackout());
            play(cuts.some());
        }
        journal.require(topics::unfinishedReassignment);
        offsets.audit();
        recreated.audit(topics);
        interleaved.audit(topics);
        lasting.audit(topics);
        compareReplicas();
    }

    /** Each replica leads in turn, and must give the same records, last values of keys, and offsets of groups. */
    private void compareReplicas() throws InterruptedException, ExecutionException {
        List<Answers> answers = new ArrayList<>();
        for (int leader : Setup.BROKERS) {
            journal.note("Read everything with broker " + leader + " as the leader");
            makeLeader(leader);
            answers.add(lasting.answersOf(leader));
            answers.getLast().requireSameAs(answers.getFirst());
            keys.audit();
            offsets.audit();
        }
    }

    void makeLeader(int broker) throws InterruptedException {
        List<String> names =
                new ArrayList<>(List.of(DeletedKeys.TOPIC, GROUP_METADATA_TOPIC_NAME, TRANSACTION_STATE_TOPIC_NAME));
        Topic.LASTING.forEach(topic -> names.add(topic.name()));
        topics.makeLeader(broker, names);
    }

    void makeCoordinator(int broker) throws InterruptedException {
        topics.makeLeader(broker, List.of(TRANSACTION_STATE_TOPIC_NAME));
    }

    /** Kills a broker just after some of its logs have rolled, and damages what it has not flushed. */
    void cutPower(int broker, Dice damage) throws IOException, InterruptedException {
        cutPower(List.of(broker), List.of(), setup.topicsWithTwoCopies(), damage);
    }

    /** Cuts the power of all brokers at once. Only one of them has flushed everything. */
    void cutAllPower(int intact, Dice damage) throws IOException, InterruptedException {
        lasting.setInBlackout(true);
        cutPower(
                Setup.BROKERS.stream().filter(broker -> broker != intact).toList(),
                List.of(intact),
                setup.topicsWithTwoCopies().stream()
                        .filter(topic -> topic.replicas() == Setup.BROKERS.size())
                        .toList(),
                damage);
    }

    private void cutPower(List<Integer> damaged, List<Integer> intact, List<Topic> exposed, Dice damage)
            throws IOException, InterruptedException {
        // A topic that flushes each record has nothing to lose, and its stall would hold up the others.
        List<TopicPartition> partitions = Topic.partitionsOf(
                exposed.stream().filter(topic -> topic != Topic.FLUSHED).toList());
        List<UnflushedWrites> unflushed = new ArrayList<>();
        for (int broker : damaged) {
            delay(broker, partitions, "\\.log", SlowDisks.Operation.SYNC, SlowDisks.STALL_MS);
            unflushed.add(new UnflushedWrites(cluster.logDirs(broker), partitions));
        }
        journal.await(ROLL_WAIT, () -> unflushed.getLast().notRolled(Topic.STAMPED.partitions()))
                .ifPresent(log -> journal.note("    " + log));
        // The intact broker dies last, since a record with acks=1 may be lost if all replicas that have it are damaged.
        List<Integer> victims = Stream.concat(damaged.stream(), intact.stream()).toList();
        processes().killAtOnce(victims);
        for (UnflushedWrites writes : unflushed) {
            writes.forget(damage, journal);
        }
        for (int broker : victims) {
            cluster.logDirs(broker).forEach(cluster.disks()::restore);
            cluster.logDirs(broker).forEach(logDir -> new StoredLogs(logDir).imitateReboot());
        }
    }

    private void play(List<Step> round) throws Exception {
        setPaused(false);
        for (Step step : round) {
            journal.note("  " + step.description());
            step.action().applyTo(this);
            journal.pass(step.pauseMs());
        }
        requireHealthy();
    }

    void setPaused(boolean paused) {
        lasting.setPaused(paused);
        interleaved.setPaused(paused);
    }

    void requireHealthy() throws InterruptedException {
        processes().requireAllServing();
        journal.require(states::unhealthy);
    }

    /**
     * With TLS or SASL between brokers, Kafka 3.9.2 deadlocks if the number of its fetchers changes while a
     * LeaderAndIsr starts or stops one: the two take the locks of its {@code DynamicBrokerConfig} and its fetcher
     * manager in opposite orders. A cluster without Regent deadlocks too.
     */
    private void pinKafkasFetchers() throws InterruptedException {
        String key = "num.replica.fetchers";
        int fetchers = Integer.parseInt(setup.brokerSettings().get(key));
        for (int broker : Setup.BROKERS) {
            if (setup.runsKafka(broker) && !setup.brokerProtocol().equals("PLAINTEXT")) {
                operator().pin(broker, key, fetchers);
            }
        }
    }

    private void startLastingTraffic() throws InterruptedException {
        lasting = new Traffic(cluster, journal, topics.create(Topic.LASTING));
        setup.writers().forEach(writer -> lasting.addWriter(writer, setup.seed()));
        lasting.addReorderingWriter(states, setup.seed());
        setup.regents().forEach(broker -> lasting.addAcksOneWriter(broker, setup.seed()));
        setup.readers().forEach(lasting::addReader);
        lasting.addConsumer(IsolationLevel.READ_UNCOMMITTED, "");
        lasting.addConsumer(IsolationLevel.READ_COMMITTED, setup.consumerRack());
        Setup.BROKERS.forEach(broker -> lasting.addWatch(broker, states));
        Setup.BROKERS.forEach(broker -> lasting.addSpotReader(broker, BOTH_LEVELS, setup.seed()));
    }

    /**
     * Kafka 3.9.2 shows aborted records as committed after it has caught up with the transactions of several producers.
     * So those have a topic of their own, which is read with read_committed only from Regent's brokers.
     */
    private void startInterleavedTraffic() throws InterruptedException {
        interleaved = new Traffic(cluster, journal, topics.create(List.of(Topic.INTERLEAVED)));
        int id = setup.writers().size();
        for (Writer.Pace pace : INTERLEAVED_PACES) {
            interleaved.addWriter(
                    new Writer.Profile(id++, Writer.Kind.TRANSACTIONAL, "none", 512, 0), pace, setup.seed());
        }
        for (int broker : Setup.BROKERS) {
            interleaved.addSpotReader(
                    broker,
                    setup.runsKafka(broker) ? List.of(IsolationLevel.READ_UNCOMMITTED) : BOTH_LEVELS,
                    setup.seed());
        }
    }

    /**
     * Each incarnation of the topic gets other records, so that a log which has survived the deletion contradicts the
     * ledger.
     */
    private void startRecreatedTraffic() throws InterruptedException {
        recreated = new Traffic(cluster, journal, topics.create(List.of(Topic.RECREATED)));
        recreations++;
        recreated.addWriter(setup.writers().getFirst(), setup.seed() + recreations);
    }

    /** Starts clients that run until the next {@link #recreateTopic}. */
    void startRemoteClients(long seed) throws InterruptedException {
        remoteClients = new RemoteClients(setup, cluster, states, journal, recreated, seed);
        // The writer must have its epoch before the first cut, since a late InitProducerId would fence it.
        remoteClients.awaitTransactionAtCoordinator();
    }

    void recreateTopic() throws InterruptedException {
        recreated.audit(topics);
        recreated.close();
        topics.delete(Topic.RECREATED);
        startRecreatedTraffic();
    }

    void awaitReplacement(int leader) throws InterruptedException {
        journal.await(REPLACEMENT_WAIT, () -> states.ledBy(leader))
                .ifPresent(partition -> journal.note("    It still leads " + partition));
    }

    /**
     * What a thread does after its long wait for the disk stays visible to {@link IsrWatch}, as replication cannot undo
     * it at once.
     */
    void repairDisksBehindStalledLinks() {
        Setup.BROKERS.forEach(cluster::stallLink);
        for (int broker : Setup.BROKERS) {
            cluster.logDirs(broker).forEach(cluster.disks()::restore);
        }
    }

    void repairLinks() {
        Setup.BROKERS.forEach(cluster::restoreLink);
    }

    Cluster cluster() {
        return cluster;
    }

    Traffic traffic() {
        return lasting;
    }

    RemoteClients remoteClients() {
        return remoteClients;
    }

    GroupOffsets offsets() {
        return offsets;
    }

    DeletedKeys keys() {
        return keys;
    }

    Operator operator() {
        return new Operator(admin, cluster, journal);
    }

    Processes processes() {
        return new Processes(cluster, journal);
    }

    /** Delays an operation on the segments of these partitions, in whichever log directory they are. */
    void slowDown(int broker, List<TopicPartition> partitions, SlowDisks.Operation operation, int delayMs) {
        delay(broker, partitions, "\\.log$", operation, delayMs);
    }

    private void delay(
            int broker, List<TopicPartition> partitions, String suffix, SlowDisks.Operation operation, long delayMs) {
        // A log that was moved has been opened in a directory with a suffix.
        Pattern segments = Pattern.compile(partitions.stream()
                .map(partition -> Pattern.quote(partition.toString()))
                .collect(Collectors.joining("|", "^(", ")[./].*" + suffix)));
        cluster.logDirs(broker).forEach(logDir -> cluster.disks().delay(logDir, segments, Set.of(operation), delayMs));
    }

    @Override
    public void close() throws InterruptedException {
        try (states;
                keys;
                Traffic first = lasting;
                Traffic second = interleaved;
                Traffic third = recreated) {
            admin.close(Duration.ZERO);
        }
    }
}
