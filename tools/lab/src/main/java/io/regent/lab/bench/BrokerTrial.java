package io.regent.lab.bench;

import io.regent.lab.bench.broker.BenchBroker;
import io.regent.lab.bench.broker.Catalog;
import io.regent.lab.bench.broker.ReceivedStates;
import io.regent.lab.bench.broker.StateRequest;
import io.regent.metadata.znode.BrokerZnode;
import java.util.BitSet;
import java.util.concurrent.CompletableFuture;

/**
 * Measures the death and the return of a broker that leads a third of the partitions: the time until the other brokers,
 * or the returned one, have received the changes.
 *
 * <p>One thread.
 */
record BrokerTrial(TestBed bed, Samples samples) {

    /** Measures from the end of the broker's registration, and returns that time ({@link System#nanoTime()}). */
    long kill(BenchBroker victim) {
        BitSet led = new BitSet();
        int[] minLeaderEpochs = leaderEpochsAfter(victim, led);
        CompletableFuture<Long> gone = bed.znodeEvents().deletion(BrokerZnode.path(victim.id()));
        AwaitedEvents leaders = new AwaitedEvents();
        AwaitedEvents all = new AwaitedEvents();
        for (BenchBroker broker : bed.runningBrokers()) {
            if (broker != victim) {
                String name = "broker " + broker.id();
                leaders.add(
                        name + " by LeaderAndIsr",
                        broker.received()
                                .expect(
                                        StateRequest.LEADER_AND_ISR,
                                        takenOver(broker, victim, led),
                                        0,
                                        minLeaderEpochs));
                all.add(
                        name + " by UpdateMetadata",
                        broker.received().expect(StateRequest.UPDATE_METADATA, led, 0, minLeaderEpochs));
            }
        }
        victim.close();
        long began = bed.await(new AwaitedEvents().add("the deletion of its registration", gone));
        long leadersReceived = bed.await(leaders);
        samples.addNanos(ControllerFigure.DEATH_LEADERS, leadersReceived - began);
        samples.addNanos(ControllerFigure.DEATH_ALL_SENT, Math.max(leadersReceived, bed.await(all)) - began);
        return began;
    }

    /**
     * Ends the broker without waiting for the controller. Returns, by partition, the lowest leader epoch after the
     * elections.
     */
    int[] killWithoutWaiting(BenchBroker victim) {
        int[] minLeaderEpochs = leaderEpochsAfter(victim, new BitSet());
        victim.close();
        return minLeaderEpochs;
    }

    private int[] leaderEpochsAfter(BenchBroker victim, BitSet led) {
        int[] minLeaderEpochs = new int[bed.catalog().capacity()];
        ReceivedStates known = nextLeader(victim, 0).received();
        bed.allPartitions().stream()
                .filter(p -> known.leader(StateRequest.UPDATE_METADATA, p) == victim.id())
                .forEach(p -> {
                    led.set(p);
                    minLeaderEpochs[p] = known.leaderEpoch(StateRequest.UPDATE_METADATA, p) + 1;
                });
        return minLeaderEpochs;
    }

    private BitSet takenOver(BenchBroker broker, BenchBroker victim, BitSet led) {
        BitSet takenOver = new BitSet();
        led.stream().filter(p -> nextLeader(victim, p) == broker).forEach(takenOver::set);
        return takenOver;
    }

    /**
     * The leader after the victim: the next replica that runs. It is in sync, as the brokers above
     * {@link Catalog#LEADERS} never stop.
     */
    private BenchBroker nextLeader(BenchBroker victim, int partition) {
        for (int replica : bed.catalog().replicas(partition)) {
            BenchBroker broker = bed.broker(replica);
            if (broker != victim && (replica > Catalog.LEADERS || broker.isRunning())) {
                return broker;
            }
        }
        throw new IllegalStateException("partition " + partition + " has no other replica");
    }

    /** Measures from the broker's registration, and returns that time ({@link System#nanoTime()}). */
    long restart(BenchBroker broker) {
        CompletableFuture<Long> registered = bed.znodeEvents().creation(BrokerZnode.path(broker.id()));
        BitSet all = bed.allPartitions();
        AwaitedEvents received = new AwaitedEvents()
                .add(
                        "broker " + broker.id() + " by UpdateMetadata",
                        broker.received().expect(StateRequest.UPDATE_METADATA, all, 0, null))
                .add(
                        "broker " + broker.id() + " by LeaderAndIsr",
                        broker.received().expect(StateRequest.LEADER_AND_ISR, bed.hosted(broker, all), 0, null));
        broker.start();
        long began = bed.await(new AwaitedEvents().add("its registration", registered));
        samples.addNanos(ControllerFigure.RETURN_ALL_SENT, bed.await(received) - began);
        return began;
    }
}
