package io.regent.lab.bench;

import io.regent.lab.bench.broker.BenchBroker;
import io.regent.local.cluster.NodeName;
import io.regent.local.process.ProcessTable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.ToLongFunction;

/**
 * Measures how a standby follows changes: while a broker that leads a third of the partitions dies and returns, the
 * time until the standby's topic cache is current again, and how many znodes it reads. Then the standby takes over
 * shortly after another such death.
 *
 * <p>One thread.
 */
final class StandbyTrial {

    /** The controller may still be committing and announcing the elections then. */
    private static final long MOMENT_NANOS = TimeUnit.MILLISECONDS.toNanos(1_000);

    private final TestBed bed;
    private final Samples samples;
    private final TakeoverTrial takeovers;
    /** Its samples are dropped: the same events are already measured without a standby. */
    private final BrokerTrial brokers;

    StandbyTrial(TestBed bed, Samples samples, TakeoverTrial takeovers) {
        this.bed = bed;
        this.samples = samples;
        this.takeovers = takeovers;
        this.brokers = new BrokerTrial(bed, new Samples());
    }

    /** Each of the brokers leads a third of the partitions. The first one returns, the second one does not. */
    void run(BenchBroker first, BenchBroker second) {
        NodeName standby = Nodes.other(bed.controller());
        takeovers.standBy(standby);
        if (TopicCacheWatch.isPossible(bed.nodes().pidOf(standby))) {
            watch(standby, brokers::kill, first, ControllerFigure.KEEP_UP_DEATH, ControllerFigure.KEEP_UP_DEATH_READ);
            watch(
                    standby,
                    brokers::restart,
                    first,
                    ControllerFigure.KEEP_UP_RETURN,
                    ControllerFigure.KEEP_UP_RETURN_READ);
        } else {
            brokers.kill(first);
            bed.settle();
            brokers.restart(first);
            bed.settle();
        }
        int[] leaderEpochsAfter = brokers.killWithoutWaiting(second);
        LockSupport.parkNanos(MOMENT_NANOS);
        takeovers.killController(
                ControllerFigure.KEEP_UP_CONTROLLER, ControllerFigure.KEEP_UP_TAKEOVER, leaderEpochsAfter);
    }

    private void watch(
            NodeName standby,
            ToLongFunction<BenchBroker> event,
            BenchBroker broker,
            ControllerFigure warm,
            ControllerFigure read) {
        long pid = bed.nodes().pidOf(standby);
        long cpuBefore = ProcessTable.cpuMs(pid);
        try (TopicCacheWatch watch = TopicCacheWatch.of(pid)) {
            long began = event.applyAsLong(broker);
            bed.settle();
            TopicCacheWatch.Seen seen = watch.seen();
            samples.addNanos(warm, Math.max(0, seen.warmAtNanos() - began));
            samples.add(read, (double) seen.read());
            samples.add(ControllerFigure.KEEP_UP_CPU, (double) (ProcessTable.cpuMs(pid) - cpuBefore));
        }
    }
}
