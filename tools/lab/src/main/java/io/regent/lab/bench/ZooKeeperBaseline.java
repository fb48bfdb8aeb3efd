package io.regent.lab.bench;

import io.regent.lab.bench.broker.Catalog;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import io.regent.metadata.znode.PartitionStateZnode;
import io.regent.metadata.znode.TopicZnode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.Op;

/**
 * Measures ZooKeeper without a controller: reading all partition states, and writing a third of them.
 *
 * <p>One thread. Changes only the versions of the states.
 */
record ZooKeeperBaseline(Catalog catalog, CuratorFramework client) {
    private static final int BATCH = 500;
    private static final int MULTIS_IN_FLIGHT = 4;

    /** ZooKeeper's default limit of queued requests ({@code globalOutstandingLimit}). */
    private static final int READS_IN_FLIGHT = 1_000;

    /**
     * The measured times in nanoseconds.
     *
     * @param multiReads reading all states with multis of {@value #BATCH}
     * @param singleReads reading all states with one getData each, pipelined
     * @param multiWrites writing a third of the states with multis of {@value #BATCH}, with one version check each
     */
    record Times(long multiReads, long singleReads, long multiWrites) {}

    Times measure() {
        List<String> states = new ArrayList<>(catalog.size());
        for (Catalog.Topic topic : catalog.topics()) {
            for (int p = 0; p < topic.partitions(); p++) {
                states.add(PartitionStateZnode.path(new PartitionId(topic.name(), p)));
            }
        }
        return new Times(
                timed(() -> readBatches(states)), timed(() -> readEach(states)), timed(() -> writeThird(states)));
    }

    private static long timed(Runnable work) {
        long began = System.nanoTime();
        work.run();
        return System.nanoTime() - began;
    }

    private void readBatches(List<String> states) {
        InFlight calls = new InFlight(client, MULTIS_IN_FLIGHT);
        AtomicInteger read = new AtomicInteger();
        for (int from = 0; from < states.size(); from += BATCH) {
            List<Op> batch = new ArrayList<>(BATCH);
            states.subList(from, Math.min(from + BATCH, states.size())).forEach(path -> batch.add(Op.getData(path)));
            calls.multi(batch, results -> read.addAndGet(results.size()));
        }
        calls.await();
        if (read.get() != states.size()) {
            throw new IllegalStateException("read " + read + " of " + states.size() + " states");
        }
    }

    private void readEach(List<String> states) {
        InFlight calls = new InFlight(client, READS_IN_FLIGHT);
        states.forEach(calls::getData);
        calls.await();
    }

    private void writeThird(List<String> states) {
        InFlight calls = new InFlight(client, MULTIS_IN_FLIGHT);
        List<Op> batch = guarded();
        for (int partition = 0; partition < states.size(); partition += Catalog.LEADERS) {
            Replicas replicas = Replicas.of(catalog.replicas(partition));
            byte[] state = PartitionStateZnode.encode(PartitionState.first(replicas.get(0), replicas, 0));
            batch.add(Op.setData(states.get(partition), state, 0));
            if (batch.size() > BATCH) {
                calls.multi(batch, results -> {});
                batch = guarded();
            }
        }
        calls.multi(batch, results -> {});
        calls.await();
    }

    /**
     * A controller's multis check {@code /controller_epoch}. It does not exist yet, so check the parent of the topics.
     */
    private static List<Op> guarded() {
        List<Op> batch = new ArrayList<>(BATCH + 1);
        batch.add(Op.check(TopicZnode.PARENT, 0));
        return batch;
    }
}
