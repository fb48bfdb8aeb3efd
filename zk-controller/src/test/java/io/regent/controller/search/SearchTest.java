package io.regent.controller.search;

import static io.regent.controller.search.BrokerRules.KAFKA_3_9;
import static io.regent.controller.search.BrokerRules.REGENT;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the search. {@code bin/search} sets the system properties that choose other bounds and setups. */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@Tag("model")
class SearchTest {

    private static final int FAULTS = Integer.getInteger("search.faults", 2);
    private static final int RECORDS = Integer.getInteger("search.records", 2);
    private static final Pattern SETUPS = Pattern.compile(System.getProperty("search.setups", ""));
    private static final String KINDS = System.getProperty("search.kinds", "");

    /** Each thread keeps all states of its setup, so the heap limits their number, however many cores there are. */
    private static final int THREADS = 2;

    @Test
    void noHistoryOfTwoReplicasBreaksAPromise() throws Exception {
        assertFindsNothing(setup -> setup.replicaCount() == 2 && !setup.unclean());
    }

    @Tag("thorough")
    @Test
    void noHistoryOfThreeReplicasOrUncleanElectionsBreaksAPromise() throws Exception {
        assertFindsNothing(setup -> setup.nodes().size() < 4 && (setup.replicaCount() == 3 || setup.unclean()));
    }

    @Tag("long")
    @Test
    void noHistoryOfFourNodesBreaksAPromise() throws Exception {
        assertFindsNothing(setup -> setup.nodes().size() == 4);
    }

    /** Writes multiply the states, and most decisions do not depend on them. */
    @Tag("thorough")
    @Test
    void noThreeFaultsOfThreeIdleReplicasBreakAPromise() throws Exception {
        Set<Step.Kind> kinds = kinds("KILL,STOP,PAUSE,CUT,FAIL_DIRECTORY,END_SESSION,MOVE_CONTROLLER");
        assertFindsNothing(
                setup -> setup.nodes().size() == 3 && setup.replicaCount() == 3 && !setup.unclean(),
                new Search.Bounds(3, 1, kinds));
    }

    @Tag("thorough")
    @Test
    void noThreeFaultsOfThreeReplicasWithWritesBreakAPromise() throws Exception {
        Setup regent = new Setup(List.of(REGENT, REGENT, REGENT), 3, 2, false, Setup.Variant.USUAL);
        assertFindsNothing(regent::equals, new Search.Bounds(3, 2, kinds("KILL,PAUSE,LOSE_TAIL,DELETE_RECORDS")));
    }

    @Tag("thorough")
    @Test
    void noThreeFaultsWithHalfReachableOrFlappingBrokersBreakAPromise() throws Exception {
        Setup regent = new Setup(List.of(REGENT, REGENT, REGENT), 3, 2, false, Setup.Variant.USUAL);
        assertFindsNothing(regent::equals, new Search.Bounds(3, 2, kinds("KILL,PAUSE,CUT_FROM_LEADER,FLAP")));
    }

    /** It takes four records for a log to be longer than another without containing it. */
    @Tag("thorough")
    @Test
    void noHistoryOfDivergingLogsBreaksAPromise() throws Exception {
        Setup regent = new Setup(List.of(REGENT, REGENT, REGENT), 2, 1, false, Setup.Variant.USUAL);
        assertFindsNothing(regent::equals, new Search.Bounds(3, 4, kinds("KILL,LOSE_TAIL,DELETE_RECORDS")));
    }

    @Tag("thorough")
    @Test
    void noHistoryOfMaintenanceInAMixedClusterBreaksAPromise() throws Exception {
        Setup mixed = new Setup(List.of(KAFKA_3_9, REGENT, REGENT), 2, 2, false, Setup.Variant.USUAL);
        Set<Step.Kind> kinds = kinds("STOP,MOVE_CONTROLLER,CHANGE_MIN_ISR");
        assertFindsNothing(mixed::equals, new Search.Bounds(5, 2, kinds));
    }

    @Test
    void someSetupIsSearched() {
        assertThat(chosen()).as("the setups that match \"%s\"", SETUPS).isNotEmpty();
    }

    private static void assertFindsNothing(Predicate<Setup> group) throws InterruptedException, ExecutionException {
        assertFindsNothing(group, new Search.Bounds(FAULTS, RECORDS, kinds(KINDS)));
    }

    private static void assertFindsNothing(Predicate<Setup> group, Search.Bounds bounds)
            throws InterruptedException, ExecutionException {
        List<String> shortest = new ArrayList<>();
        try (ExecutorService threads = Executors.newFixedThreadPool(THREADS)) {
            List<Callable<Optional<String>>> searches = chosen().filter(group)
                    .<Callable<Optional<String>>>map(setup -> () -> shortestViolation(setup, bounds))
                    .toList();
            for (Future<Optional<String>> result : threads.invokeAll(searches)) {
                result.get().ifPresent(shortest::add);
            }
        }
        assertThat(shortest).as("the shortest violation of each setup").isEmpty();
    }

    private static Optional<String> shortestViolation(Setup setup, Search.Bounds bounds) {
        Search search = new Search(setup, bounds);
        Optional<String> violation = search.run();
        System.out.printf("%d faults, %s: %d states%n", bounds.faults(), setup, search.states());
        return violation;
    }

    private static Set<Step.Kind> kinds(String names) {
        return names.isEmpty()
                ? EnumSet.allOf(Step.Kind.class)
                : Stream.of(names.split(",")).map(Step.Kind::valueOf).collect(Collectors.toSet());
    }

    private static Stream<Setup> chosen() {
        return Stream.concat(Setups.withTwoReplicas().stream(), Setups.withThreeReplicas().stream())
                .filter(setup -> SETUPS.matcher(setup.toString()).find());
    }
}
