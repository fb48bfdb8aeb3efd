package io.regent.lab.drill.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.admin.connect.ActiveController;
import io.regent.lab.PromisedTable;
import io.regent.lab.drill.fault.DrainOutcome;
import io.regent.lab.drill.fault.Expectation;
import io.regent.lab.drill.system.BrokerAddress;
import io.regent.lab.report.TextRenderer;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DrainReportTest {

    /** The given rate copies 90 MB in these 30 s. */
    private static DrainOutcome copied(long bytes) {
        return new DrainOutcome(4, 2, true, 0, List.of(), 3_000_000, new DrainOutcome.Traffic(3, true, bytes), 30_000);
    }

    private static DrillResult drill(DrainOutcome outcome) {
        return SampleDrills.drill(
                "a cluster",
                0,
                new RoundResult(
                        "drain",
                        "title",
                        List.of(1, 2, 3, 4),
                        new Expectation(Expectation.Controller.EITHER, false, 100, "rule"),
                        new BrokerAddress(1, "127.0.0.1", 9092),
                        ActiveController.NONE,
                        List.of(),
                        List.of(),
                        SampleDrills.gaps(10),
                        true,
                        Optional.of(outcome),
                        OptionalLong.empty()));
    }

    @ParameterizedTest
    @CsvSource({"71000000, false", "72000000, true", "108000000, true", "109000000, false"})
    void theRateMustBeTheGivenOneWithinAFifth(long bytes, boolean passes) {
        assertThat(drill(copied(bytes)).passed()).isEqualTo(passes);
    }

    @Test
    void eachFlawOfADrainIsNamed() {
        DrillResult drill = drill(new DrainOutcome(
                4,
                1,
                false,
                2,
                List.of("broker 1: a key"),
                3_000_000,
                new DrainOutcome.Traffic(3, true, 30_000_000),
                30_000));

        assertThat(drill.judgements().getFirst().differences())
                .containsExactly(
                        "the plan did not finish",
                        "the controller was killed 1 time during the plan instead of 2",
                        "broker 4 still has 2 replicas",
                        "throttles are left (broker 1: a key)",
                        "the rate was 1 MB/s, not within a fifth of 3 MB/s");
    }

    @Test
    void theReportShowsTheGivenAndTheMeasuredRate() {
        assertThat(String.join("\n", TextRenderer.lines(DrillReport.of(drill(copied(87_000_000))))))
                .containsPattern("Given rate +3 MB/s")
                .containsPattern("Measured rate +2.9 MB/s");
    }

    @Test
    void programsThatReadTheJsonFindEveryField() throws IOException {
        PromisedTable.check("drill --fault drain", DrillReport.of(drill(copied(1))));
    }
}
