package io.regent.lab.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class TrafficReportTest {
    private final TrafficReport report = new TrafficReport();

    @Test
    void theMedianOfEachOtherSystemIsComparedWithThatOfTheFirst() {
        for (long records : new long[] {1_000, 9_000, 2_000}) {
            report.add("Regent", Map.of(TrafficFigure.PRODUCE, records));
            report.add("Kafka", Map.of(TrafficFigure.PRODUCE, 1_500L));
        }

        assertThat(line(TrafficFigure.PRODUCE)).endsWith("2,000 (1,000 to 9,000)  1,500 (1,500 to 1,500) x0.75");
    }

    @Test
    void whatASystemCannotDoHasNoFigure() {
        report.add("Regent", Map.of(TrafficFigure.TRANSACTIONS, 7L));
        report.add("older", Map.of());

        assertThat(line(TrafficFigure.TRANSACTIONS)).contains("7 (7 to 7)").endsWith("not supported");
    }

    private String line(TrafficFigure figure) {
        return report.lines().stream()
                .filter(line -> line.startsWith(figure.label()))
                .findFirst()
                .orElseThrow();
    }
}
