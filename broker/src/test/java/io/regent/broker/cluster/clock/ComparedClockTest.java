package io.regent.broker.cluster.clock;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.cluster.clock.RemoteTime.Now;
import io.regent.testing.Seeds;
import io.regent.zk.client.ZkSecurity;
import io.regent.zk.client.ZkSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ComparedClockTest {
    private static final long ERROR_MS = 8 * 86_400_000L;

    private long rightMs = 1_700_000_000_000L;
    private Now now = new Now(rightMs, 0, 0, 0);
    private ClockSource zooKeeper = new ClockSource.Unknown("ZooKeeper", 0);
    private boolean isZooKeeperElsewhere;
    private ClockSource peers = new ClockSource.Unknown("broker 2", 0);

    /** Machine 0 is the node's, 1 and 2 have brokers, and ZooKeeper's leader moves between all four. */
    @Test
    void oneWrongMachineNeverExpiresEarlyAndIsOutvoted() {
        for (long seed : Seeds.from(0, 500).toArray()) {
            new ComparedClockTest().walk(seed);
        }
    }

    private void walk(long seed) {
        Random random = new Random(seed);
        long[] errors = new long[4];
        int wrong = random.nextInt(4);
        int brokers = 1 + random.nextInt(2);
        isZooKeeperElsewhere = seed % 2 == 0;
        boolean isDecided = false;
        for (int step = 0; step < 60; step++) {
            switch (random.nextInt(8)) {
                case 0, 1 -> errors[wrong] = (random.nextInt(3) - 1) * ERROR_MS;
                case 2 -> readZooKeeper(errors[random.nextInt(isZooKeeperElsewhere ? 1 : 0, 4)]);
                case 3 -> zooKeeper = zooKeeper.failed();
                case 4 -> {
                    peers = random.nextBoolean() ? peers.awaiting("broker 2", now) : peers.inNewSession();
                    isDecided = false;
                }
                case 5 -> {
                    readPeers(errors[1 + random.nextInt(brokers)]);
                    isDecided = peers.agreed().isPresent();
                }
                default -> {
                    readPeers(brokers == 1 ? new long[] {errors[1]} : new long[] {errors[1], errors[2]});
                    isDecided = brokers == 2 || peers.agreed().isPresent();
                }
            }
            pass(1, errors[0]);

            String where = "seed " + seed + ", step " + step;
            assertThat(clock().earlierMs()).as(where).isLessThanOrEqualTo(rightMs);
            if (!peers.times().isEmpty()) {
                assertThat(clock().laterMs()).as(where).isBetween(rightMs, isDecided ? rightMs : Long.MAX_VALUE);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {ERROR_MS, -ERROR_MS})
    void twoBrokersOutvoteZooKeeperAlsoAfterOneHasLeft(long errorMs) {
        readZooKeeper(errorMs);
        readPeers(0);
        assertReadings(0, 0);

        peers = peers.failed();
        pass(1_000, 0);
        assertReadings(0, 0);
        assertThat(warning()).contains("8 days", "broker 2 confirms it", "synchronize ZooKeeper's clock");
    }

    @ParameterizedTest
    @ValueSource(longs = {0, RemoteTime.TOLERANCE_MS, -RemoteTime.TOLERANCE_MS})
    void zooKeeperIsNeededOnlyWhileNoBrokerConfirms(long smallMs) {
        peers = new ClockSource.Silent();
        assertThat(clock().earlierMs()).isZero();
        assertThat(warning()).contains("cannot read ZooKeeper's clock");

        readPeers(smallMs);
        assertReadings(0, 0);
        assertThat(warning()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {ERROR_MS, -ERROR_MS})
    void aSingleBrokerStoresTheTimeOfTheClockThatHasNotJumped(long errorMs) {
        peers = new ClockSource.Alone();
        readZooKeeper(0);
        assertThat(warning()).isEmpty();

        readZooKeeper(errorMs);
        assertReadings(Math.min(0, errorMs), 0);

        pass(1, errorMs);
        readZooKeeper(0);
        assertReadings(Math.min(0, errorMs), 0);
    }

    @ParameterizedTest
    @CsvSource({"192.0.2.1:1/kafka,true", "'192.0.2.1:1,127.0.0.2:1',false", "localhost:1,false", "0.0.0.0:1,false"})
    void zooKeeperOutvotesABrokerOnlyFromAnotherMachine(String connect, boolean votes) {
        isZooKeeperElsewhere = new ZkSettings(connect, 1, 1, 1, ZkSecurity.NONE).namesOnlyOtherMachines();
        readZooKeeper(0);
        readPeers(ERROR_MS);
        assertReadings(0, votes ? 0 : ERROR_MS);
    }

    @Test
    void aBrokerOnTheSameMachineIsNoSecondVote() {
        pass(1, ERROR_MS);
        readZooKeeper(0);
        peers = peers.sampled(List.of(RemoteTime.sampled("b", RemoteTime.OWN_MACHINE, now.ownMs(), now, now)), now);

        assertReadings(0, ERROR_MS);
    }

    @Test
    void aJumpOfAllClocksIsInDoubtUntilTheNextAttempt() {
        readZooKeeper(0);
        readPeers(0);
        assertThat(clock().hasJumped()).isFalse();
        rightMs += ERROR_MS;
        pass(1, 0);
        assertThat(clock().hasJumped()).isTrue();

        readZooKeeper(0);
        peers = peers.failed();
        assertThat(clock().hasJumped()).isFalse();
        assertReadings(-ERROR_MS, 0);
        assertThat(warning()).contains("broker 2", "start it", "move its replicas");

        readPeers(0);
        assertReadings(0, 0);
    }

    @Test
    void aLongStepOfTheMonotonicClockExpiresNothingAndCausesNoWarning() {
        readPeers(0);
        now = now.next(rightMs + ERROR_MS, ERROR_MS);

        assertReadings(Now.MAX_STEP_MS, ERROR_MS);
        assertThat(warning()).isEmpty();
        assertThat(clock().hasJumped()).isFalse();
    }

    @Test
    void aMachineWhoseClocksStoodStillDoesNotTrustAnOldAgreement() {
        readPeers(0);
        rightMs += ERROR_MS;
        peers = peers.inNewSession();
        readPeers(0);

        assertReadings(-ERROR_MS, 0);
    }

    @Test
    void aDisagreementOutlastsTheOtherClockUntilTheOwnIsCorrected() {
        pass(1, ERROR_MS);
        readPeers(0);
        peers = peers.withoutClock(new ClockSource.Silent(), now);
        assertReadings(0, ERROR_MS);

        pass(1, 0);
        assertThat(peers.withoutClock(new ClockSource.Silent(), now)).isInstanceOf(ClockSource.Silent.class);
    }

    @Test
    void anAbsentBrokerIsNamedAfterAMinute() {
        readZooKeeper(0);
        pass(100, 0);
        peers = new ClockSource.Alone().awaiting("another broker", now);
        pass(59, 0);
        peers = peers.awaiting("broker 7", now);
        assertThat(clock().earlierMs()).isZero();
        assertThat(warning()).isEmpty();

        pass(1, 0);
        assertThat(warning()).contains("start broker 7", "move the replicas");
    }

    @Test
    void samplesAreRareUnlessTheClocksDisagreeAndWaitForAGivenTime() {
        ClockSampler sampler = new ClockSampler();
        assertThat(samples(sampler, 601, 0)).isEqualTo(2);
        assertThat(samples(sampler, 1, ERROR_MS)).isOne();
        assertThat(samples(sampler, 10, ERROR_MS)).isEqualTo(2);

        sampler.reset(ClockSource::failed, now.minElapsedMs() + 15_000);
        assertThat(samples(sampler, 14, ERROR_MS)).isZero();
        assertThat(samples(sampler, 1, 0)).isOne();
    }

    private int samples(ClockSampler sampler, int seconds, long errorMs) {
        int[] count = {0};
        for (int i = 0; i < seconds; i++) {
            pass(1, errorMs);
            var _ = sampler.poll(now, () -> {
                count[0]++;
                return CompletableFuture.completedFuture(source -> source.sampled(List.of(time("any", 0)), now));
            });
        }
        return count[0];
    }

    private void pass(int seconds, long ownErrorMs) {
        for (int i = 0; i < seconds; i++) {
            rightMs += 1_000;
            now = now.next(rightMs + ownErrorMs, now.monotonicMs() + 1_000);
        }
    }

    private RemoteTime time(String owner, long errorMs) {
        return RemoteTime.sampled(owner, owner, rightMs + errorMs, now, now);
    }

    private void readZooKeeper(long errorMs) {
        zooKeeper = zooKeeper.sampled(List.of(time("ZooKeeper", errorMs)), now);
    }

    private void readPeers(long... errorsMs) {
        List<RemoteTime> times = new ArrayList<>();
        for (long errorMs : errorsMs) {
            times.add(time("broker " + (2 + times.size()), errorMs));
        }
        peers = peers.sampled(times, now);
    }

    private ComparedClock clock() {
        return new ComparedClock(zooKeeper, isZooKeeperElsewhere, peers, now);
    }

    private String warning() {
        return clock().warning("broker 1").map(found -> found.sentence()).orElse("");
    }

    private void assertReadings(long earlierErrorMs, long laterErrorMs) {
        assertThat(clock().earlierMs() - rightMs).isEqualTo(earlierErrorMs);
        assertThat(clock().laterMs() - rightMs).isEqualTo(laterErrorMs);
    }
}
