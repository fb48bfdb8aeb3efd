package io.regent.broker.api.records.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.api.records.session.FetchSession.Usage;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.Test;

class SessionCacheTest {
    private static final long LATER_MS = SessionCache.EVICTION_MS + 1;

    private int lastId;
    private int evictions;
    private long inspections;

    @Test
    void tenTimesTheSessionsDoNotDoubleTheCostOfARequestForOne() {
        assertThat(costOfRequests(10_000)).isLessThan(2 * costOfRequests(1_000));
    }

    @Test
    void noSessionIsEvictedForOneThatStillWouldNotFit() {
        SessionCache cache = new SessionCache(10, 10, evicted -> evictions++);
        cache.put(session(true, 0), usage(8, 0));
        cache.put(session(false, 0), usage(2, 0));

        assertThat(cache.put(session(true, 0), usage(3, 0))).isFalse();

        assertThat(evictions).isZero();
        assertThat(cache.partitions()).isEqualTo(10);
    }

    /** How often a full cache inspects a session for newcomers that are refused, larger, followers, or very late. */
    private long costOfRequests(int slots) {
        SessionCache cache = new SessionCache(slots, Long.MAX_VALUE, evicted -> evictions++);
        for (int i = 0; i < slots; i++) {
            cache.put(session(false, 0), usage(1, LATER_MS));
        }
        inspections = 0;
        evictions = 0;
        for (int i = 0; i < 100; i++) {
            assertThat(cache.put(session(false, LATER_MS), usage(1, LATER_MS))).isFalse();
            assertThat(cache.put(session(false, LATER_MS), usage(2, LATER_MS))).isTrue();
            assertThat(cache.put(session(true, LATER_MS), usage(1, LATER_MS))).isTrue();
            assertThat(cache.put(session(false, 2 * LATER_MS), usage(1, 2 * LATER_MS)))
                    .isTrue();
        }
        assertThat(evictions).isEqualTo(300);
        assertThat(cache.size()).isEqualTo(slots);
        return inspections;
    }

    private static Usage usage(int partitions, long nowMs) {
        return new Usage(partitions, partitions, nowMs);
    }

    private FetchSession session(boolean follower, long creationMs) {
        return new FetchSession(
                ++lastId, new SessionOwner(KafkaPrincipal.ANONYMOUS, follower), true, creationMs, null) {
            @Override
            Usage usage() {
                inspections++;
                return super.usage();
            }
        };
    }
}
