package io.regent.lab.compare;

import io.regent.admin.common.CommandFailure;
import io.regent.lab.drill.Drill;
import io.regent.lab.drill.DrillPlan;
import io.regent.lab.drill.load.Acks;
import io.regent.lab.drill.load.DrillWorkload;
import io.regent.lab.drill.report.DrillResult;
import io.regent.lab.drill.system.ClusterShape;
import io.regent.lab.drill.system.ClusterUnderTest;
import io.regent.lab.drill.system.DrilledSystem;
import io.regent.lab.drill.system.OwnCluster;
import io.regent.local.process.CleanUp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.utils.Utils;

/**
 * Takes one system through the comparison. An error becomes part of its result, so that the others are still measured.
 * Run once.
 */
final class SystemTrial {
    static final int BROKERS = 3;
    static final Duration IDLE = Duration.ofSeconds(5);

    // The defaults of a drill, so that its figures can be compared with these.
    private static final int PARTITIONS = 12;
    private static final long RECOVERY_TIMEOUT_MS = 120_000;

    private static final long KB_IN_MB = 1_024;

    private final String name;
    private final ElectionMethod election;
    private final Supplier<ClusterUnderTest> start;
    private final List<Scenario> scenarios;
    private final int rounds;
    private final List<StoredMetadata> metadata = new ArrayList<>();
    private Optional<SystemResult.Footprint> footprint = Optional.empty();
    private Optional<DrillResult> drilled = Optional.empty();

    SystemTrial(
            String name,
            ElectionMethod election,
            Supplier<ClusterUnderTest> start,
            List<Scenario> scenarios,
            int rounds) {
        this.name = name;
        this.election = election;
        this.start = start;
        this.scenarios = scenarios;
        this.rounds = rounds;
    }

    /** On a cluster that it starts on this machine. */
    static SystemTrial local(
            DrilledSystem system, boolean secure, ElectionMethod election, List<Scenario> scenarios, int rounds) {
        ClusterShape shape = new ClusterShape(BROKERS, 1, 1, false, false, secure, Map.of(), false);
        return new SystemTrial(
                system.name() + (secure ? ", secured" : ""),
                election,
                () -> system.start(shape, line -> {}),
                scenarios,
                rounds);
    }

    /** Its start, and each round. The seconds are those of two cores; Apache Kafka's are mostly timeouts and starts. */
    List<Progress.Task> tasks() {
        boolean quick = election == ElectionMethod.REGENT;
        List<Progress.Task> tasks = new ArrayList<>();
        tasks.add(new Progress.Task(name + ": Start, memory and metadata", scenarios.isEmpty() ? 1 : quick ? 20 : 35));
        eachRound()
                .forEach(scenario -> tasks.add(new Progress.Task(
                        name + ": " + scenario.title, quick ? 11 : scenario == Scenario.SHUTDOWN ? 20 : 30)));
        return tasks;
    }

    private List<Scenario> eachRound() {
        return scenarios.stream()
                .flatMap(scenario -> Collections.nCopies(rounds, scenario).stream())
                .toList();
    }

    /** @param begins is given the index of each of the {@link #tasks} */
    SystemResult run(IntConsumer begins) {
        begins.accept(0);
        Optional<String> error = Optional.empty();
        try (ClusterUnderTest cluster = start.get()) {
            if (cluster instanceof OwnCluster own) {
                footprint = Optional.of(whenIdle(own));
            }
            metadata.add(MetadataReader.read(cluster, Optional.empty()));
            if (!scenarios.isEmpty()) {
                drill(cluster, begins);
            }
        } catch (CommandFailure | KafkaException e) {
            error = Optional.of(String.valueOf(e.getMessage()));
        }
        return new SystemResult(name, election, footprint, List.copyOf(metadata), eachRound(), drilled, error);
    }

    private static SystemResult.Footprint whenIdle(OwnCluster cluster) {
        Utils.sleep(IDLE.toMillis());
        return new SystemResult.Footprint(
                cluster.startMs(), cluster.brokersResidentKb() / KB_IN_MB, cluster.zooKeeperResidentKb() / KB_IN_MB);
    }

    private void drill(ClusterUnderTest cluster, IntConsumer begins) {
        DrillWorkload load = DrillWorkload.onNewTopic(
                PARTITIONS,
                (short) BROKERS,
                BROKERS - 1,
                PARTITIONS * DrillWorkload.DEFAULT_RATE_PER_PARTITION,
                Acks.ALL,
                false,
                false);
        DrillPlan plan = new DrillPlan(
                scenarios.stream().map(scenario -> scenario.step(rounds)).toList(), RECOVERY_TIMEOUT_MS);
        AtomicInteger task = new AtomicInteger();
        Drill drill = Drill.quiet(cluster, load, plan, heading -> begins.accept(task.incrementAndGet()));
        try (CleanUp topics =
                new CleanUp("compare-topics", cluster instanceof OwnCluster ? () -> {} : drill::deleteTopics)) {
            drilled = Optional.of(drill.run());
            metadata.add(MetadataReader.read(cluster, Optional.of(load.topic())));
        }
    }
}
