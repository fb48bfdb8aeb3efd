package io.regent.lab.bench;

import io.regent.admin.common.CommandFailure;
import io.regent.lab.bench.broker.BenchBroker;
import io.regent.lab.bench.broker.Catalog;
import io.regent.lab.node.ProcessMemory;
import io.regent.local.cluster.NodeName;
import io.regent.local.node.NodeLauncher;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Runs all measurements of one system, with its own ZooKeeper.
 *
 * <p>One thread.
 */
final class ControllerTrial {
    private static final double KB_PER_MB = 1024;
    private static final double NANOS_PER_S = 1e9;

    private final TestBed bed;
    private final Consumer<String> progress;
    private final Samples samples = new Samples();
    private final Map<String, CpuMeter.Used> processorTimes = new LinkedHashMap<>();
    private final TakeoverTrial takeovers;
    private final BrokerTrial brokers;

    /**
     * The results.
     *
     * @param processorTimes by step: the processor time until the cluster was idle again
     */
    record Result(
            String name,
            Samples samples,
            ZooKeeperBaseline.Times baseline,
            Map<String, CpuMeter.Used> processorTimes,
            ReceivedStateCheck.Result verification) {}

    private ControllerTrial(TestBed bed, Consumer<String> progress) {
        this.bed = bed;
        this.progress = progress;
        this.takeovers = new TakeoverTrial(bed, samples);
        this.brokers = new BrokerTrial(bed, samples);
    }

    /**
     * Runs all measurements.
     *
     * @param progress receives one line after each step
     * @throws CommandFailure when a step exceeds its timeout or a node's process ends
     */
    static Result run(String name, NodeLauncher launcher, BenchSettings settings, Consumer<String> progress) {
        Consumer<String> lines = line -> progress.accept(name + ": " + line);
        long began = System.nanoTime();
        try (TestBed bed = TestBed.open(directoryOf(name), launcher, settings, lines)) {
            lines.accept(String.format(
                    Locale.ROOT, "ZooKeeper filled in %.1f s", (System.nanoTime() - began) / NANOS_PER_S));
            ZooKeeperBaseline.Times baseline = new ZooKeeperBaseline(bed.catalog(), bed.client()).measure();
            ControllerTrial trial = new ControllerTrial(bed, lines);
            trial.runAll();
            return new Result(name, trial.samples, baseline, trial.processorTimes, ReceivedStateCheck.of(bed));
        }
    }

    private static String directoryOf(String name) {
        return name.toLowerCase(Locale.ROOT).replace(' ', '-');
    }

    private void runAll() {
        timed("cold start", () -> takeovers.cold(Nodes.FIRST));
        for (int round = 1; round <= bed.settings().rounds(); round++) {
            round(round);
        }
        if (bed.settings().keepUp()) {
            timed(
                    "a standby that keeps up",
                    Nodes.other(bed.controller()),
                    () -> new StandbyTrial(bed, samples, takeovers)
                            .run(bed.broker(Catalog.LEADERS - 1), bed.broker(Catalog.LEADERS)));
        }
        addPeakMemory(ControllerFigure.PEAK);
        if (bed.settings().powerCut()) {
            takeovers.cutPower();
            timed("return after a power cut", takeovers::returnAfterPowerCut);
            addPeakMemory(ControllerFigure.POWER_CUT_PEAK);
        }
    }

    private void addPeakMemory(ControllerFigure figure) {
        ProcessMemory.peakKb(bed.nodes().pidOf(bed.controller()))
                .ifPresent(peakKb -> samples.add(figure, peakKb / KB_PER_MB));
    }

    private void round(int round) {
        NodeName standby = Nodes.other(bed.controller());
        BenchBroker victim = bed.broker(round);
        takeovers.standBy(standby);
        timed("takeover " + round, standby, takeovers::killController);
        samples.add(
                ControllerFigure.RESIDENT, ProcessMemory.residentKb(bed.nodes().pidOf(bed.controller())) / KB_PER_MB);
        timed("death of broker " + victim.id(), () -> brokers.kill(victim));
        timed("return of broker " + victim.id(), () -> brokers.restart(victim));
        timed("topic " + round + " of " + bed.settings().created() + " partitions", () -> {
            CreationTrial.Times times = new CreationTrial(bed)
                    .create("many-" + round, bed.settings().created());
            samples.addNanos(ControllerFigure.CREATE_ANSWERED, times.responseNanos());
            samples.addNanos(ControllerFigure.CREATE_ALL_SENT, times.allSentNanos());
        });
        timed("small things " + round, () -> new SmallTrials(bed, samples).run(round));
    }

    /** @param what the name of the step. It is a key in the JSON file, so scripts depend on it. */
    private void timed(String what, Runnable work) {
        timed(what, bed.controller(), work);
    }

    private void timed(String what, NodeName controller, Runnable work) {
        CpuMeter.Used before = bed.cpu().used(controller);
        Map<ControllerFigure, Integer> measured = samples.counts();
        long began = System.nanoTime();
        work.run();
        bed.settle();
        CpuMeter.Used used = bed.cpu().used(controller).since(before);
        processorTimes.put(what, used);
        progress.accept(String.format(
                Locale.ROOT,
                "%s (%s), %.1f s until quiet; %s",
                what,
                samples.newTimes(measured),
                (System.nanoTime() - began) / NANOS_PER_S,
                used));
    }
}
