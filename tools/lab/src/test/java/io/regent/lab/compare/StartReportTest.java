package io.regent.lab.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.lab.report.TextRenderer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.junit.jupiter.api.Test;

class StartReportTest {
    @Test
    void eachKindOfStartHasItsOwnFiguresWithTheirRatio() {
        SequencedMap<String, List<Measurement>> starts = new LinkedHashMap<>();
        starts.put(
                "Regent",
                List.of(
                        new Measurement(Measurement.Kind.EMPTY, 800, 1_000, 100 * 1024),
                        new Measurement(Measurement.Kind.EMPTY, 900, 1_200, 120 * 1024),
                        new Measurement(Measurement.Kind.EMPTY, 1_000, 1_400, 110 * 1024),
                        new Measurement(Measurement.Kind.WITH_TOPIC, 1_800, 2_000, 165 * 1024)));
        starts.put(
                "Kafka",
                List.of(
                        new Measurement(Measurement.Kind.EMPTY, 3_600, 0, 330 * 1024),
                        new Measurement(Measurement.Kind.WITH_TOPIC, 3_600, 8_000, 330 * 1024)));

        assertThat(TextRenderer.lines(StartReport.of(starts, 20, Duration.ofSeconds(5))))
                .containsExactly(
                        "Median (min to max)",
                        "",
                        "Empty log directory            Regent                  Kafka  Ratio",
                        "  Time until it serves, ms     900 (800 to 1,000)      3,600  0.25",
                        "  CPU time until then, ms      1,200 (1,000 to 1,400)  0",
                        "  Resident after 5 s idle, MB  110 (100 to 120)        330    0.33",
                        "",
                        "Restart with 20 partitions     Regent                  Kafka  Ratio",
                        "  Time until it serves, ms     1,800                   3,600  0.50",
                        "  CPU time until then, ms      2,000                   8,000  0.25",
                        "  Resident after 5 s idle, MB  165                     330    0.50");
    }
}
