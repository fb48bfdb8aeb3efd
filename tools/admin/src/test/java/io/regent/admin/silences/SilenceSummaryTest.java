package io.regent.admin.silences;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.metadata.SilenceDay;
import io.regent.metadata.SilenceDay.Silence;
import io.regent.metadata.znode.SilenceDayZnode;
import io.regent.metadata.znode.SilenceDayZnode.Name;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Several nodes have watched node 9 for a minute. */
class SilenceSummaryTest {
    private final Map<Name, SilenceDayZnode> days = new HashMap<>();

    private void saw(int node, Silence... silences) {
        long longestMs = Stream.of(silences).mapToLong(Silence::lengthMs).max().orElse(0);
        SilenceDay day = new SilenceDay(Map.of(9, new SilenceDay.Peer(60_000, longestMs)), List.of(silences), false);
        days.put(Name.at(0, node), new SilenceDayZnode(node, 60_000, 500, day));
    }

    private static Silence pause(long startMs, long lengthMs) {
        return new Silence(9, startMs, lengthMs, lengthMs, 3, true);
    }

    private SilenceSummary summary(Map<String, Long> sessions) {
        return new SilenceSummary(new StoredSilences(days, sessions, List.of()), 600_000);
    }

    private String text() {
        return String.join("\n", summary(Map.of()).lines()).replaceAll(" +", " ");
    }

    @Test
    void aPauseThatThreeNodesSawCountsOnceWithTheLengthThatAMajorityReached() {
        saw(1, pause(0, 5_200));
        saw(2, pause(250, 4_990));
        saw(3, pause(400, 4_800));

        assertThat(text())
                .contains("3 4.9 s 1 1 0")
                .containsOnlyOnce("node 9,")
                .contains("seen by 3 nodes: it returned");
    }

    @Test
    void aMinorityRaisesNoAlarm() {
        saw(1, pause(0, 6_000).withWitnesses(4));
        saw(2, pause(0, 6_000).withWitnesses(4));
        saw(3);
        saw(4);

        assertThat(text()).contains("< 0.1 s 0 0 0").containsOnlyOnce("too few votes");
    }

    @Test
    void silencesAtDifferentTimesAreNoMajority() {
        saw(1, pause(0, 6_000));
        saw(2, pause(7_000, 6_000));

        assertThat(text()).contains("s 0 0 0");
    }

    @Test
    void pausesDuringALongCutCountOneByOne() {
        saw(1, pause(0, 50_000));
        saw(2, pause(10_000, 1_500), pause(20_000, 2_500));

        assertThat(text()).contains("2.5 s 2 1 0");
    }

    @Test
    void aNodeThatDidNotReturnIsNoFalseAlarm() {
        saw(1, new Silence(9, 0, 18_000, 18_000, 2, false));
        saw(2, new Silence(9, 0, 18_000, 18_000, 2, false));

        assertThat(text()).contains("s 0 0 0", "at least 18.0 s");
    }

    @Test
    void tooFewWatchersGiveNoReassuringZeros() {
        assertThat(text()).startsWith("Nothing has been measured yet");
        saw(1, pause(0, 6_000).withWitnesses(1));
        assertThat(text()).contains("6.0 s - - -", "a verdict needs two");
    }

    @Test
    void theTimeSinceTheLastWriteCountsOnlyWhileBothNodesRun() {
        saw(1);

        assertThat(summary(Map.of("1", 1L, "9", 9L)).document()).containsEntry("watchedMs", 600_000L);
        assertThat(summary(Map.of("1", 77L, "9", 9L)).document()).containsEntry("watchedMs", 60_000L);
        assertThat(summary(Map.of("1", 1L)).document()).containsEntry("watchedMs", 60_000L);
    }
}
