package io.regent.lab.drill.report;

import static io.regent.lab.drill.report.SampleDrills.moment;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.lab.drill.fault.Stage;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BrokerLaneTest {
    private static Stream<String> lane(RoundResult round, int broker) {
        return BrokerLane.of(round, broker).stream()
                .map(bar -> bar.colour() + (bar.fromMs() < 0 ? "" : " " + (long) bar.fromMs()));
    }

    @Test
    void aKilledControllerReturnsAsABrokerAndAnotherTakesOver() {
        RoundResult round = SampleDrills.kill(200, 1);

        assertThat(lane(round, 1)).containsExactly("SERVES");
        assertThat(lane(round, 2)).containsExactly("CONTROLLER", "FAILED 0", "RETURNS 700", "SERVES 3200");
        assertThat(lane(round, 3)).containsExactly("SERVES", "CONTROLLER 100");
    }

    @Test
    void aControllerThatLosesOnlyItsZnodeServesOnAndMayBeElectedAgain() {
        RoundResult round = SampleDrills.round(
                List.of(),
                new TimelineEvent(Stage.FAULT, 0, ""),
                new TimelineEvent(Stage.CONTROLLER_GONE, SampleDrills.MS, ""),
                moment(Stage.ELECTED, 9, 2),
                moment(Stage.REJOINED, 20, 2));

        assertThat(lane(round, 2)).containsExactly("CONTROLLER", "SERVES 1", "CONTROLLER 9");
    }
}
