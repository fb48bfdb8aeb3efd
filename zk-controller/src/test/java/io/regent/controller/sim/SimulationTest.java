package io.regent.controller.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.EnumMultiset;
import com.google.common.collect.Multiset;
import io.regent.controller.sim.runtime.SimTrace;
import io.regent.testing.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs whole clusters through random failures, with two short histories and a long one for each seed. A seed that fails
 * is run again with its trace, which is written to {@code target/simulation-seed-N.txt}.
 *
 * <p>{@code -Dseeds=N -Dseed=S} runs N seeds from seed S on, and {@code -Dsim.happenings=H} sets the number of random
 * events in each.
 */
@Tag("model")
class SimulationTest {

    /** Not a logger of the controller's, which are off during the test. */
    private static final Logger LOG = LoggerFactory.getLogger("simulation");

    private static final int FIRST_LEVEL_SEEDS = 12;

    /** This many seeds are enough to reach each of the rare situations. */
    private static final int THOROUGH_SEEDS = 40;

    private static final long FIRST_SEED = Seeds.first(1);
    private static final int TRACE_TAIL = 60;

    private static AutoCloseable quiet;

    @BeforeAll
    static void sparesTheConsole() {
        quiet = SimTrace.quiet(false);
    }

    @AfterAll
    static void logsAgain() throws Exception {
        quiet.close();
    }

    @Test
    void noSeedViolatesASafetyCheck() throws Exception {
        simulate(FIRST_SEED, Seeds.count(FIRST_LEVEL_SEEDS));
    }

    @Tag("thorough")
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    @Test
    void furtherSeedsReachEveryRareSituationAndViolateNoCheck() throws Exception {
        simulate(FIRST_LEVEL_SEEDS + 1, THOROUGH_SEEDS);
    }

    private static void simulate(long firstSeed, int count) throws Exception {
        List<Simulation.Result> results = new ArrayList<>();
        for (Consumer<SimWorld> history : List.<Consumer<SimWorld>>of(
                Simulation::lastingCut, Simulation::disturbedHandovers, Simulation::randomEvents)) {
            List<Simulation.Result> ofHistory = runAll(history, firstSeed, count);
            assertAllAreWell(history, ofHistory);
            results.addAll(ofHistory);
        }
        long events = results.stream().mapToLong(Simulation.Result::events).sum();
        SimCounters.Counts counts = results.stream()
                .map(Simulation.Result::counts)
                .reduce(SimCounters.Counts.NONE, SimCounters.Counts::plus);
        LOG.warn("Simulated {} seeds from {} on, {} events: {}", count, firstSeed, events, counts);
        Multiset<PlanEvent> planEvents = EnumMultiset.create(PlanEvent.class);
        results.forEach(result -> planEvents.addAll(result.planEvents()));
        LOG.warn("Plans and marks: {}", planEvents);
        Multiset<Situation> situations = EnumMultiset.create(Situation.class);
        results.forEach(result -> situations.addAll(result.situations()));
        LOG.warn("Other situations: {}", situations);
        assertThat(results).hasSize(3 * count);
        if (count >= THOROUGH_SEEDS) {
            // The seeds must reach these rare situations.
            assertThat(counts.silent()).as(counts.toString()).isPositive();
            assertThat(counts.kept()).as(counts.toString()).isPositive();
            assertThat(planEvents.elementSet()).containsExactly(PlanEvent.values());
            assertThat(situations.elementSet()).containsExactly(Situation.values());
        }
    }

    private static void assertAllAreWell(Consumer<SimWorld> history, List<Simulation.Result> results)
            throws IOException {
        List<Simulation.Result> failed =
                results.stream().filter(result -> !result.isWell()).toList();
        if (!failed.isEmpty()) {
            String all = failed.stream().map(Simulation.Result::violation).collect(Collectors.joining("\n"));
            throw new AssertionError(failed.size() + " of " + results.size() + " seeds fail:\n" + all + "\n\n"
                    + explained(history, failed.getFirst().seed()));
        }
    }

    private static List<Simulation.Result> runAll(Consumer<SimWorld> history, long firstSeed, int count)
            throws Exception {
        ExecutorService threads =
                Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors());
        try {
            List<Future<Simulation.Result>> running = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                long seed = firstSeed + i;
                running.add(threads.submit(() -> Simulation.run(history, seed, false)));
            }
            List<Simulation.Result> results = new ArrayList<>();
            for (Future<Simulation.Result> each : running) {
                results.add(each.get());
            }
            return results;
        } finally {
            threads.shutdownNow();
        }
    }

    private static String explained(Consumer<SimWorld> history, long seed) throws IOException {
        Simulation.Result result;
        try (AutoCloseable all = SimTrace.quiet(true)) {
            result = Simulation.run(history, seed, true);
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
        List<String> trace = result.trace();
        Path file = Path.of("target", "simulation-seed-" + seed + ".txt");
        Files.createDirectories(file.getParent());
        Files.write(file, trace);
        return result.violation() + "\nThe whole trace is in zk-controller/" + file + ", and ends with:\n"
                + String.join("\n", trace.subList(Math.max(0, trace.size() - TRACE_TAIL), trace.size()));
    }

    @Test
    void theSameSeedGivesTheSameHistory() {
        Simulation.Result once = Simulation.run(Simulation::randomEvents, 7, true);
        Simulation.Result again = Simulation.run(Simulation::randomEvents, 7, true);
        assertThat(again.trace()).isEqualTo(once.trace());
        assertThat(again).isEqualTo(once);
    }
}
