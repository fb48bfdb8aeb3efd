package io.regent.broker.replica;

import static io.regent.broker.replica.control.TestBroker.PARTITION;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.broker.replica.control.TestBroker;
import io.regent.common.Invariant;
import io.regent.testing.Violates;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each test acts as a bug would, and breaks one rule of a leader's state or of its partition's locks. */
class LeaderStateTest {
    private static final IsrState.Pending EXPANSION = new IsrState.Committed(Set.of(1, 2)).expandBy(3);

    @TempDir
    Path dir;

    private TestBroker broker;
    private Partition partition;
    private LeaderState leader;

    @BeforeEach
    void lead() {
        broker = new TestBroker(1, dir);
        partition = broker.lead(1, 1, 2);
        leader = partition.leaderState().orElseThrow();
    }

    @AfterEach
    void stop() throws Exception {
        broker.close();
    }

    @Test
    @Violates("without the write lock")
    void aChangeWithoutTheLockTakesTheReplicaOffline() {
        assertGoesOffline(() -> leader.commit(Set.of(1), 99));
    }

    @Test
    @Violates("a former leader epoch")
    void aChangeInAFormerEpochTakesTheReplicaOffline() {
        broker.lead(2, 1, 2);

        assertGoesOffline(() -> underWriteLock(() -> leader.commit(Set.of(1), 99)));
    }

    @Test
    @Violates("a second change")
    void aSecondPendingChangeTakesTheReplicaOffline() {
        underWriteLock(() -> leader.propose(EXPANSION));

        assertGoesOffline(() -> underWriteLock(() -> leader.propose(EXPANSION)));
    }

    @Test
    @Violates("is not pending")
    void withdrawingAChangeThatIsNotPendingTakesTheReplicaOffline() {
        assertGoesOffline(() -> underWriteLock(() -> leader.withdraw(EXPANSION)));
    }

    @Test
    @Violates("would begin under the partition's lock")
    void aChangeWithinAChangeTakesTheReplicaOffline() {
        assertGoesOffline(() -> underWriteLock(() -> partition.onIsrAnnounced(1, 99, List.of(1))));
    }

    @Test
    @Violates({"A read begins outside", "Only the current leader commits"})
    void theDataPathAssertsItsLocks() {
        assertThatThrownBy(() -> partition.underRead(() -> partition.read(partition::log)))
                .isInstanceOf(Invariant.Violation.class);
        assertThatThrownBy(leader::maybeIncrementHighWatermark).isInstanceOf(Invariant.Violation.class);
    }

    private void underWriteLock(Runnable work) {
        partition.replaceLog(() -> {
            work.run();
            return Optional.empty();
        });
    }

    private void assertGoesOffline(Runnable bug) {
        assertThatThrownBy(bug::run).isInstanceOf(KafkaStorageException.class);
        broker.scheduler.advance(0);

        assertThat(broker.replicas.partitions().isOffline(PARTITION)).isTrue();
        assertThat(partition.isLeader()).isFalse();
    }
}
