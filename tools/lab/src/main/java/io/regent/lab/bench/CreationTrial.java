package io.regent.lab.bench;

import io.regent.lab.bench.broker.BenchBroker;
import io.regent.lab.bench.broker.Catalog;
import io.regent.lab.bench.broker.StateRequest;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * Creates a topic, and measures the time until all brokers have received it.
 *
 * <p>One thread.
 */
record CreationTrial(TestBed bed) {

    /**
     * How long it took.
     *
     * @param responseNanos from the request to its response
     * @param allSentNanos from the request until each broker has received each partition by UpdateMetadata, and each
     *     replica by LeaderAndIsr
     */
    record Times(long responseNanos, long allSentNanos) {}

    Times create(String name, int partitions) {
        Catalog.Topic topic = bed.catalog().add(name, partitions);
        List<int[]> replicas = new ArrayList<>();
        BitSet numbers = new BitSet();
        for (int p = topic.first(); p < topic.first() + partitions; p++) {
            replicas.add(bed.catalog().replicas(p));
            numbers.set(p);
        }
        AwaitedEvents received = new AwaitedEvents();
        for (BenchBroker broker : bed.runningBrokers()) {
            received.add(
                    "broker " + broker.id() + " by UpdateMetadata",
                    broker.received().expect(StateRequest.UPDATE_METADATA, numbers, 0, null));
            received.add(
                    "broker " + broker.id() + " by LeaderAndIsr",
                    broker.received().expect(StateRequest.LEADER_AND_ISR, bed.hosted(broker, numbers), 0, null));
        }
        try (ControllerClient controller = ControllerClient.connect(bed)) {
            long began = System.nanoTime();
            controller.createTopic(name, replicas);
            long responded = System.nanoTime();
            return new Times(responded - began, bed.await(received) - began);
        }
    }
}
