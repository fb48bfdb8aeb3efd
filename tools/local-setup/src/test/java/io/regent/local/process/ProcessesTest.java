package io.regent.local.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProcessesTest {

    @Test
    void returnsTheExitCodeAndBothOutputs() throws Exception {
        assertThat(Processes.run(List.of("sh", "-c", "echo out; echo err >&2; exit 3"), Processes.UTILITY_TIMEOUT))
                .isEqualTo(new Processes.Result(3, "out\nerr"));
    }

    @Test
    void passesTheEnvironmentAndWritesTheLog(@TempDir Path directory) throws Exception {
        Path log = directory.resolve("log");
        List<String> command = List.of("sh", "-c", "echo $WORD");

        assertThat(Processes.run(command, Map.of("WORD", "hello"), log, Processes.UTILITY_TIMEOUT))
                .isZero();
        assertThat(log).hasContent("hello");
    }

    @Test
    void aCommandThatDoesNotExitTimesOut() {
        assertThatThrownBy(() -> Processes.run(List.of("sleep", "600"), Duration.ofSeconds(1)))
                .isInstanceOf(Processes.TimedOutException.class)
                .hasMessage("sleep did not exit within 1 s");
    }
}
