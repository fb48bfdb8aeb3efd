package io.regent.lab.drill.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.admin.connect.ActiveController;
import io.regent.lab.drill.fault.Expectation;
import io.regent.lab.drill.fault.Expectation.Controller;
import io.regent.lab.drill.fault.Stage;
import io.regent.lab.drill.system.BrokerAddress;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class JudgementTest {

    private static RoundResult round(String fault, Controller controller, long waitedMs, Stage... seen) {
        return new RoundResult(
                fault,
                "title",
                List.of(1, 2, 3),
                new Expectation(controller, true, 100, "rule"),
                new BrokerAddress(1, "127.0.0.1", 9092),
                ActiveController.NONE,
                List.of(),
                List.of(seen).stream()
                        .map(stage -> new TimelineEvent(stage, 0, ""))
                        .toList(),
                SampleDrills.gaps(waitedMs),
                true,
                Optional.empty(),
                OptionalLong.empty());
    }

    @Test
    void theMedianOfAFaultsRoundsCounts() {
        List<Judgement> judged = Judgement.of(List.of(
                round("stop", Controller.EITHER, 20),
                round("stop", Controller.EITHER, 900),
                round("stop", Controller.EITHER, 30),
                round("kill", Controller.EITHER, 101)));

        assertThat(judged).extracting(Judgement::fault).containsExactly("stop", "kill");
        assertThat(judged).extracting(Judgement::asExpected).containsExactly(true, false);
        assertThat(judged.get(0).waitedMs()).isEqualTo(30);
    }

    @Test
    void oneElectionThatShouldNotBeIsADifference() {
        List<Judgement> judged = Judgement.of(List.of(
                round("zookeeper", Controller.STAYS, 20), round("zookeeper", Controller.STAYS, 20, Stage.ELECTED)));

        assertThat(judged)
                .singleElement()
                .satisfies(judgement -> assertThat(judgement.differences()).containsExactly("the controller changed"));
    }
}
