package io.regent.controller.zk.registry;

import static io.regent.controller.status.Replaceability.ControllerKind.KAFKA;
import static io.regent.controller.status.Replaceability.ControllerKind.OTHER_REGENT_NODE;
import static io.regent.controller.status.Replaceability.ControllerKind.THIS_NODE;
import static io.regent.controller.status.Replaceability.ControllerKind.UNKNOWN;
import static io.regent.controller.zk.registry.WriteFence.COMMIT_WAIT_MS;
import static io.regent.controller.zk.registry.WriteFence.SUCCESSOR_WAIT_MS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.controller.status.Replaceability;
import io.regent.controller.status.Replaceability.ControllerKind;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import io.regent.metadata.znode.PartitionStateZnode;
import io.regent.zk.client.Calls;
import io.regent.zk.client.SimulatedZkEnvironment;
import io.regent.zk.client.ZkFixture;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.ZkSession;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.data.ACL;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The fence of broker 1, which leads a partition with the ISR 1, 2. The time is virtual. */
class WriteFenceTest {

    private static final PartitionId PARTITION = new PartitionId("t", 0);
    private static final String PATH = PartitionStateZnode.path(PARTITION);
    private static final long LONG_MS = 2 * SUCCESSOR_WAIT_MS;
    private static final long READ_MS = 1_000;

    private final SimulatedZkEnvironment zk = new SimulatedZkEnvironment(3);
    private final ZkHandle controller = zk.handle(zk.session("controller"));
    private final ZkSession session = zk.session("broker");
    private int leaderEpoch;
    private final Map<PartitionId, Integer> roles = new HashMap<>();
    private int scans;
    private final WriteFence fence = new WriteFence(session, 1, () -> {
        scans++;
        roles.put(PARTITION, leaderEpoch);
        return roles;
    });

    @BeforeEach
    void lead() {
        store(1);
        session.addListener(fence);
        fence.registered(10);
        withdrawReports();
    }

    @AfterEach
    void close() {
        zk.close();
    }

    private void store(int leader) {
        store(PARTITION, leader);
    }

    private void store(PartitionId partition, int leader) {
        String path = PartitionStateZnode.path(partition);
        zk.get(Calls.createMissing(controller, List.of(path)));
        zk.get(controller.set(
                path, PartitionStateZnode.encode(PartitionState.first(leader, Replicas.of(1, 2), 1)), -1));
    }

    private void report(ControllerKind kind, Integer... live) {
        fence.replaceabilityChanged(new Replaceability(true, kind, Set.of(live)));
    }

    private void withdrawReports() {
        fence.replaceabilityChanged(new Replaceability(false, OTHER_REGENT_NODE, Set.of(2, 3)));
    }

    private boolean isOpen() {
        return fence.allowsWrites(PARTITION, leaderEpoch, Set.of(1, 2));
    }

    private void assertStays(boolean open, long forMs) {
        long endMs = session.thread().nowMs() + forMs;
        zk.await(() -> isOpen() != open || session.thread().nowMs() >= endMs);
        assertThat(isOpen()).isEqualTo(open);
    }

    private void assertBecomes(boolean open) {
        long startMs = session.thread().nowMs();
        zk.await(() -> isOpen() == open);
        assertThat(session.thread().nowMs() - startMs).isLessThan(READ_MS);
    }

    private void assertOpensAfter(long waitMs) {
        assertStays(false, waitMs - 1);
        assertBecomes(true);
    }

    @Test
    void aBrokerThatIsReportedWithItsWholeIsrLeadsUntilALateCommit() {
        report(OTHER_REGENT_NODE, 2, 3);
        report(OTHER_REGENT_NODE, 3);
        assertOpensAfter(COMMIT_WAIT_MS);
        store(1);
        assertStays(true, LONG_MS);
        store(2);
        assertBecomes(false);
    }

    @Test
    void aBrokerThatIsCutOffAloneAcceptsNothingBeforeOrAfterASlowFailover() {
        report(OTHER_REGENT_NODE, 2);
        report(UNKNOWN, 2);
        assertStays(false, SUCCESSOR_WAIT_MS - READ_MS);
        store(2);
        assertStays(false, LONG_MS);
        withdrawReports();
        assertStays(false, LONG_MS);
        leaderEpoch = 2;
        assertStays(true, LONG_MS);
    }

    @Test
    void aPartitionMayBeTakenOverExceptWhileTheFenceFindsThatNobodyDid() {
        assertThat(mayBeTakenOver()).as("with a fence that never closed").isTrue();
        report(OTHER_REGENT_NODE, 3);
        assertThat(mayBeTakenOver()).isTrue();

        assertOpensAfter(COMMIT_WAIT_MS);
        assertThat(mayBeTakenOver()).isFalse();
        assertThat(fence.mayBeTakenOver(PARTITION, leaderEpoch + 1, Set.of(1, 2), 1))
                .isTrue();

        store(2);
        assertBecomes(false);
        assertThat(mayBeTakenOver()).isTrue();
    }

    @Test
    void nobodyTakesOverAPartitionWithoutAnotherIsrMember() {
        report(OTHER_REGENT_NODE, 2, 3);
        assertThat(fence.mayBeTakenOver(PARTITION, leaderEpoch, Set.of(1), 1)).isFalse();
    }

    @Test
    void aPartitionWhoseMinimumNeedsThisBrokerIsTakenOverOnlyOnceAnotherLeaderIsStored() {
        assertThat(fence.mayBeTakenOver(PARTITION, leaderEpoch, Set.of(1, 2), 2))
                .isFalse();
        report(OTHER_REGENT_NODE, 2, 3);
        assertStays(false, COMMIT_WAIT_MS + READ_MS);
        assertThat(fence.mayBeTakenOver(PARTITION, leaderEpoch, Set.of(1, 2), 2))
                .isFalse();

        store(2);
        assertStays(false, READ_MS);
        assertThat(fence.mayBeTakenOver(PARTITION, leaderEpoch, Set.of(1, 2), 2))
                .isTrue();
    }

    private boolean mayBeTakenOver() {
        return fence.mayBeTakenOver(PARTITION, leaderEpoch, Set.of(1, 2), 1);
    }

    @Test
    void theWaitForALiveSuccessorIsBounded() {
        report(OTHER_REGENT_NODE, 2);
        assertOpensAfter(SUCCESSOR_WAIT_MS);
    }

    @Test
    void theWaitForALiveSuccessorEndsWithTheReportsAndEachVerdictClosesTheFence() {
        for (int verdict = 0; verdict < 2; verdict++) {
            report(OTHER_REGENT_NODE, 2);
            withdrawReports();
            assertOpensAfter(COMMIT_WAIT_MS);
        }
    }

    @Test
    void aReportedBrokerWithoutARegistrationLeadsOnceItHasRegisteredAgain() {
        report(OTHER_REGENT_NODE);
        assertOpensAfter(COMMIT_WAIT_MS);
        fence.lost();
        assertStays(false, LONG_MS);
        fence.registered(20);
        assertBecomes(true);
    }

    /** The controller may still suspect a broker whose registration it has removed. */
    @Test
    void theStateIsWatchedAfterANewRegistrationAndInANewSession() {
        fence.lost();
        fence.registered(20);
        assertOpensAfter(COMMIT_WAIT_MS);
        zk.expire(session);
        assertStays(true, LONG_MS);
        store(2);
        assertBecomes(false);
    }

    @Test
    void aRoleThatArrivesJustAfterANewRegistrationIsWatched() {
        fence.lost();
        fence.registered(20);
        leaderEpoch = 1;
        assertStays(true, LONG_MS);
        store(2);
        assertBecomes(false);
    }

    @Test
    void aRoleThatArrivesDuringTheReportsIsRead() {
        report(OTHER_REGENT_NODE);
        assertOpensAfter(COMMIT_WAIT_MS);
        leaderEpoch = 1;
        assertThat(isOpen()).isFalse();
        assertBecomes(true);
    }

    @Test
    void aLostConnectionClosesTheFenceOnlyDuringTheReports() {
        report(OTHER_REGENT_NODE);
        assertOpensAfter(COMMIT_WAIT_MS);
        zk.withoutConnection(session, () -> assertBecomes(false));
        assertBecomes(true);
        withdrawReports();
        zk.withoutConnection(session, () -> {
            assertStays(true, READ_MS);
            store(2);
        });
        assertBecomes(false);
    }

    @Test
    void theFenceClosesOnlyOnceAnotherRegentNodeIsTheController() {
        for (ControllerKind kind : List.of(THIS_NODE, UNKNOWN, KAFKA)) {
            report(kind, 2);
            assertThat(isOpen()).isTrue();
        }
        fence.lost();
        assertThat(isOpen()).isTrue();
        fence.registered(20);
        report(OTHER_REGENT_NODE, 2);
        report(KAFKA, 2);
        assertOpensAfter(COMMIT_WAIT_MS);
    }

    @Test
    void aPartitionWithoutAnotherIsrMemberIsNeverFenced() {
        fence.lost();
        assertThat(fence.allowsWrites(PARTITION, leaderEpoch, Set.of(1))).isTrue();
    }

    @Test
    void changesOfPartitionsThatHaveMovedAwayDoNotEachCostAScanOfAllRoles() {
        for (int number = 1; number <= 50; number++) {
            roles.put(new PartitionId("moved", number), 0);
        }
        List<PartitionId> moved = List.copyOf(roles.keySet());
        moved.forEach(partition -> store(partition, 2));
        report(OTHER_REGENT_NODE);
        assertOpensAfter(COMMIT_WAIT_MS);
        withdrawReports();
        assertStays(true, READ_MS);
        roles.clear();
        scans = 0;

        moved.forEach(partition -> store(partition, 2));

        assertStays(true, READ_MS);
        assertThat(scans).isEqualTo(1);
    }

    /** A deletion does not wait for a broker whose replica has been reassigned. */
    @Test
    void aDeletionOpensNothingOnABrokerThatIsStillCutOff() {
        store(2);
        report(OTHER_REGENT_NODE, 2);
        assertStays(false, LONG_MS);
        zk.get(controller.multi(List.of(Op.delete(PATH, -1))));
        assertStays(false, LONG_MS);
    }

    @Test
    void garbageOpensNothingButANewTopicOfTheSameNameIsNotFenced() {
        store(2);
        fence.lost();
        fence.registered(20);
        assertStays(false, LONG_MS);
        zk.get(controller.set(PATH, new byte[] {'?'}, -1));
        assertStays(false, LONG_MS);
        zk.get(controller.multi(List.of(Op.delete(PATH, -1))));
        store(1);
        assertBecomes(true);
    }

    /** The simulated ZooKeeper has no ACLs, so this test uses a real one. */
    @Tag("thorough")
    @Test
    void aDeniedStateFencesOnlyItsOwnPartitionAndOnlyWhileTheReportsStand() throws Exception {
        PartitionId denied = new PartitionId("denied", 0);
        try (ZkFixture real = new ZkFixture().withRoots()) {
            real.createTopic(PARTITION.topic(), "[1,2]", 1, "[1,2]");
            real.createTopic(denied.topic(), "[1,2]", 1, "[1,2]");
            real.admin.setACL(
                    PartitionStateZnode.path(denied), Arrays.asList(new ACL(Perms.ADMIN, Ids.ANYONE_ID_UNSAFE)), -1);
            ZkSession own = real.session("broker");
            WriteFence guarded = new WriteFence(own, 1, () -> Map.of(PARTITION, 0, denied, 0));

            own.thread()
                    .execute(
                            () -> guarded.replaceabilityChanged(new Replaceability(true, OTHER_REGENT_NODE, Set.of())));
            await().until(() ->
                    !guarded.allowsWrites(denied, 0, Set.of(1, 2)) && guarded.allowsWrites(PARTITION, 0, Set.of(1, 2)));

            own.thread()
                    .execute(() ->
                            guarded.replaceabilityChanged(new Replaceability(false, OTHER_REGENT_NODE, Set.of())));
            await().until(() -> guarded.allowsWrites(denied, 0, Set.of(1, 2)));
        }
    }
}
