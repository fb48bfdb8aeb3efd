package io.regent.broker.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.health.FollowerDelays.Follower;
import io.regent.broker.health.FollowerDelays.Sample;
import io.regent.broker.health.FollowerDelays.Timing;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class FollowerDelaysTest {
    private static final long HOUR_MS = 3_600_000;
    private static final Follower NEAR = withRoundTrip(1);
    private static final Timing QUICK = taking(4);
    private static final Timing SLOW = taking(2_000);

    private FollowerDelays delays = FollowerDelays.NONE;
    private long nowMs;
    private long intervalMs = 1_000;
    private long othersMs;

    private static Follower withRoundTrip(long ms) {
        return new Follower(OptionalLong.of(ms), HOUR_MS, false);
    }

    private static Timing taking(long ms) {
        return new Timing(ms, 10, 1_000, 0.1);
    }

    /** Adds samples for this long, and returns whether there was a warning at any time. */
    private boolean warnsWithin(int seconds, Timing timing, Follower follower) {
        boolean warned = false;
        long endMs = nowMs + seconds * 1_000L;
        while (nowMs < endMs) {
            nowMs += Math.max(intervalMs, timing.delayMs());
            delays = delays.at(nowMs).with(new Sample(nowMs, timing, follower, othersMs));
            warned |= delays.warning(3).isPresent();
        }
        return warned;
    }

    @Test
    void aSlowDiskIsNamedWithItsDelayAndTheRemediesUntilItRecovers() {
        assertThat(warnsWithin(100, QUICK, NEAR)).isFalse();
        assertThat(warnsWithin(30, SLOW, NEAR)).isTrue();
        assertThat(delays.warning(3).orElseThrow().sentence())
                .contains("broker 3", "2000 ms", "stop the broker", "--drain 3", "Maintenance does not help");
        warnsWithin(10, QUICK, NEAR);
        assertThat(delays.warning(3)).isEmpty();
    }

    @Test
    void fourWritesAMinuteSuffice() {
        intervalMs = 15_000;
        assertThat(warnsWithin(300, QUICK, NEAR)).isFalse();
        assertThat(warnsWithin(60, taking(200), NEAR)).isTrue();
    }

    @Test
    void theWarningEndsWhenWritesStop() {
        assertThat(warnsWithin(30, SLOW, NEAR)).isTrue();
        assertThat(delays.at(nowMs + 25_000).warning(3)).isEmpty();
    }

    @Test
    void aBrokerThatStartsOrCatchesUpIsNotSlowThenOrAfterwards() {
        assertThat(warnsWithin(30, SLOW, new Follower(OptionalLong.of(1), 29_000, false)))
                .isFalse();
        assertThat(warnsWithin(600, SLOW, new Follower(OptionalLong.of(1), HOUR_MS, true)))
                .isFalse();
        assertThat(warnsWithin(60, QUICK, NEAR)).isFalse();
    }

    @Test
    void aDistantBrokerIsSlowOnlyBeyondWhatItsRoundTripsExplain() {
        Follower distant = withRoundTrip(300);
        assertThat(warnsWithin(100, taking(620), distant)).isFalse();
        assertThat(warnsWithin(100, new Timing(5_000, 1, 1 << 20, 1), distant)).isFalse();
        assertThat(warnsWithin(60, taking(2_300), distant)).isTrue();
    }

    @Test
    void aDistantBrokerDoesNotHideASlowOne() {
        warnsWithin(10, taking(304), withRoundTrip(300));
        othersMs = FollowerDelays.typicalMs(List.of(delays));
        delays = FollowerDelays.NONE;
        assertThat(warnsWithin(30, taking(600), NEAR)).isTrue();
    }

    @Test
    void aBrokerAtAnUnknownDistanceIsNotJudged() {
        assertThat(warnsWithin(100, SLOW, new Follower(OptionalLong.empty(), HOUR_MS, false)))
                .isFalse();
    }

    @Test
    void aFollowerIsNotSlowAmongOthersThatAreOverloadedToo() {
        othersMs = 900;
        assertThat(warnsWithin(100, SLOW, NEAR)).isFalse();
    }

    @Test
    void anOnlyFollowerIsNotSlowIfItsLeaderHasTheSameDisk() {
        assertThat(warnsWithin(100, new Timing(1_000, 100, 1_000, 10), NEAR)).isFalse();
    }

    @Test
    void aSlowLeaderBlamesNoFollower() {
        assertThat(warnsWithin(100, new Timing(2_000, 1, 100, 200), NEAR)).isFalse();
    }

    @Test
    void neitherOnePauseNorABriefSlownessIsReported() {
        assertThat(warnsWithin(15, SLOW, NEAR)).isFalse();
        assertThat(warnsWithin(60, QUICK, NEAR)).isFalse();
        assertThat(warnsWithin(25, taking(25_000), NEAR)).isFalse();
        assertThat(warnsWithin(60, QUICK, NEAR)).isFalse();
    }
}
