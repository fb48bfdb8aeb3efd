package io.regent.lab.drill;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.lab.drill.fault.Stage;
import io.regent.lab.drill.report.DrillReport;
import io.regent.lab.drill.report.SampleDrills;
import io.regent.lab.drill.report.TimelineEvent;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;

class PlainViewTest {
    @Test
    void aPipeGetsNoControlCharacters() {
        StringWriter out = new StringWriter();
        try (DrillView view = new PlainView(new PrintWriter(out))) {
            view.println("Drill");
            view.round("Kill 1 of 1");
            view.moment(new TimelineEvent(Stage.KILLED, 0, "broker 2"));
            view.tick();
            view.finished(DrillReport.of(SampleDrills.drill("Regent", 0, SampleDrills.kill(160, 2))), true);
        }

        assertThat(out.toString()).contains("Kill 1 of 1", "broker 2").doesNotContain("\u001b");
    }

    @Test
    void aParagraphIsWrappedBetweenWordsAndLosesNone() {
        StringWriter out = new StringWriter();
        try (DrillView view = new PlainView(new PrintWriter(out))) {
            view.paragraph("a".repeat(90) + " fits overflows " + "b".repeat(120));
        }

        assertThat(out.toString().lines())
                .containsExactly("a".repeat(90) + " fits", "  overflows", "  " + "b".repeat(120));
    }
}
