package io.regent.lab.bench;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.ZooKeeperView;
import io.regent.lab.bench.broker.Catalog;
import io.regent.lab.bench.broker.StateRequest;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.TopicId;
import io.regent.metadata.znode.BadZnodeException;
import io.regent.metadata.znode.PartitionStateZnode;
import java.util.List;
import java.util.function.IntConsumer;
import org.apache.kafka.common.Uuid;
import org.apache.zookeeper.data.Stat;

/**
 * Measures small changes in a cluster of many partitions: their cost should not depend on the number of partitions.
 *
 * <p>One thread.
 */
record SmallTrials(TestBed bed, Samples samples) {

    /** @param round part of the names of the created topics */
    void run(int round) {
        try (BusyTimeMeter clock = BusyTimeMeter.of(bed.nodes().pidOf(bed.controller()))) {
            int offset = (round - 1) * BenchSettings.SMALL_EVENTS;
            timed(clock, ControllerFigure.ALTER_PARTITION_BUSY, i -> alterPartition(offset + i));
            timed(clock, ControllerFigure.ONE_TOPIC_BUSY, i -> createTopic("one-" + round + "-" + i));
            timed(clock, ControllerFigure.EMPTY_BROKER_BUSY, i -> startEmptyBroker());
        }
    }

    private void timed(BusyTimeMeter clock, ControllerFigure busy, IntConsumer event) {
        for (int i = 0; i < BenchSettings.SMALL_EVENTS; i++) {
            double before = clock.busyMs();
            event.accept(i);
            bed.settle();
            double took = clock.busyMs() - before;
            if (took > 0) {
                samples.add(busy, took);
            }
            if (bed.spare().isRunning()) {
                bed.spare().close();
                bed.settle();
            }
        }
    }

    private void alterPartition(int which) {
        List<Catalog.Topic> topics = bed.catalog().topics();
        for (int i = 0; i < topics.size(); i++) {
            if (shrinkOneIsr(topics.get((which + i) % topics.size()))) {
                return;
            }
        }
        throw new CommandFailure("no partition has a follower that could leave its ISR; raise --partitions");
    }

    private boolean shrinkOneIsr(Catalog.Topic topic) {
        // The catalog lacks the ids of the topics that the controller has created.
        if (topic.id().equals(TopicId.NONE)) {
            return false;
        }
        for (int number = 0; number < topic.partitions(); number++) {
            PartitionState state = read(new PartitionId(topic.name(), number));
            if (bed.catalog().canSpareLastMember(topic.first() + number, state.isr())
                    && bed.broker(state.leader()).isRunning()) {
                try (ControllerClient controller = ControllerClient.connect(bed)) {
                    Uuid id = new Uuid(
                            topic.id().mostSignificantBits(), topic.id().leastSignificantBits());
                    long began = System.nanoTime();
                    controller.shrinkIsr(bed.broker(state.leader()), id, number, state);
                    samples.addNanos(ControllerFigure.ALTER_PARTITION, System.nanoTime() - began);
                    return true;
                }
            }
        }
        return false;
    }

    private PartitionState read(PartitionId partition) {
        Stat stat = new Stat();
        String path = PartitionStateZnode.path(partition);
        byte[] data = ZooKeeperView.call(
                "read " + path, () -> bed.client().getData().storingStatIn(stat).forPath(path));
        try {
            return PartitionStateZnode.decode(partition, data, stat.getVersion());
        } catch (BadZnodeException e) {
            throw new CommandFailure("the controller wrote an unreadable znode: " + e.getMessage(), e);
        }
    }

    private void createTopic(String name) {
        samples.addNanos(
                ControllerFigure.ONE_TOPIC,
                new CreationTrial(bed).create(name, 1).allSentNanos());
    }

    private void startEmptyBroker() {
        long began = System.nanoTime();
        AwaitedEvents received = new AwaitedEvents()
                .add(
                        "the empty broker by UpdateMetadata",
                        bed.spare().received().expect(StateRequest.UPDATE_METADATA, bed.allPartitions(), 0, null));
        bed.spare().start();
        samples.addNanos(ControllerFigure.EMPTY_BROKER, bed.await(received) - began);
    }
}
