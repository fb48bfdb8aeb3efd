package io.regent.view.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class ExpositionTest {
    @Test
    void millisecondsAtTheEndOfANameBecomeSeconds() throws IOException {
        Exposition metrics = new Exposition();
        StringBuilder text = new StringBuilder();

        metrics.add("since_last_run_ms", Exposition.MetricType.GAUGE, "help", "", 1_500);
        metrics.add("totaltimems", Exposition.MetricType.GAUGE, "help", "", 7);
        metrics.writeTo(text);

        assertThat(text.toString().lines()).contains("since_last_run_seconds 1.5", "totaltimems 7");
    }
}
