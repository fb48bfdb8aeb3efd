package io.regent.controller.loop;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** What a node reports about silent ones, and how it acts on what all nodes report. */
class SilentNodeTest extends PeerFixture {

    SilentNodeTest() {
        super(1, 2, 3, 4, 5);
    }

    private void silent(int... nodes) {
        peers.silence(Arrays.stream(nodes).mapToObj(this::registration).collect(Collectors.toSet()));
        run();
    }

    private PeerWatch.Silent registration(int node) {
        return new PeerWatch.Silent(node, epochOf(node));
    }

    /** All five nodes are witnesses. */
    private void reported(int node, Integer... reporters) {
        deliver(new StoreEvent.SilenceObserved(
                new SilenceReports(Set.of(1, 2, 3, 4, 5), Map.of(registration(node), Set.of(reporters)))));
    }

    @Test
    void aSilentNodeIsReportedUntilItAnswers() {
        assertThat(store.silent).contains(Set.of());
        silent(3);
        assertThat(store.silent).contains(Set.of(registration(3)));

        silent();
        assertThat(store.silent).contains(Set.of());
    }

    /** Nodes that vanish together are found silent one after another. */
    @Test
    void aNodeThatMissesMostOthersReportsNone() {
        Set<PeerWatch.Silent> first = Set.of(registration(3));
        assertThat(PeerWatch.Silence.of(first, 2, 4).nodes()).isEqualTo(first);
        assertThat(PeerWatch.Silence.of(first, 3, 4).nodes()).isEmpty();
    }

    @Test
    void aRegistrationThatIsGoneIsNotReportedAnyMore() {
        silent(3);
        deliver(observed(1, 2, 4, 5));
        assertThat(store.silent).contains(Set.of());
    }

    @Test
    void aNodeThatOnlyThisOneDoesNotHearStaysAlive() {
        becomeActive();
        silent(3);
        reported(3, 1, 2);
        assertThat(store.deregistered).isEmpty();
    }

    @Test
    void theControllerReplacesANodeThatIsSilentToMostEvenIfItHearsTheNodeItself() {
        becomeActive();
        link.connected = Set.of(3);
        reported(3, 2, 4, 5);
        assertThat(store.deregistered).containsExactly(3);
    }

    @Test
    void aFollowerReplacesAControllerThatIsSilentToMost() {
        deliver(new StoreEvent.ElectionLost(OptionalInt.of(2)));
        reported(2, 1, 3, 4);
        assertThat(store.replacedControllers).containsExactly(2);
    }

    @Test
    void aNodeThatAnswersMostAgainIsLive() {
        becomeActive();
        reported(3, 2, 4, 5);
        reported(3, 2, 4);
        assertThat(live()).containsExactly(1, 2, 3, 4, 5);
    }

    /** Its session may last, as it may still reach ZooKeeper. */
    @Test
    void silenceOutlastsTheTimeAfterWhichOtherDeathsAreRevoked() {
        becomeActive();
        reported(3, 2, 4, 5);
        pass(2 * FakeStore.SESSION_EXPIRY_MS);
        assertThat(live()).containsExactly(1, 2, 4, 5);
    }

    @Test
    void aNodeLearnsWhenTheVerdictAgainstItBeginsAndEnds() {
        List<Boolean> verdicts = new ArrayList<>();
        loop.onSuspected(verdicts::add);
        reported(1, 2, 3);
        assertThat(verdicts).isEmpty();
        reported(1, 2, 3, 4);
        reported(1, 2, 3, 4, 5);
        reported(1, 2);
        assertThat(verdicts).containsExactly(true, false);
    }

    @Test
    void reportsAboutThisNodeChangeNothingHere() {
        becomeActive();
        reported(1, 2, 3, 4, 5);
        assertThat(store.deregistered).isEmpty();
        assertThat(store.resignations).isEmpty();
    }
}
