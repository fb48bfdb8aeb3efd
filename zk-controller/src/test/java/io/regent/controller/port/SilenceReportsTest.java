package io.regent.controller.port;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

public class SilenceReportsTest {

    /** Some of the witnesses report this node. */
    public static SilenceReports reports(PeerWatch.Silent node, Set<Integer> witnesses, Set<Integer> reporters) {
        return new SilenceReports(witnesses.stream()
                .collect(
                        Collectors.toMap(Function.identity(), id -> reporters.contains(id) ? Set.of(node) : Set.of())));
    }

    private static Set<Integer> verdict(Set<Integer> witnesses, Set<Integer> reporters, Set<Integer> before) {
        return reports(new PeerWatch.Silent(1, false), witnesses, reporters).verdict(1, before);
    }

    private static boolean isSilent(Set<Integer> witnesses, Set<Integer> reporters) {
        return !verdict(witnesses, reporters, Set.of()).isEmpty();
    }

    @Test
    void aVerdictOutlastsWitnessesThatComeAndGoButNotAWithdrawnReport() {
        assertThat(verdict(Set.of(1, 2), Set.of(2), Set.of(2, 3))).containsExactly(2);
        assertThat(verdict(Set.of(1, 2, 3, 4, 5), Set.of(2, 3), Set.of(2, 3))).containsOnly(2, 3);
        assertThat(verdict(Set.of(1, 2, 3), Set.of(2), Set.of(2, 3))).isEmpty();
        assertThat(verdict(Set.of(1), Set.of(), Set.of(2, 3))).isEmpty();
    }

    @Test
    void moreThanHalfOfTheOtherWitnessesMustReportANode() {
        assertThat(isSilent(Set.of(1, 2, 3), Set.of(2, 3))).isTrue();
        assertThat(isSilent(Set.of(1, 2, 3, 4, 5), Set.of(2, 3))).isFalse();
        assertThat(isSilent(Set.of(1, 2, 3, 4, 5), Set.of(2, 3, 4))).isTrue();
    }

    @Test
    void aNodeThatIsNoWitnessItselfCanBeReported() {
        assertThat(isSilent(Set.of(2, 3), Set.of(2, 3))).isTrue();
        assertThat(isSilent(Set.of(2, 3, 4, 5), Set.of(2, 3))).isFalse();
    }

    @Test
    void oneWitnessAloneProvesNothing() {
        assertThat(isSilent(Set.of(1, 2), Set.of(2))).isFalse();
        assertThat(isSilent(Set.of(2), Set.of(2))).isFalse();
    }

    @Test
    void onlyPresentWitnessesCount() {
        assertThat(isSilent(Set.of(1, 2), Set.of(2, 3))).isFalse();
        assertThat(isSilent(Set.of(1, 2, 3), Set.of(1, 2))).isFalse();
    }
}
