package io.regent.local.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeLogTest {
    @Test
    void theLastErrorIsTheReason() {
        assertThat(NodeLog.reason(List.of("regent broker: first", "regent broker: port 9092 is taken", "and more")))
                .isEqualTo("regent broker: port 9092 is taken");
    }

    @Test
    void withoutAnErrorItIsTheLastLine() {
        assertThat(NodeLog.reason(List.of("starting", " Killed "))).isEqualTo("Killed");
        assertThat(NodeLog.reason(List.of())).isEmpty();
    }

    @Test
    void theFramesOfAStackTraceAreNoReason() {
        assertThat(NodeLog.reason(List.of("Caused by: this", "\tat a.B.c(B.java:1)", "\t... 1 more")))
                .isEqualTo("Caused by: this");
    }

    @Test
    void aMissingLogIsReported() {
        assertThat(NodeLog.reason(Path.of("/nowhere/at/all"))).startsWith("its log cannot be read");
    }

    @Test
    void aListOfProblemsIsPartOfTheReason() {
        assertThat(NodeLog.reason(
                        List.of("regent broker: 2 problems:", "  a=1: wrong", "  b=2: wrong", "INFO end", "  more")))
                .isEqualTo("regent broker: 2 problems: a=1: wrong; b=2: wrong");
    }
}
