package io.regent.broker.replica.control;

import static io.regent.broker.replica.control.TestRecords.append;
import static io.regent.broker.replica.control.TestRecords.follow;
import static io.regent.broker.replica.control.TestRecords.produce;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.replica.Partition;
import io.regent.controller.link.transport.SuspectedBrokersTag;
import io.regent.controller.status.UnreliablePeers;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.LeaderAndIsrRequest;
import org.apache.kafka.common.requests.ProduceResponse.PartitionResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Broker 1 leads, follower 2 keeps up, and follower 3 leaves the ISR. */
class FlushBeforeCommitTest {
    private static final Set<Integer> ALL = Set.of(1, 2, 3);
    private static final UnreliablePeers HEALTHY = new UnreliablePeers(Set.of(), Set.of(), Set.of(), ALL);
    private static final UnreliablePeers SUSPECTED = new UnreliablePeers(Set.of(), Set.of(), Set.of(3), ALL);

    private TestBroker broker;
    private Partition partition;

    @BeforeEach
    void leadAll(@TempDir Path directory) {
        broker = new TestBroker(1, directory);
        broker.unreliablePeers = HEALTHY;
        partition = broker.lead(5, 1, 2, 3);
        follow(broker, 2, 0);
        follow(broker, 3, 0);
    }

    @AfterEach
    void stop() throws Exception {
        broker.close();
    }

    private void removeSuspected() {
        broker.unreliablePeers = SUSPECTED;
        broker.lead(6, 1, 2);
    }

    private long end() {
        return partition.log().orElseThrow().logEndOffset();
    }

    private CompletableFuture<PartitionResponse> writeAndCopy() {
        var written = produce(broker, -1, "a");
        follow(broker, 2, end());
        return written;
    }

    private void assertWriteWaitsForFlush() {
        var written = writeAndCopy();
        assertThat(written).isNotDone();
        assertThat(partition.log().orElseThrow().highWatermark()).isLessThan(end());
        broker.finishFlushes();
        assertThat(written).isCompletedWithValueMatching(response -> response.error == Errors.NONE);
    }

    private void assertWriteNeedsNoFlush() {
        assertThat(writeAndCopy()).isCompletedWithValueMatching(response -> response.error == Errors.NONE);
        assertThat(broker.flushes).isEmpty();
    }

    @Test
    void eachWriteWithoutASuspectedFollowerWaitsForAFlush() {
        removeSuspected();

        assertWriteWaitsForFlush();
        assertWriteWaitsForFlush();
    }

    @Test
    void aWriteThatWaitedForTheSuspectedFollowerWaitsForAFlush() {
        var written = writeAndCopy();

        removeSuspected();

        assertThat(written).isNotDone();
        broker.finishFlushes();
        assertThat(written).isCompleted();
    }

    @Test
    void aFlushDoesNotReplaceTheOtherFollower() {
        removeSuspected();
        var written = produce(broker, -1, "a");

        broker.finishFlushes();

        assertThat(written).isNotDone();
        follow(broker, 2, 1);
        assertThat(written).isCompleted();
    }

    @Test
    void waitingWritesShareOneFlush() {
        removeSuspected();

        var written = List.of(writeAndCopy(), writeAndCopy(), writeAndCopy());

        assertThat(broker.flushes).hasSize(1);
        broker.flushes.remove().run();
        assertThat(written).allMatch(CompletableFuture::isDone);
        assertThat(broker.flushes).isEmpty();
    }

    @Test
    void itIsEnoughThatTheControllerSuspectsTheFollower() {
        LeaderAndIsrRequest request = broker.request(TestBroker.state(1, 6, 60, List.of(1, 2)));
        SuspectedBrokersTag.addTo(request.data(), Set.of(3));

        broker.replicas.leaderAndIsr(request).join();

        assertWriteWaitsForFlush();
    }

    @Test
    void aNewLeaderFlushesWhileTheFormerOneIsSuspected() {
        broker.leaderAndIsr(TestBroker.state(3, 6, 60, List.of(1, 2, 3)));
        broker.unreliablePeers = SUSPECTED;

        broker.lead(7, 1, 2);

        assertWriteWaitsForFlush();
    }

    @Test
    void aNewLeaderFlushesForAFollowerThatItsPredecessorHasRemoved() {
        broker.leaderAndIsr(TestBroker.state(2, 6, 60, List.of(1, 2, 3)));

        broker.lead(7, 1, 2);

        assertWriteWaitsForFlush();
    }

    @Test
    void aNewLeaderDoesNotFlushForAPredecessorThatShutsDown() {
        broker.leaderAndIsr(TestBroker.state(3, 6, 60, List.of(1, 2, 3)));

        broker.lead(7, 1, 2);

        assertWriteNeedsNoFlush();
    }

    @Test
    void aFollowerThatIsShortOfSpaceStartsTheFlushes() {
        var written = writeAndCopy();
        broker.time.sleep(1_000);

        partition.reportStorage(3, true, false);
        broker.controller.agree();

        assertThat(partition.isr()).containsExactly(1, 2);
        assertThat(written).isNotDone();
        assertWriteWaitsForFlush();
    }

    @Test
    void theFlushesLastUntilAFollowerThatRespondsAgainHasRejoined() {
        removeSuspected();
        broker.unreliablePeers = HEALTHY;
        broker.lead(7, 1, 2);
        assertWriteWaitsForFlush();

        follow(broker, 3, end());
        broker.controller.agree();

        var written = writeAndCopy();
        follow(broker, 3, end());
        assertThat(written).isCompleted();
        assertThat(broker.flushes).isEmpty();
    }

    @Test
    void theFlushesEndWithTheFollowersSession() {
        removeSuspected();

        broker.unreliablePeers = new UnreliablePeers(Set.of(), Set.of(), Set.of(), Set.of(1, 2));

        assertWriteNeedsNoFlush();
    }

    @Test
    void theFlushesEndWhenKafkaWouldHaveRemovedTheFollowerForItsLag() {
        removeSuspected();
        broker.time.sleep(TestBroker.LAG_MS * 3 / 2);
        assertWriteWaitsForFlush();

        broker.time.sleep(1);
        broker.lead(7, 1, 2);

        assertWriteNeedsNoFlush();
    }

    @Test
    void aControlledShutdownCausesNoFlushEvenWhenTheProcessEnds() {
        broker.lead(6, 1, 2);
        assertWriteNeedsNoFlush();

        broker.unreliablePeers = SUSPECTED;
        broker.lead(7, 1, 2);

        assertWriteNeedsNoFlush();
    }

    @Test
    void aFollowerThatLeavesForItsLagCausesNoFlush() {
        append(broker, "a");
        broker.time.sleep(TestBroker.LAG_MS + 1);
        follow(broker, 2, 1);

        partition.maybeShrinkIsr();
        broker.controller.agree();

        assertThat(partition.isr()).containsExactly(1, 2);
        assertWriteNeedsNoFlush();
    }

    @Test
    void aQuietPartitionIsNotFlushed() {
        removeSuspected();

        follow(broker, 2, 0);

        assertThat(broker.flushes).isEmpty();
    }
}
