package io.regent.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class ProcessorTimeTest {

    /** The system ends the inner shell after one second of processor time. The outer one then waits for its input. */
    private static final String ONE_SECOND = "(ulimit -t 1; while :; do :; done); echo spent; read -r line";

    private static final Duration LEAST = Duration.ofMillis(700);
    private static final Duration MOST = Duration.ofMillis(1_700);

    @Test
    void theWorkOfAGrandchildCountsOnceBeforeAndAfterTheChildHasEnded() throws Exception {
        ProcessorTime before = ProcessorTime.now();
        Process child = new ProcessBuilder("sh", "-c", ONE_SECOND).start();
        try {
            assertThat(child.inputReader().readLine()).isEqualTo("spent");
            assertThat(ProcessorTime.now().since(before).children()).isBetween(LEAST, MOST);
        } finally {
            child.destroyForcibly().waitFor();
        }
        assertThat(ProcessorTime.now().since(before).children()).isBetween(LEAST, MOST);
    }

    @Test
    void aChildThatStillWorksCounts() throws Exception {
        ProcessorTime before = ProcessorTime.now();
        String work = "i=0; while [ $i -lt 200000 ]; do i=$((i + 1)); done; echo spent; read -r line";
        Process child = new ProcessBuilder("sh", "-c", work).start();
        try {
            assertThat(child.inputReader().readLine()).isEqualTo("spent");
            assertThat(ProcessorTime.now().since(before).children()).isPositive();
        } finally {
            child.destroyForcibly().waitFor();
        }
    }
}
