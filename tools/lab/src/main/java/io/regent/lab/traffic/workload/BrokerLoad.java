package io.regent.lab.traffic.workload;

import io.regent.admin.common.CommandFailure;
import io.regent.lab.drill.system.OwnCluster;
import io.regent.lab.node.Waiting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.IntStream;

/** The producers and consumers of a workload, on a topic of their own. */
final class BrokerLoad implements Load {
    static final int CONSUMERS = 100;

    /** The partitions of each consumer: ten groups of ten consumers read 1,000 partitions. */
    static final int FOLLOWED = 100;

    /** Far more than a broker keeps in its own memory. */
    private static final long BACKLOG_BYTES = 256 << 20;

    private final Writes writes;
    private final LoadTopic topic;
    private final LoadSetup handshake;
    private final Ledger acknowledged;
    private final List<FetchCaller> followers = new ArrayList<>();
    private Driver driver;
    private boolean writing = true;

    /** Creates the topic. */
    BrokerLoad(OwnCluster cluster, Writes writes) {
        this.writes = writes;
        this.topic = LoadTopic.create(cluster, writes.partitions());
        this.handshake = LoadSetup.with(cluster.clients(), topic.leaderOf(0), writes.connections());
        this.acknowledged = new Ledger(writes.partitions());
        this.driver = new Driver(cluster.clientSettings());
    }

    static BrokerLoad open(OwnCluster cluster, Workload workload) {
        BrokerLoad load = new BrokerLoad(cluster, workload.writes);
        try {
            load.connectProducers();
            if (workload.kind == Workload.Kind.TAIL) {
                load.connectFollowers();
            } else if (workload.kind == Workload.Kind.CATCH_UP) {
                load.replaceProducersByReader();
            }
            return load;
        } catch (RuntimeException e) {
            load.close();
            throw e;
        }
    }

    void connectProducers() {
        int brokers = topic.cluster().brokerPids().size();
        for (int connection = 0; connection < writes.connections(); connection++) {
            long producerId = handshake.producerIds().get(connection);
            List<List<Integer>> requests = writes.requestsOf(connection, brokers);
            List<ProduceFrame> frames = requests.stream()
                    .map(partitions ->
                            new ProduceFrame(topic.name(), partitions, writes, producerId, handshake.produceVersion()))
                    .toList();
            driver.addSender(
                    topic.leaderOf(requests.getFirst().getFirst()),
                    new ProduceCaller(frames, handshake.produceVersion(), acknowledged));
        }
        // The first acknowledgements wait until the followers have created their logs.
        write(writes.connections() * writes.payloadBytes());
        awaitReplicas();
    }

    /** Waits until the replicas have all acknowledged records, which a response to {@code acks=1} may precede. */
    private void awaitReplicas() {
        if (writes.acksOne()) {
            topic.awaitCommitted(acknowledged.records());
        }
    }

    /** Writes values of this size in all, as fast as possible. */
    void write(long bytes) {
        var _ = driver.run(Waiting.FOR_TOPICS, Driver.UNPACED, Math.ceilDiv(bytes, writes.payloadBytes()));
    }

    private void connectFollowers() {
        int groupSize = writes.partitions() / FOLLOWED;
        for (int consumer = 0; consumer < CONSUMERS; consumer++) {
            List<Integer> partitions = IntStream.iterate(consumer % groupSize, partition -> partition + groupSize)
                    .limit(FOLLOWED)
                    .boxed()
                    .toList();
            FetchCaller follower = new FetchCaller(topic, partitions, handshake.fetchVersion(), OptionalLong.empty());
            followers.add(follower);
            driver.addListener(topic.leaderOf(0), follower);
        }
        // Each consumer gets a record, and so has its session.
        write(groupSize * writes.payloadBytes());
        awaitFollowers();
    }

    private void awaitFollowers() {
        long expected = acknowledged.records() * followers.size() * FOLLOWED / writes.partitions();
        if (!driver.listenUntil(
                () -> followers.stream().mapToLong(FetchCaller::records).sum() == expected)) {
            throw new CommandFailure("the consumers did not get all records that were acknowledged");
        }
    }

    private void replaceProducersByReader() {
        write(BACKLOG_BYTES);
        writing = false;
        driver.close();
        driver = new Driver(topic.cluster().clientSettings());
        driver.addSender(
                topic.leaderOf(0),
                new FetchCaller(topic, List.of(0), handshake.fetchVersion(), OptionalLong.of(acknowledged.records())));
    }

    /** How many were acknowledged. */
    long records() {
        return acknowledged.records();
    }

    LoadTopic topic() {
        return topic;
    }

    @Override
    public Tally run(Duration time, int pace) {
        return driver.run(time, pace, writing ? Math.ceilDiv(bytesLeft(), writes.payloadBytes()) : Long.MAX_VALUE);
    }

    private long bytesLeft() {
        return MAX_BYTES - acknowledged.records() * writes.valueBytes();
    }

    @Override
    public boolean isFull() {
        return bytesLeft() < MIN_FREE_BYTES;
    }

    @Override
    public long check() {
        awaitFollowers();
        awaitReplicas();
        topic.check(acknowledged::differenceFrom);
        return acknowledged.records();
    }

    @Override
    public void delete() {
        driver.close();
        topic.delete();
    }

    @Override
    public void close() {
        driver.close();
    }
}
