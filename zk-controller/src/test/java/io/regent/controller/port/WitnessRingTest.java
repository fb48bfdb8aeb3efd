package io.regent.controller.port;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ContiguousSet;
import com.google.common.collect.Maps;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

/** Nodes of different releases must compute the same ring, so other results need another name for its znodes. */
class WitnessRingTest {

    private static WitnessRing ring(int witnesses, IntFunction<String> rack) {
        Set<Integer> ids = ContiguousSet.closed(1, witnesses);
        return WitnessRing.of(ids, Maps.toMap(ids, rack::apply));
    }

    @Test
    void twelveWitnessesFormNoRing() {
        assertThat(ring(12, id -> "0").exists()).isFalse();
        assertThat(ring(12, id -> "0").witnessesOf(1)).isEmpty();
    }

    @Test
    void oneWitnessThatHasNotJoinedPreventsTheRing() {
        assertThat(WitnessRing.of(ContiguousSet.closed(1, 20), Maps.toMap(ContiguousSet.closed(2, 21), id -> "0")))
                .isEqualTo(WitnessRing.NONE);
    }

    @Test
    void equalRacksAlternateInTheOrderOfTheirHashesAsText() {
        assertThat(ring(14, id -> id <= 7 ? "9" : "10").order())
                .containsExactly(8, 1, 9, 2, 10, 3, 11, 4, 12, 5, 13, 6, 14, 7);
    }

    @Test
    void aSmallRackIsSpreadOverTheWholeRing() {
        assertThat(ring(13, id -> id <= 10 ? "a" : "b").order())
                .containsExactly(1, 2, 11, 3, 4, 5, 12, 6, 7, 8, 13, 9, 10);
    }

    @Test
    void aWitnessIsAssignedTheFiveThatFollowIt() {
        assertThat(ring(13, id -> "0").witnessesOf(11)).containsExactly(12, 13, 1, 2, 3);
    }

    private static boolean hasVerdict(WitnessRing ring, int node, Integer... reporters) {
        Map<PeerWatch.Silent, Set<Integer>> reports = Map.of(new PeerWatch.Silent(node, false), Set.of(reporters));
        return !new SilenceReports(Set.copyOf(ring.order()), reports, ring)
                .verdict(node, Set.of())
                .isEmpty();
    }

    @Test
    void aVerdictNeedsThreeAssignedWitnesses() {
        WitnessRing ring = ring(13, id -> "0");

        assertThat(hasVerdict(ring, 1, 2, 4, 6)).isTrue();
        assertThat(hasVerdict(ring, 1, 2, 4, 7, 8)).isFalse();
    }

    @Test
    void oneOtherRackDoesNotDecideAlone() {
        WitnessRing ring = ring(14, id -> id % 2 == 1 ? "a" : "b");

        assertThat(hasVerdict(ring, 1, 2, 4, 6)).isFalse();
        assertThat(hasVerdict(ring, 1, 2, 3, 4)).isTrue();
    }

    @Test
    void oneRackDecidesIfItHasTheNodeOrAllOfItsWitnesses() {
        WitnessRing ring = ring(13, id -> id == 7 ? "b" : "a");

        assertThat(hasVerdict(ring, 3, 4, 5, 6)).isTrue();
        assertThat(hasVerdict(ring, 7, 8, 9, 10)).isTrue();
        assertThat(hasVerdict(ring, 26, 2, 3, 4)).isTrue();
    }

    @Test
    void aNodeThatIsNoWitnessIsPlacedByItsId() {
        assertThat(ring(13, id -> "0").witnessesOf(26)).containsExactly(2, 3, 4, 5, 6);
        assertThat(ring(13, id -> "0").witnessesOf(Integer.MAX_VALUE)).containsExactly(12, 13, 1, 2, 3);
    }
}
