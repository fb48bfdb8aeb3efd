package io.regent.admin.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.broker.api.report.HealthReport;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MovePlanTest {
    private static final Contender KAFKA = node(2, Contender.Kind.KAFKA_BROKER, false);
    private static final Contender REGENT = node(3, Contender.Kind.REGENT_BROKER, false);
    private static final Contender PREFERRED = node(4, Contender.Kind.REGENT_CONTROLLER, true);

    private static Contender node(int id, Contender.Kind kind, boolean isPreferred) {
        return new Contender(id, kind, isPreferred, Contender.State.STANDBY, Optional.empty());
    }

    private static MovePlan plan(Optional<Integer> to, Contender... nodes) {
        return MovePlan.of(new ControllerStatus(Optional.of(new Holder(1, 1, 1, 0, false)), List.of(nodes)), to);
    }

    @Test
    void electionsAreForcedOnlyForKafka() {
        assertThat(plan(Optional.empty(), KAFKA, REGENT).preview())
                .isEqualTo("Would ask node 3 to take over from node 1.");
        assertThat(plan(Optional.of(2), KAFKA, REGENT).preview())
                .startsWith("Would delete /controller until node 2")
                .contains("at most 10 times", "minutes in a large Kafka cluster");
        assertThat(plan(Optional.of(3), REGENT.reporting(HealthReport.NONE)).preview())
                .isEqualTo("Would ask node 3 to take over from node 1.");
    }

    @Test
    void aPreferredNodeKeepsOthersOutUnlessItIsUnfit() {
        assertThatThrownBy(() -> plan(Optional.of(3), REGENT, PREFERRED)).hasMessageContaining("take the role back");
        Contender unfit =
                PREFERRED.reporting(HealthReport.NONE.withControllerObstacles(Optional.of(List.of("tls-failed"))));
        assertThat(plan(Optional.empty(), REGENT, unfit).successorIds()).containsExactly(3);
    }

    @Test
    void aMoveNeedsARegisteredNodeThatResponds() {
        assertThatThrownBy(() -> plan(Optional.empty())).hasMessageContaining("only node 1");
        assertThatThrownBy(() -> plan(Optional.of(9), KAFKA)).hasMessageContaining("node 9 is not registered");
        assertThatThrownBy(() -> plan(Optional.empty(), KAFKA.failing(new IOException("refused"))))
                .hasMessageContaining("cannot reach it");
    }

    @Test
    void theTimeWithoutAControllerLastsUntilTheBrokersKnowTheWinner() {
        assertThat(outageEndingWith(RaceStep.Stage.KNOWN)).contains("no controller for 120 ms");
        assertThat(outageEndingWith(RaceStep.Stage.UNCONFIRMED)).contains("unknown");
    }

    private static String outageEndingWith(RaceStep.Stage last) {
        List<RaceStep> steps = List.of(
                step(RaceStep.Stage.FOUND, 0),
                step(RaceStep.Stage.GONE, 30),
                step(RaceStep.Stage.ELECTED, 30),
                step(last, 150));
        return new ControllerMove.Result(new Holder(2, 2, 2, 0, false), steps).outage();
    }

    private static RaceStep step(RaceStep.Stage stage, long atMs) {
        return new RaceStep(stage, atMs, Optional.empty(), Optional.empty(), "");
    }

    @Test
    void aKRaftControllerIsNeverReplaced() {
        ControllerStatus status = new ControllerStatus(Optional.of(new Holder(3000, 1, 1, 0, true)), List.of(KAFKA));
        assertThatThrownBy(() -> MovePlan.of(status, Optional.empty())).hasMessageContaining("KRaft node 3000");
    }
}
