package io.regent.it.cost;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.it.cost.Workload.Operation;
import io.regent.it.fixtures.Certificates;
import io.regent.it.host.ColdJvms;
import io.regent.lab.paired.Party;
import io.regent.lab.paired.Rounds;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Prints the CPU time that a broker of Regent and one of Apache Kafka need for each workload, measured in pairs. It
 * limits no time. The time of ZooKeeper is not counted. These system properties change the run:
 *
 * <ul>
 *   <li>{@code workloads}: names of areas, or regular expressions for names of workloads, separated by commas.
 *   <li>{@code systems}: {@code kafka} for Kafka 3.9, which is the default, and {@code kraft} for Kafka 4. This build
 *       is always measured, and {@code regent} selects only it.
 *   <li>{@code other}: the directory of another Regent, which is then measured too.
 *   <li>{@code scale}: a factor for the numbers of topics, ACLs and so on.
 *   <li>{@code secured=true}: the requests use TLS, and their user depends on ACLs.
 *   <li>{@code warm.ms}: the limit of a workload's warm-up, for all systems together.
 *   <li>{@code rounds} and {@code slice.ms}: how often and how long each system has the load.
 *   <li>{@code jfr}: a directory that gets a flight recording of Regent for each workload. That adds to Regent's time.
 * </ul>
 */
@Tag("long")
@Tag("alone")
@ColdJvms
class RequestCostIT {
    private static final int FIRST_WARM_UP_FACTOR = 5;

    private final Options options = Options.ofProperties();
    private final List<RunningSystem> systems = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();

    /** The areas whose work lasts beyond their requests come last. */
    private Map<String, List<Workload>> areas() {
        Map<String, List<Workload>> areas = new LinkedHashMap<>();
        areas.put("cluster", ClusterWorkloads.all());
        areas.put("groups", GroupWorkloads.all());
        areas.put("transactions", TransactionWorkloads.all());
        areas.put("security", SecurityWorkloads.all(options));
        areas.put("reads", ReadWorkloads.all());
        areas.put("writes", WriteWorkloads.all());
        areas.put("configs", ConfigWorkloads.all());
        areas.put("topics", TopicWorkloads.all());
        return areas;
    }

    @Test
    @Timeout(value = 2, unit = TimeUnit.HOURS)
    void eachWorkloadIsMeasuredOnAllSystemsInOneRun(@TempDir Path directory) throws Exception {
        List<Workload> selected = new ArrayList<>();
        areas().forEach((area, all) ->
                all.stream().filter(workload -> options.selects(area, workload)).forEach(selected::add));
        assertThat(selected).as("the selected workloads").isNotEmpty();

        List<Result> results = new ArrayList<>();
        try {
            start(new Certificates(directory));
            // All workloads share the network code, and the compilers are still busy with the start.
            var _ = measure(ClusterWorkloads.FIRST_WARM_UP, options.warmUp().multipliedBy(FIRST_WARM_UP_FACTOR));
            for (Workload workload : selected) {
                results.add(measure(workload, options.warmUp()));
                System.out.println("COST " + results.getLast().line());
            }
        } finally {
            systems.forEach(RunningSystem::close);
            System.out.println("CPU time of one operation, and its ratio to Regent's with quartiles; the worst first:");
            results.sort(Comparator.comparingDouble(Result::worstRatio));
            results.forEach(result -> System.out.println(result.line()));
        }
        assertThat(failures).as("the workloads that have failed").isEmpty();
    }

    private void start(Certificates certificates) throws Exception {
        for (Product product : options.products()) {
            systems.add(new RunningSystem(product, options));
            systems.getLast().start(certificates);
        }
        for (RunningSystem system : systems) {
            system.awaitServing();
        }
    }

    /** A system whose set-up or first operation fails is left out, because no Kafka has all APIs and versions. */
    private Result measure(Workload workload, Duration warmUp) throws Exception {
        List<Party> parties = new ArrayList<>();
        for (RunningSystem system : systems) {
            String name = system.product().label();
            try {
                Operation operation = workload.setUp().on(system.broker());
                operation.run();
                parties.add(Party.of(name, List.of(system.pid()), new Repetition(name, operation)));
            } catch (Exception e) {
                System.out.println("COST " + workload.name() + " is not measured on " + name + ": " + e);
                if (system.product() == Product.REGENT) {
                    failures.add(workload.name() + ": " + e);
                }
            }
        }
        try {
            var _ = Rounds.warmUp(parties, warmUp);
            try (AutoCloseable _ = recording(workload)) {
                return new Result(workload.name(), Rounds.measure(parties, options.rounds(), options.slice()));
            }
        } catch (IllegalStateException e) {
            System.out.println("COST " + workload.name() + " is not measured: " + e);
            failures.add(workload.name() + ": " + e);
            return new Result(workload.name(), Map.of());
        } finally {
            for (RunningSystem system : systems) {
                system.broker().endWorkload();
            }
        }
    }

    private AutoCloseable recording(Workload workload) throws Exception {
        if (options.recordings().isEmpty()) {
            return () -> {};
        }
        Path directory = Files.createDirectories(options.recordings().get());
        return systems.getFirst().record(directory.resolve(workload.name() + ".jfr"));
    }

    private record Repetition(String system, Operation operation) implements Party.Work {
        @Override
        public long run(Duration time) {
            long startNanos = System.nanoTime();
            long operations = 0;
            try {
                do {
                    operation.run();
                    operations++;
                } while (System.nanoTime() - startNanos < time.toNanos());
            } catch (Exception e) {
                throw new IllegalStateException(system + ": " + e, e);
            }
            return operations;
        }

        @Override
        public boolean prepare() {
            try {
                return operation.prepare();
            } catch (Exception e) {
                throw new IllegalStateException(system + ": " + e, e);
            }
        }
    }
}
