package io.regent.controller.zk.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.controller.loop.port.Standing;
import io.regent.controller.loop.port.Standing.ControllerKind;
import io.regent.metadata.LeaderConfirmation;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * The fence of broker 1, which has broker epoch 10 and leads with the ISR 1, 2. Regent's node 8 is the controller in
 * epoch 4.
 */
class WriteFenceTest {

    private static final int REGENT = 8;
    private static final int KAFKA = 7;
    private static final Set<Integer> ISR = Set.of(1, 2);

    private final AtomicInteger renewals = new AtomicInteger();
    private final WriteFence fence = new WriteFence(renewals::incrementAndGet);

    private Standing standing = new Standing(false, ControllerKind.OTHER_REGENT_NODE, REGENT, 4, Set.of(2, 3));

    @BeforeEach
    void register() {
        fence.registered(10);
        fence.standingChanged(standing);
    }

    private void change(Standing next) {
        standing = next;
        fence.standingChanged(next);
    }

    private void reported(boolean reported) {
        change(new Standing(
                reported,
                standing.controller(),
                standing.controllerId(),
                standing.controllerEpoch(),
                standing.otherLiveBrokers()));
    }

    private void controller(ControllerKind kind, int id, int epoch) {
        change(new Standing(standing.reported(), kind, id, epoch, standing.otherLiveBrokers()));
    }

    private void noController() {
        controller(ControllerKind.UNKNOWN, Standing.NO_CONTROLLER, standing.controllerEpoch());
    }

    private void live(Integer... brokers) {
        change(new Standing(
                standing.reported(),
                standing.controller(),
                standing.controllerId(),
                standing.controllerEpoch(),
                Set.of(brokers)));
    }

    private boolean allows(long brokerEpoch) {
        return fence.allowsWrites(new LeaderConfirmation(brokerEpoch, REGENT, 4), ISR);
    }

    private boolean allowsRoleFrom(int controllerId, int controllerEpoch) {
        return fence.allowsWrites(new LeaderConfirmation(10, controllerId, controllerEpoch), ISR);
    }

    @Test
    void aFirstStartIsNotFenced() {
        assertThat(allows(10)).isTrue();
        assertThat(renewals).hasValue(0);
    }

    @Test
    void afterALostRegistrationOnlyRolesOfTheNextOneCount() {
        fence.lost();
        assertThat(allows(10)).isFalse();
        assertThat(allows(15))
                .as("a registration that was made and removed unseen")
                .isFalse();
        fence.registered(20);
        assertThat(allows(15)).isFalse();
        assertThat(allows(20)).isTrue();
    }

    @Test
    void aNewRegistrationDoesNotOpenTheFenceWhileReportsStand() {
        reported(true);
        fence.lost();
        fence.registered(20);
        assertThat(allows(20)).isFalse();
        assertThat(renewals).hasValue(0);
    }

    @Test
    void whenReportsAreWithdrawnTheBrokerRegistersAgainOnceAndWaitsForItsRoles() {
        reported(true);
        reported(false);
        live(2);
        fence.lost();
        assertThat(allows(10)).isFalse();
        fence.registered(20);
        assertThat(allows(10)).isFalse();
        assertThat(allows(20)).isTrue();
        assertThat(renewals).hasValue(1);
    }

    @Test
    void theFenceOpensWithALowerEpochAfterZooKeeperWasRestored() {
        fence.lost();
        fence.registered(5);
        assertThat(allows(5)).isTrue();
    }

    @Test
    void aLowerEpochAlsoCountsIfZooKeeperWasRestoredUnderKafkasController() {
        fence.lost();
        fence.registered(20);
        controller(ControllerKind.KAFKA, KAFKA, 5);
        fence.lost();
        fence.registered(5);
        assertThat(allows(5)).isTrue();
    }

    @Test
    void underKafkasControllerReportsCloseNothingAndRenewNothing() {
        controller(ControllerKind.KAFKA, KAFKA, 5);
        reported(true);
        assertThat(allows(10)).isTrue();
        reported(false);
        assertThat(allows(10)).isTrue();
        assertThat(renewals).hasValue(0);
    }

    @Test
    void underKafkasControllerALostRegistrationClosesNothing() {
        controller(ControllerKind.KAFKA, KAFKA, 5);
        fence.lost();
        assertThat(allows(10)).isTrue();
        fence.registered(20);
        assertThat(allows(10)).isTrue();
    }

    @Test
    void theFenceClosesWhenRegentsControllerTakesOverWhileReportsStand() {
        controller(ControllerKind.KAFKA, KAFKA, 5);
        reported(true);
        noController();
        assertThat(allowsRoleFrom(KAFKA, 5)).isTrue();
        controller(ControllerKind.OTHER_REGENT_NODE, REGENT, 6);
        assertThat(allowsRoleFrom(KAFKA, 5)).isFalse();
    }

    @Test
    void aReportedControllerThatKafkasSucceedsIsNeverFenced() {
        controller(ControllerKind.THIS_NODE, 1, 5);
        reported(true);
        noController();
        controller(ControllerKind.KAFKA, KAFKA, 6);
        assertThat(allowsRoleFrom(1, 5)).isTrue();
    }

    @Test
    void whenKafkasControllerTakesOverItsRolesOpenTheFenceWithoutANewRegistration() {
        reported(true);
        controller(ControllerKind.KAFKA, KAFKA, 5);
        assertThat(allowsRoleFrom(REGENT, 4)).isFalse();
        assertThat(allowsRoleFrom(KAFKA, 3)).as("a role from an earlier term").isFalse();
        assertThat(allowsRoleFrom(KAFKA, 5)).isTrue();

        reported(false);
        controller(ControllerKind.OTHER_REGENT_NODE, REGENT, 6);
        assertThat(allowsRoleFrom(REGENT, 4)).isFalse();
        assertThat(allowsRoleFrom(KAFKA, 5)).isTrue();
        assertThat(allowsRoleFrom(REGENT, 6)).isTrue();
        assertThat(renewals).hasValue(0);
    }

    @Test
    void theRolesOfRegentsTermDoNotCountIfKafkasControllerIsReadBeforeItsEpoch() {
        reported(true);
        controller(ControllerKind.KAFKA, KAFKA, 4);
        assertThat(allowsRoleFrom(REGENT, 4)).isFalse();
        assertThat(allowsRoleFrom(KAFKA, 5)).isTrue();
    }

    @Test
    void withoutAControllerTheRenewalWaitsForRegents() {
        reported(true);
        noController();
        reported(false);
        assertThat(renewals).hasValue(0);
        controller(ControllerKind.THIS_NODE, 1, 5);
        assertThat(renewals).hasValue(1);
    }

    @Test
    void aRenewalThatWaitsIsDroppedWhenKafkasControllerIsElected() {
        reported(true);
        noController();
        reported(false);
        controller(ControllerKind.KAFKA, KAFKA, 5);
        controller(ControllerKind.OTHER_REGENT_NODE, REGENT, 6);
        assertThat(renewals).hasValue(0);
        assertThat(allowsRoleFrom(KAFKA, 5)).isTrue();
    }

    @Test
    void aPartitionWithoutAnotherIsrMemberIsNeverFenced() {
        LeaderConfirmation old = new LeaderConfirmation(10, REGENT, 4);
        reported(true);
        assertThat(fence.allowsWrites(old, Set.of(1))).isTrue();
        fence.lost();
        reported(false);
        fence.registered(20);
        assertThat(fence.allowsWrites(old, Set.of(1))).isTrue();
    }

    @Test
    void aPartitionIsFencedFromWhenAnotherIsrMemberIsLiveEvenIfThatDiesAgain() {
        live(3);
        reported(true);
        assertThat(allows(10)).isTrue();
        live(2, 3);
        assertThat(allows(10)).isFalse();
        live(3);
        assertThat(allows(10)).isFalse();
    }

    /** The controller may still suspect a broker whose registration it has removed. */
    @Test
    void anIsrMemberThatReturnsAfterTheNewRegistrationFencesAnUnconfirmedPartition() {
        live(3);
        fence.lost();
        fence.registered(20);
        assertThat(allows(10)).isTrue();
        live(2, 3);
        assertThat(allows(10)).isFalse();
        assertThat(allows(20)).isTrue();
    }

    @Test
    void anIsrMemberThatReturnsUnderKafkasControllerFencesNothing() {
        live(3);
        reported(true);
        controller(ControllerKind.KAFKA, KAFKA, 5);
        live(2, 3);
        assertThat(allows(10)).isTrue();
    }

    @Test
    void aSecondVerdictWithoutALiveIsrMemberFencesOnlyWhatTheFirstLeftUnconfirmed() {
        reported(true);
        reported(false);
        fence.registered(20);
        live(3);
        reported(true);
        assertThat(allows(10)).isFalse();
        assertThat(allows(20)).isTrue();
    }
}
