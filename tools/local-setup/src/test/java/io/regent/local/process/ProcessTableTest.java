package io.regent.local.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.testing.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class ProcessTableTest {
    private Process sleeper;
    private NodeProcess process;

    @BeforeEach
    void startAProcess() throws IOException {
        sleeper = new ProcessBuilder("sleep", "120").start();
        process = NodeProcess.of(sleeper.toHandle());
    }

    @AfterEach
    void endIt() {
        sleeper.destroyForcibly();
    }

    @Test
    void aProcessIsRunningPausedAndGone() {
        assertThat(ProcessTable.stateOf(process)).isEqualTo(ProcessState.RUNNING);
        Signal.STOP.send(process.pid());
        awaitCondition(ProcessState.PAUSED);
        Signal.CONT.send(process.pid());
        awaitCondition(ProcessState.RUNNING);
        Signal.KILL.send(process.pid());
        awaitCondition(ProcessState.GONE);
    }

    @Test
    void aReusedPidIsNotTheNode() {
        NodeProcess before = new NodeProcess(process.pid(), process.startedMs() - 3_600_000);
        assertThat(ProcessTable.find(before)).isEmpty();
        assertThat(ProcessTable.stateOf(before)).isEqualTo(ProcessState.GONE);
    }

    @Test
    void aStartTimeThatTheSystemCorrectedByASecondIsStillTheNode() {
        NodeProcess before = new NodeProcess(process.pid(), process.startedMs() + 1_000);
        assertThat(ProcessTable.find(before)).isPresent();
    }

    @Test
    void aZombieIsGone() {
        assertThat(ProcessTable.stateOfLetter('Z')).isEqualTo(ProcessState.GONE);
        assertThat(ProcessTable.stateOfLetter('t')).isEqualTo(ProcessState.PAUSED);
        assertThat(ProcessTable.stateOfLetter('S')).isEqualTo(ProcessState.RUNNING);
    }

    /** A killed JVM is in this state for a moment, in which it still holds its ports and file locks. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void aProcessRunsUntilItsLastThreadHasEnded() throws IOException {
        String program = """
                import ctypes, sys, threading
                threading.Thread(target=sys.stdin.read).start()
                ctypes.CDLL(None).pthread_exit(None)
                """;
        Process python = new ProcessBuilder(Programs.find("python3").getPath(), "-c", program).start();
        try {
            process = NodeProcess.of(python.toHandle());
            Path stat = Path.of("/proc", Long.toString(python.pid()), "stat");
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> Files.readString(stat).contains(") Z "));

            assertThat(ProcessTable.stateOf(process)).isEqualTo(ProcessState.RUNNING);
        } finally {
            python.destroyForcibly();
        }
        awaitCondition(ProcessState.GONE);
    }

    private void awaitCondition(ProcessState expected) {
        await().pollInterval(Duration.ofMillis(5))
                .atMost(Duration.ofSeconds(10))
                .until(() -> ProcessTable.stateOf(process) == expected);
    }
}
