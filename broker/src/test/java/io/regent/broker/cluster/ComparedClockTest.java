package io.regent.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.zk.client.SessionThread;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ComparedClockTest {
    private static final long DAY_MS = 86_400_000;
    private static final long ERROR_MS = 8 * DAY_MS;

    private long zooKeeperMs = 1_700_000_000_000L;
    private long skewMs;
    private long monotonicMs;
    private int samples;
    private Runnable tick = () -> {};
    private Supplier<CompletableFuture<Long>> response = this::atOnce;

    private final ComparedClock clock = new ComparedClock(new SteppedThread(), "ZooKeeper", 0);

    @ParameterizedTest
    @ValueSource(longs = {0, RemoteTime.TOLERANCE_MS, -RemoteTime.TOLERANCE_MS})
    void clocksThatAgreeGiveTheOwnTimeAndAreRarelyCompared(long smallMs) {
        skewMs = smallMs;
        start();
        pass(ComparedClock.TICKS_PER_SAMPLE);

        assertOwnTimeWithoutWarning();
        assertThat(samples).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(longs = {ERROR_MS, -ERROR_MS})
    void aJumpAndItsCorrectionShowInTheNextReading(long jumpMs) {
        start();

        skewMs = jumpMs;
        assertBothTimesWithWarning();

        skewMs = 0;
        assertOwnTimeWithoutWarning();
    }

    @ParameterizedTest
    @ValueSource(longs = {ERROR_MS, -ERROR_MS})
    void aWrongClockOfZooKeeperCountsFromTheStartUntilItIsCorrected(long errorMs) {
        skewMs = errorMs;
        start();
        assertBothTimesWithWarning();

        zooKeeperMs += skewMs;
        skewMs = 0;
        pass(ComparedClock.TICKS_PER_SAMPLE_IN_DOUBT);
        assertOwnTimeWithoutWarning();
    }

    @ParameterizedTest
    @ValueSource(longs = {ERROR_MS, -ERROR_MS})
    void aJumpThatIncludesTheMonotonicClockIsNotBelieved(long jumpMs) {
        start();

        skewMs = jumpMs;
        monotonicMs += jumpMs;

        assertThat(clock.earlierMs()).isLessThanOrEqualTo(zooKeeperMs + RemoteTime.MAX_STEP_MS);
        assertThat(clock.laterMs()).isGreaterThanOrEqualTo(zooKeeperMs);
        pass(ComparedClock.TICKS_PER_SAMPLE_IN_DOUBT);
        assertBothTimesWithWarning();
    }

    @Test
    void aMachineThatWasSuspendedCatchesUp() {
        start();

        zooKeeperMs += DAY_MS;
        pass(ComparedClock.TICKS_PER_SAMPLE_IN_DOUBT);

        assertOwnTimeWithoutWarning();
    }

    @Test
    void aLateResponseCausesNoWarningAndNoFutureTimestamp() {
        CompletableFuture<Long> late = new CompletableFuture<>();
        response = () -> late;
        assertThat(clock.start(this::sample)).isNotDone();
        pass(30);
        long readMs = zooKeeperMs;
        pass(30);

        late.complete(readMs);

        assertThat(samples).isOne();
        assertThat(clock.warning("broker 1")).isEmpty();
        assertThat(clock.laterMs()).isEqualTo(zooKeeperMs);
    }

    @Test
    void timePassesAndJumpsShowWithoutZooKeeper() {
        start();
        response = ComparedClockTest::failure;

        pass(3 * ComparedClock.TICKS_PER_SAMPLE);
        assertOwnTimeWithoutWarning();

        skewMs = ERROR_MS;
        pass(ComparedClock.TICKS_PER_SAMPLE);
        assertBothTimesWithWarning();
    }

    @ParameterizedTest
    @ValueSource(longs = {0, ERROR_MS})
    void noSampleIsTakenWhileConnectionsKeepBreaking(long errorMs) {
        skewMs = errorMs;
        start();

        for (int connection = 0; connection < 3; connection++) {
            clock.sampleWhenCalm();
            pass(ComparedClock.CALM_TICKS - 1);
        }
        assertThat(samples).isOne();

        pass(1);
        assertThat(samples).isEqualTo(2);
    }

    @Test
    void nothingExpiresBeforeTheFirstSample() {
        response = ComparedClockTest::failure;
        start();
        assertThat(clock.earlierMs()).isZero();
        assertThat(clock.warning("broker 1").orElseThrow()).contains("broker 1 cannot read ZooKeeper's clock");

        response = this::atOnce;
        pass(ComparedClock.TICKS_PER_SAMPLE_IN_DOUBT);
        assertOwnTimeWithoutWarning();
    }

    @Test
    void theOwnClockCountsOnlyUntilAnotherAppears() {
        skewMs = ERROR_MS;
        response = () -> CompletableFuture.completedFuture(null);
        start();
        pass(100);
        assertOwnTimeWithoutWarning();
        assertThat(samples).isOne();

        response = ComparedClockTest::failure;
        clock.sampleUnlessConfirmed();
        response = this::atOnce;
        pass(ComparedClock.TICKS_PER_SAMPLE_IN_DOUBT);

        assertBothTimesWithWarning();
    }

    @Test
    void aDisagreementOutlastsTheOtherClockUntilTheOwnIsCorrected() {
        skewMs = ERROR_MS;
        start();

        response = () -> CompletableFuture.completedFuture(null);
        pass(100);
        assertBothTimesWithWarning();

        skewMs = 0;
        pass(ComparedClock.TICKS_PER_SAMPLE_IN_DOUBT);
        assertOwnTimeWithoutWarning();
    }

    @Test
    void theWarningAdvisesARestartOnlyWhileTheOtherClockIsGone() {
        skewMs = ERROR_MS;
        start();

        response = () -> CompletableFuture.completedFuture(null);
        pass(ComparedClock.TICKS_PER_SAMPLE_IN_DOUBT);
        assertThat(clock.warning("broker 1").orElseThrow()).contains("no longer tells its time", "restart broker 1");

        response = this::atOnce;
        pass(ComparedClock.TICKS_PER_SAMPLE_IN_DOUBT);
        assertThat(clock.warning("broker 1").orElseThrow()).doesNotContain("restart");
    }

    @Test
    void nothingExpiresBetweenTheArrivalOfASecondBrokerAndItsResponse() {
        ComparedClock first = new ComparedClock(new SteppedThread(), "another broker", 60);
        response = () -> CompletableFuture.completedFuture(null);
        assertThat(first.start(this::sample)).isCompleted();
        pass(100);

        response = ComparedClockTest::failure;
        first.expectOtherClock();

        pass(59);
        assertThat(first.earlierMs()).isZero();
        assertThat(first.warning("broker 1")).isEmpty();
        pass(1);
        assertThat(first.warning("broker 1")).isPresent();
        response = this::atOnce;
        pass(ComparedClock.TICKS_PER_SAMPLE_IN_DOUBT);
        assertThat(first.earlierMs()).isEqualTo(zooKeeperMs);
    }

    @Test
    void aSampleFromBeforeAnotherBrokersArrivalDoesNotRestoreTheTrustInTheOwnClock() {
        CompletableFuture<Long> late = new CompletableFuture<>();
        response = () -> late;
        assertThat(clock.start(this::sample)).isNotDone();

        clock.expectOtherClock();
        late.complete(null);

        assertThat(clock.isCompared()).isFalse();
    }

    @Test
    void brokersThatAreStillStartingCauseNoWarning() {
        ComparedClock patient = new ComparedClock(new SteppedThread(), "another broker", 60);
        response = ComparedClockTest::failure;
        assertThat(patient.start(this::sample)).isCompleted();

        pass(59);
        assertThat(patient.earlierMs()).isZero();
        assertThat(patient.warning("broker 1")).isEmpty();
        pass(1);
        assertThat(patient.warning("broker 1").orElseThrow()).contains("cannot read another broker's clock");
    }

    private CompletableFuture<Optional<ComparedClock.Sample>> sample() {
        samples++;
        return response.get()
                .thenApply(read -> Optional.ofNullable(read).map(ms -> new ComparedClock.Sample("ZooKeeper", ms)));
    }

    private void start() {
        assertThat(clock.start(this::sample)).isCompleted();
    }

    private CompletableFuture<Long> atOnce() {
        return CompletableFuture.completedFuture(zooKeeperMs);
    }

    private static CompletableFuture<Long> failure() {
        return CompletableFuture.failedFuture(new IllegalStateException("no connection"));
    }

    private void pass(int ticks) {
        for (int i = 0; i < ticks; i++) {
            zooKeeperMs += ComparedClock.TICK_MS;
            monotonicMs += ComparedClock.TICK_MS;
            tick.run();
        }
    }

    private void assertOwnTimeWithoutWarning() {
        assertThat(clock.earlierMs()).isEqualTo(zooKeeperMs + skewMs).isEqualTo(clock.laterMs());
        assertThat(clock.warning("broker 1")).isEmpty();
    }

    private void assertBothTimesWithWarning() {
        assertThat(clock.earlierMs()).isEqualTo(zooKeeperMs + Math.min(0, skewMs));
        assertThat(clock.laterMs()).isEqualTo(zooKeeperMs + Math.max(0, skewMs));
        assertThat(clock.warning("broker 1").orElseThrow()).contains(skewMs > 0 ? "8 days ahead" : "8 days behind");
    }

    private final class SteppedThread implements SessionThread {
        @Override
        public void execute(Runnable task) {
            task.run();
        }

        @Override
        public void schedule(long delayMs, Runnable task) {
            tick = task;
        }

        @Override
        public long nowMs() {
            return monotonicMs;
        }

        @Override
        public long timeOfDayMs() {
            return zooKeeperMs + skewMs;
        }
    }
}
