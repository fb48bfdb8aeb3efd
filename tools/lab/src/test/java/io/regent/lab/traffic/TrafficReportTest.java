package io.regent.lab.traffic;

import static io.regent.lab.traffic.TrafficFigure.PRODUCE;
import static io.regent.lab.traffic.TrafficFigure.PRODUCE_CPU;
import static io.regent.lab.traffic.TrafficFigure.TRANSACTIONS;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.lab.ReportText;
import java.util.List;
import org.junit.jupiter.api.Test;

class TrafficReportTest {
    private final TrafficReport report = new TrafficReport();

    @Test
    void theRatiosOfTheSlicesSayHowMuchBetterTheFirstSystemIs() {
        report.add("Regent", PRODUCE, List.of(1_000.0, 9_000.0));
        report.add("Kafka", PRODUCE, List.of(1_000.0, 3_000.0));
        report.add("Regent", PRODUCE, List.of(2_000.0));
        report.add("Kafka", PRODUCE, List.of(1_000.0));
        report.add("Regent", PRODUCE_CPU, List.of(100.0));
        report.add("Kafka", PRODUCE_CPU, List.of(400.0));

        assertThat(ReportText.cells(report.whole()))
                .contains(
                        PRODUCE.label + "|2,000 (1,000 to 9,000)|1,000 (1,000 to 3,000)",
                        PRODUCE.label + "|2.00 (1.50 to 2.50)",
                        PRODUCE_CPU.label + "|4.00 (4.00 to 4.00)");
    }

    @Test
    void whatASystemCannotDoHasNoFigure() {
        report.add("Regent", TRANSACTIONS, List.of(7.0));
        report.add("older", PRODUCE, List.of(7.0));

        assertThat(ReportText.cells(report.whole()))
                .contains(TRANSACTIONS.label + "|7|not supported", TRANSACTIONS.label + "|-");
    }
}
