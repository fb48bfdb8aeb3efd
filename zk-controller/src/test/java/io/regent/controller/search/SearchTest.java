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
    @MethodSource("withTwoReplicas")
    void noHistoryOfTwoReplicasIsWorseThanKafkas(Setup setup) {
        assertFindsNothing(setup);
    }

    @Tag("thorough")
    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("withThreeReplicas")
    void noHistoryOfThreeReplicasIsWorseThanKafkas(Setup setup) {
        assertFindsNothing(setup);
    }

    @Test
    void someSetupIsSearched() {
        assertThat(Stream.concat(withTwoReplicas(), withThreeReplicas()))
                .as("the setups that match \"%s\"", SETUPS)
                .isNotEmpty();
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

    static Stream<Setup> withTwoReplicas() {
        return chosenOf(Setups.withTwoReplicas());
    }

    static Stream<Setup> withThreeReplicas() {
        return chosenOf(Setups.withThreeReplicas());
    }

    private static Stream<Setup> chosenOf(List<Setup> setups) {
        return setups.stream().filter(setup -> SETUPS.matcher(setup.toString()).find());
    }
}
