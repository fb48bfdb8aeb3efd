package io.regent.lab.traffic;

import static io.regent.lab.traffic.TrafficFigure.PRODUCE;
import static io.regent.lab.traffic.TrafficFigure.TRANSACTIONS;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.lab.ReportText;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import org.junit.jupiter.api.Test;

class TrafficReportTest {
    private final SequencedMap<String, List<Map<TrafficFigure, Long>>> rounds = new LinkedHashMap<>();

    @Test
    void theMedianOfEachOtherSystemIsComparedWithThatOfTheFirst() {
        rounds.put("Regent", List.of(Map.of(PRODUCE, 1_000L), Map.of(PRODUCE, 9_000L), Map.of(PRODUCE, 2_000L)));
        rounds.put("Kafka", List.of(Map.of(PRODUCE, 1_500L)));

        assertThat(ReportText.cells(TrafficReport.of(rounds)))
                .contains(PRODUCE.label() + "|2,000 (1,000 to 9,000)|1,500|0.75");
    }

    @Test
    void whatASystemCannotDoHasNoFigure() {
        rounds.put("Regent", List.of(Map.of(TRANSACTIONS, 7L)));
        rounds.put("older", List.of(Map.of()));

        assertThat(ReportText.cells(TrafficReport.of(rounds))).contains(TRANSACTIONS.label() + "|7|not supported");
    }
}
