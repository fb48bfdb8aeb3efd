package io.regent.lab.drill.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.lab.ReportText;
import io.regent.lab.drill.application.Activity;
import io.regent.lab.drill.application.ApplicationResult;
import io.regent.lab.drill.application.ClientProfile;
import io.regent.lab.drill.application.Phase;
import io.regent.lab.drill.transfer.TransferVerdict;
import io.regent.lab.report.Report;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ApplicationReportTest {
    private static final ApplicationResult KILL = new ApplicationResult(
            ClientProfile.DEFAULT,
            List.of(new ApplicationResult.Round(
                    "kill",
                    Map.of(
                            Phase.FAILOVER,
                            Map.of(Activity.WRITES, 500L, Activity.READS, 600L),
                            Phase.RETURN,
                            Map.of(Activity.WRITES, 300L, Activity.READS, 400L),
                            Phase.WITHOUT_FAULT,
                            Map.of(Activity.WRITES, 100L, Activity.READS, 200L)),
                    0,
                    0,
                    true)));

    @Test
    void aPlainDrillHasARowForEachActivityAndAColumnForEachPhase() {
        assertThat(cells(KILL))
                .containsExactly(
                        "What applications saw",
                        "Default Java clients|in the failover|in the return|without a fault",
                        "Pause of writes, ms|500|300|100",
                        "Pause of reads, ms|600|400|200");
    }

    @Test
    void eachKindOfFaultHasATableForEachProfile() {
        assertThat(cells(
                        new ApplicationResult(
                                ClientProfile.DEFAULT, List.of(round("kill", 400), round("hang", 30_000))),
                        new ApplicationResult(ClientProfile.TUNED, List.of(round("kill", 500), round("hang", 3_100)))))
                .containsSubsequence(
                        "kill: Default Java clients|in the failover",
                        "Pause of writes, ms|400",
                        "kill: Tuned Java clients|in the failover",
                        "Pause of writes, ms|500",
                        "hang: Default Java clients|in the failover",
                        "Pause of writes, ms|30,000",
                        "hang: Tuned Java clients|in the failover",
                        "Pause of writes, ms|3,100")
                .anyMatch(line -> line.contains("silent broker"))
                .noneMatch(line -> line.contains("transactions") || line.contains("median"));
    }

    @Test
    void whatDisruptedTheClientsShows() {
        var disrupted = new ApplicationResult.Round("kill", Map.of(), 2, 3, false);

        assertThat(cells(new ApplicationResult(ClientProfile.DEFAULT, List.of(round("kill", 400), disrupted))))
                .contains("Rebalances|2", "Offsets that went back|3", "Rounds in which a client did not resume|1");
    }

    @Test
    void eachRowOfAComparisonNamesItsActivityAndItsPhase() {
        DrillResult drill = SampleDrills.with(
                SampleDrills.drill("Regent", 0, SampleDrills.kill(160, 2)), new TransferVerdict(Map.of()), KILL);

        assertThat(ReportText.cells(FailoverReport.of(List.of(new FailoverResult("Regent", drill)))))
                .contains("Pause of reads in the return, ms|400", "Pause of writes without a fault, ms|100");
    }

    private static List<String> cells(ApplicationResult... applications) {
        return ReportText.cells(
                Report.ofText(ApplicationReport.section(List.of(applications)).orElseThrow()));
    }

    private static ApplicationResult.Round round(String fault, long writesMs) {
        return new ApplicationResult.Round(
                fault, Map.of(Phase.FAILOVER, Map.of(Activity.WRITES, writesMs)), 0, 0, true);
    }
}
