package io.regent.it.failover;

import com.google.common.util.concurrent.Uninterruptibles;
import io.regent.it.fixtures.AckedLoad;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.PeerProcess;
import io.regent.it.host.ColdJvms;
import io.regent.lab.node.KafkaLauncher;
import io.regent.local.process.ProcessTable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Prints what heartbeats cost among three and among thirty real brokers with the quick compiler. It limits no time.
 * {@code -Dsystems=regent,no_heartbeats,kafka} selects the systems, {@code -Dbrokers=N} the larger size, and
 * {@code -Dkills=N} the number of killed controllers.
 */
@Tag("long")
@Tag("alone")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
@ColdJvms
class HeartbeatCostIT {
    private static final int FEW = 3;
    private static final int KILLS = Integer.getInteger("kills", 3);

    /** The system counts a process's time in steps of 10 ms, which an idle broker takes about a second to use. */
    private static final Duration MEASURED = Duration.ofSeconds(10);

    private static final Duration SETTLING_STEP = Duration.ofSeconds(4);
    private static final int MAX_SETTLING_STEPS = 15;

    /** The work of the start is over when a step differs from the previous one by no more than this share. */
    private static final double SETTLED = 0.25;

    private enum Measured {
        REGENT,
        NO_HEARTBEATS,
        KAFKA;

        ItCluster start(int brokers) throws IOException {
            return ManyBrokers.start(
                    brokers,
                    this == KAFKA ? new KafkaLauncher(PeerProcess.libraries("kafka-3.9")) : ManyBrokers.regent(),
                    this == NO_HEARTBEATS ? Map.of("regent.failure.silence.timeout.ms", "0") : Map.of());
        }
    }

    private final Map<String, Map<Measured, Double>> figures = new LinkedHashMap<>();

    @Test
    void idleBrokersAndKilledControllersAreMeasuredInOneRun() throws Exception {
        try {
            for (String name :
                    System.getProperty("systems", "regent,no_heartbeats,kafka").split(",", -1)) {
                measure(Measured.valueOf(name.toUpperCase(Locale.ROOT)));
            }
        } finally {
            figures.forEach(HeartbeatCostIT::print);
        }
    }

    private void measure(Measured system) throws Exception {
        String idle = "processor time of an idle broker for each second";
        try (ItCluster cluster = system.start(FEW)) {
            note(FEW, idle, system, settledCpuMs(cluster));
        }
        try (ItCluster cluster = system.start(ManyBrokers.COUNT)) {
            note(ManyBrokers.COUNT, idle, system, settledCpuMs(cluster));
            if (system != Measured.KAFKA && KILLS > 0) {
                note(
                        ManyBrokers.COUNT,
                        "longest wait for a write with a killed controller",
                        system,
                        medianWaitMs(cluster));
            }
        }
    }

    private static double settledCpuMs(ItCluster cluster) {
        double previous = cpuMsPerSecond(cluster, SETTLING_STEP);
        for (int step = 1; step < MAX_SETTLING_STEPS; step++) {
            double current = cpuMsPerSecond(cluster, SETTLING_STEP);
            if (Math.abs(current - previous) <= SETTLED * previous) {
                break;
            }
            previous = current;
        }
        return cpuMsPerSecond(cluster, MEASURED);
    }

    /** The mean of all brokers. */
    private static double cpuMsPerSecond(ItCluster cluster, Duration time) {
        List<Long> pids =
                cluster.local().brokers().stream().map(cluster.local()::pidOf).toList();
        long startNanos = System.nanoTime();
        long beforeMs = pids.stream().mapToLong(ProcessTable::cpuMs).sum();
        Uninterruptibles.sleepUninterruptibly(time);
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        return (pids.stream().mapToLong(ProcessTable::cpuMs).sum() - beforeMs) / seconds / pids.size();
    }

    private static double medianWaitMs(ItCluster cluster) throws Exception {
        List<Long> waitsMs = new ArrayList<>();
        try (AckedLoad load = ManyBrokers.startLoad(cluster)) {
            // The first writes run code for the first time, which is no cost of a failover.
            ManyBrokers.awaitWrites(load);
            for (int kill = 0; kill < KILLS; kill++) {
                ManyBrokers.heal(cluster, load);
                cluster.kill(cluster.controller().brokerId());
                waitsMs.add(ManyBrokers.awaitWrites(load).toMillis());
            }
            load.stopAndVerify();
        }
        System.out.printf("Among %d brokers, the waits of the single kills: %s ms%n", ManyBrokers.COUNT, waitsMs);
        return waitsMs.stream().sorted().toList().get(KILLS / 2).doubleValue();
    }

    private void note(int brokers, String figure, Measured system, double ms) {
        figures.computeIfAbsent("Among " + brokers + " brokers, " + figure, key -> new EnumMap<>(Measured.class))
                .put(system, ms);
    }

    private static void print(String figure, Map<Measured, Double> bySystem) {
        Double regent = bySystem.get(Measured.REGENT);
        bySystem.forEach((system, ms) -> System.out.printf(
                "%s: %s %.1f ms%s%n",
                figure,
                system,
                ms,
                regent == null || system == Measured.REGENT
                        ? ""
                        : " (REGENT / %s = %.2f)".formatted(system, regent / ms)));
    }
}
