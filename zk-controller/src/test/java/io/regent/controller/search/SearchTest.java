package io.regent.controller.search;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the search. {@code bin/search} sets the system properties that choose other bounds and setups. */
class SearchTest {

    private static final int FAULTS = Integer.getInteger("search.faults", 2);
    private static final int RECORDS = Integer.getInteger("search.records", 2);
    private static final Pattern SETUPS = Pattern.compile(System.getProperty("search.setups", ""));
    private static final String KINDS = System.getProperty("search.kinds", "");

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("withTwoReplicasAndCleanElections")
    void noHistoryOfTwoReplicasIsWorseThanKafkas(Setup setup) {
        assertFindsNothing(setup);
    }

    @Tag("thorough")
    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("withThreeReplicasOrUncleanElections")
    void noHistoryOfThreeReplicasOrUncleanElectionsIsWorseThanKafkas(Setup setup) {
        assertFindsNothing(setup);
    }

    @Tag("long")
    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("withFourNodes")
    void noHistoryOfFourNodesIsWorseThanKafkas(Setup setup) {
        assertFindsNothing(setup);
    }

    @Test
    void someSetupIsSearched() {
        assertThat(chosen()).as("the setups that match \"%s\"", SETUPS).isNotEmpty();
    }

    private static void assertFindsNothing(Setup setup) {
        Search search = new Search(setup, new Search.Bounds(FAULTS, RECORDS, kinds()));
        List<Search.Violation> violations = search.run();
        System.out.printf("%d faults, %s: %d states%n", FAULTS, setup, search.states());
        assertThat(violations.stream().findFirst())
                .as("the shortest of %d violations", violations.size())
                .isEmpty();
    }

    private static Set<Step.Kind> kinds() {
        return KINDS.isEmpty()
                ? EnumSet.allOf(Step.Kind.class)
                : Stream.of(KINDS.split(",")).map(Step.Kind::valueOf).collect(Collectors.toSet());
    }

    static Stream<Setup> withTwoReplicasAndCleanElections() {
        return chosen().filter(setup -> setup.replicaCount() == 2 && !setup.unclean());
    }

    static Stream<Setup> withThreeReplicasOrUncleanElections() {
        return chosen().filter(setup -> setup.nodes().size() < 4 && (setup.replicaCount() == 3 || setup.unclean()));
    }

    static Stream<Setup> withFourNodes() {
        return chosen().filter(setup -> setup.nodes().size() == 4);
    }

    private static Stream<Setup> chosen() {
        return Stream.concat(Setups.withTwoReplicas().stream(), Setups.withThreeReplicas().stream())
                .filter(setup -> SETUPS.matcher(setup.toString()).find());
    }
}
