package io.regent.lab.drill.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.admin.output.Document;
import io.regent.lab.drill.application.Activity;
import io.regent.lab.drill.application.ApplicationResult;
import io.regent.lab.drill.application.ClientProfile;
import io.regent.lab.drill.application.Phase;
import io.regent.lab.report.Block;
import io.regent.lab.report.Report;
import io.regent.lab.report.TextRenderer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ApplicationReportTest {
    @Test
    void eachKindOfFaultShowsTheProfilesSideBySide() {
        Block section = ApplicationReport.section(List.of(
                        new ApplicationResult(
                                ClientProfile.DEFAULT, List.of(round("kill", 400), round("hang", 30_000))),
                        new ApplicationResult(ClientProfile.TUNED, List.of(round("kill", 500), round("hang", 3_100)))))
                .orElseThrow();

        assertThat(String.join("\n", TextRenderer.lines(new Report("", List.of(section), new Document()))))
                .containsPattern("kill .*default settings .*guide's settings\n +Pause of writes, ms +400 +500")
                .containsPattern("hang .*\n +Pause of writes, ms +30,000 +3,100")
                .doesNotContain("Pause of transactions");
    }

    private static ApplicationResult.Round round(String fault, long writesMs) {
        return new ApplicationResult.Round(
                fault, Map.of(Phase.FAILOVER, Map.of(Activity.WRITES, writesMs)), 0, 0, true);
    }
}
