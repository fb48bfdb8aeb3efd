package io.regent.controller.link.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.metadata.LogEnd;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class EpochSearchTest {

    private static final int MAX_PROBES = 34;

    /** @param starts the start offset of each epoch that the log knows */
    private static LogEnd search(Map<Integer, Long> starts, long logStart, long logEnd, int leaderEpoch) {
        TreeMap<Integer, Long> epochs = new TreeMap<>(starts);
        EpochSearch search = EpochSearch.of(logEnd, leaderEpoch);
        for (int probes = 0; search.isOpen(); probes++) {
            assertThat(probes).isLessThan(MAX_PROBES);
            Map.Entry<Integer, Long> next = epochs.higherEntry(search.probe());
            search = epochs.ceilingKey(search.probe()) == null
                    ? search.unknown()
                    : search.endsAt(next == null ? logEnd : next.getValue(), logStart);
        }
        assertThat(search.hasFailed()).isFalse();
        return search.result();
    }

    @Test
    void findsTheEpochOfTheLastRecordAndNotALaterOneWithoutRecords() {
        for (int current = 0; current < 20; current++) {
            for (int last = 0; last <= current; last++) {
                assertThat(search(Map.of(last, 0L), 0, 9, current)).isEqualTo(new LogEnd(last, 9));
                if (last > 0 && last < current) {
                    assertThat(search(Map.of(0, 0L, last, 4L, current, 9L), 0, 9, current))
                            .isEqualTo(new LogEnd(last, 9));
                }
            }
        }
    }

    @Test
    void findsTheLastKnownEpochWhenAllRecordsWereDeleted() {
        for (int current = 0; current < 20; current++) {
            for (int last = 0; last <= current; last++) {
                assertThat(search(Map.of(last, 9L), 9, 9, current)).isEqualTo(new LogEnd(last, 9));
            }
        }
    }

    @Test
    void aLogThatNeverHadARecordWithAnEpochHasNone() {
        assertThat(search(Map.of(3, 0L), 0, 0, 5)).isEqualTo(new LogEnd(-1, 0));
        assertThat(search(Map.of(), 0, 9, 5)).isEqualTo(new LogEnd(-1, 9));
    }

    @Test
    void theHighestLeaderEpochDoesNotOverflow() {
        int highest = Integer.MAX_VALUE;
        assertThat(search(Map.of(1, 0L, highest, 4L), 0, 9, highest)).isEqualTo(new LogEnd(highest, 9));
    }
}
