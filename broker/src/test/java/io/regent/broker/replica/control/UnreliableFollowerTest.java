package io.regent.broker.replica.control;

import static io.regent.broker.replica.control.TestRecords.append;
import static io.regent.broker.replica.control.TestRecords.follow;
import static io.regent.broker.replica.control.TestRecords.produce;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.controller.status.UnreliablePeers;
import java.nio.file.Path;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Broker 1 leads, and its follower 3 is cut off from it or hangs repeatedly. */
class UnreliableFollowerTest {
    private static final UnreliablePeers CUT_OFF = new UnreliablePeers(Set.of(3), Set.of(), Set.of(), Set.of(1, 2, 3));
    private static final UnreliablePeers FLAPPING = new UnreliablePeers(Set.of(), Set.of(3), Set.of(), Set.of(1, 2, 3));

    private TestBroker broker;

    @BeforeEach
    void start(@TempDir Path directory) {
        broker = new TestBroker(1, directory);
    }

    @AfterEach
    void stop() throws Exception {
        broker.close();
    }

    private void observe(UnreliablePeers peers) {
        broker.unreliablePeers = peers;
        broker.replicas.peersChanged();
    }

    private void leadAll() {
        broker.lead(5, 1, 2, 3);
        follow(broker, 2, 0);
        follow(broker, 3, 0);
        broker.scheduler.advance(CutOffFollowers.CHECK_MS);
    }

    /** Lets two rounds pass, in which these followers fetch at this offset. */
    private void passRounds(long offset, int... fetching) {
        for (long ms = 0; ms <= 2 * CutOffFollowers.ROUND_MS; ms += CutOffFollowers.CHECK_MS) {
            broker.scheduler.advance(CutOffFollowers.CHECK_MS);
            for (int follower : fetching) {
                follow(broker, follower, offset);
            }
        }
    }

    @Test
    void aFollowerThatIsCutOffLeavesAndTheWaitingWriteSucceedsAfterAFlush() {
        broker.topicConfig.put("min.insync.replicas", "2");
        leadAll();
        var written = produce(broker, -1, "a");
        observe(CUT_OFF);

        passRounds(1, 2);

        assertThat(written).isNotDone();
        assertThat(broker.controller.proposedIsr()).containsExactly(1, 2);
        observe(new UnreliablePeers(Set.of(), Set.of(), Set.of(), Set.of(1, 2, 3)));
        broker.controller.agree();
        assertThat(written).isNotDone();
        broker.finishFlushes();
        assertThat(written).isCompletedWithValueMatching(response -> response.error == Errors.NONE);
    }

    /** Its fetches outlive its heartbeats, so its last one comes just before a round. */
    @Test
    void aFollowerThatWasCaughtUpUntilItsLastRoundDelaysNoWriteAfterItHasLeft() {
        leadAll();

        follow(broker, 3, 0);
        var written = produce(broker, -1, "a");

        observe(CUT_OFF);
        broker.scheduler.advance(1);
        for (long ms = 0; ms < CutOffFollowers.ROUND_MS; ms += CutOffFollowers.CHECK_MS) {
            follow(broker, 2, 1);
            broker.scheduler.advance(CutOffFollowers.CHECK_MS);
        }
        assertThat(broker.controller.proposedIsr()).containsExactly(1, 2);
        broker.controller.agree();
        broker.finishFlushes();
        passRounds(1, 2);

        assertThat(written).isCompletedWithValueMatching(response -> response.error == Errors.NONE);
    }

    @Test
    void aFollowerThatOnlyPausesItsFetchesStays() {
        leadAll();
        append(broker, "a");

        passRounds(1, 2);

        assertThat(broker.controller.waiting()).isZero();
    }

    @Test
    void aFollowerThatStillFetchesBehindACutStays() {
        leadAll();
        append(broker, "a");
        observe(CUT_OFF);

        passRounds(0, 2, 3);

        assertThat(broker.controller.waiting()).isZero();
    }

    @Test
    void aFollowerBehindACutStaysWhileItHasAllRecords() {
        leadAll();
        observe(CUT_OFF);

        passRounds(0, 2);

        assertThat(broker.controller.waiting()).isZero();
    }

    @Test
    void aFollowerBehindACutStaysIfNoOtherHasFetchedSince() {
        leadAll();
        append(broker, "a");
        follow(broker, 2, 1);
        observe(CUT_OFF);

        passRounds(1);

        assertThat(broker.controller.waiting()).isZero();
    }

    @Test
    void aFollowerBehindACutStaysIfTheMinimumNeedsIt() {
        broker.topicConfig.put("min.insync.replicas", "3");
        leadAll();
        append(broker, "a");
        observe(CUT_OFF);

        passRounds(1, 2);

        assertThat(broker.controller.waiting()).isZero();
    }

    @Test
    void aFlappingFollowerDelaysAWriteOnlyByAFlushAndJoinsAfterItsWait() {
        observe(FLAPPING);
        broker.lead(5, 1, 2);
        follow(broker, 3, 0);
        var written = produce(broker, -1, "a");
        follow(broker, 2, 1);
        assertThat(written).isNotDone();
        broker.finishFlushes();
        assertThat(written).isCompleted();
        follow(broker, 3, 1);
        assertThat(broker.controller.waiting()).isZero();

        observe(UnreliablePeers.NONE);
        follow(broker, 3, 1);

        assertThat(broker.controller.proposedIsr()).containsExactly(1, 2, 3);
    }

    @Test
    void aFlappingFollowerJoinsALeaderThatIsAlone() {
        observe(FLAPPING);
        broker.lead(5, 1);

        follow(broker, 3, 0);

        assertThat(broker.controller.proposedIsr()).containsExactly(1, 3);
    }

    @Test
    void aFlappingFollowerJoinsIfTheMinimumNeedsIt() {
        broker.topicConfig.put("min.insync.replicas", "3");
        observe(FLAPPING);
        broker.lead(5, 1, 2);

        follow(broker, 3, 0);

        assertThat(broker.controller.proposedIsr()).containsExactly(1, 2, 3);
    }

    @Test
    void aFlappingFollowerJoinsBesideAMemberThatIsSuspected() {
        observe(FLAPPING);
        broker.lead(5, 1, 2);
        broker.aliveBrokers(1, 3);

        follow(broker, 3, 0);

        assertThat(broker.controller.proposedIsr()).containsExactly(1, 2, 3);
    }

    /** A suspected broker stays in the metadata while it leads any partition. */
    @Test
    void aFlappingFollowerJoinsBesideAMemberThatIsInTheMetadataButHoldsWritesUp() {
        observe(FLAPPING);
        broker.lead(5, 1, 2);
        follow(broker, 2, 0);
        append(broker, "a");
        follow(broker, 3, 1);
        assertThat(broker.controller.waiting()).isZero();

        passRounds(1, 3);
        passRounds(1, 3);

        assertThat(broker.controller.proposedIsr()).containsExactly(1, 2, 3);
    }

    @Test
    void oneTaskChecksDuringEachCutAndNoneInBetween() {
        for (int cut = 0; cut < 2; cut++) {
            assertThat(broker.scheduler.delaysMs("cut-off-followers")).isEmpty();
            observe(CUT_OFF);
            observe(CUT_OFF);
            broker.scheduler.advance(0);
            assertThat(broker.scheduler.delaysMs("cut-off-followers")).containsExactly(CutOffFollowers.CHECK_MS);
            observe(UnreliablePeers.NONE);
            broker.scheduler.advance(CutOffFollowers.ROUND_MS);
        }
    }
}
