package io.regent.local.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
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

    @Test
    void waitsForTheExitOfARunningProcess() throws Exception {
        Process process = Processes.startPiped(List.of("sh", "-c", "sleep 1; exit 3"));

        assertThat(Processes.awaitExit(process)).isEqualTo(3);
    }

    @Test
    void doesNotWaitForTheNextOwnerOfThePid() {
        assertThat(Processes.awaitExit(new EndedProcess())).isEqualTo(3);
    }

    private static final class EndedProcess extends Process {
        @Override
        public CompletableFuture<Process> onExit() {
            throw new AssertionError("This would wait for the next owner of the pid");
        }

        @Override
        public int exitValue() {
            return 3;
        }

        @Override
        public int waitFor() {
            return exitValue();
        }

        @Override
        public OutputStream getOutputStream() {
            return OutputStream.nullOutputStream();
        }

        @Override
        public InputStream getInputStream() {
            return InputStream.nullInputStream();
        }

        @Override
        public InputStream getErrorStream() {
            return InputStream.nullInputStream();
        }

        @Override
        public void destroy() {}
    }
}
