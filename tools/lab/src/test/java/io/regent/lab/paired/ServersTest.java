package io.regent.lab.paired;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class ServersTest {
    private static final long SPIN_NANOS = 50_000_000;

    private final Servers thisJvm = new Servers(List.of(ProcessHandle.current().pid()));

    @Test
    void theTimeOfAThreadThatHasEndedIsCounted() throws InterruptedException {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        CpuTime before = thisJvm.cpuTime();

        Thread.ofPlatform()
                .start(() -> {
                    while (threads.getCurrentThreadCpuTime() < SPIN_NANOS) {
                        Thread.onSpinWait();
                    }
                })
                .join();

        assertThat(thisJvm.cpuTime().since(before).totalNanos()).isGreaterThanOrEqualTo(SPIN_NANOS);
    }

    @Test
    void theCompilersHaveAPartOfTheTime() {
        CpuTime time = thisJvm.cpuTime();

        assertThat(thisJvm.seesCompilers()).isTrue();
        assertThat(time.compilerNanos()).isPositive().isLessThan(time.totalNanos());
    }

    @Test
    void aProcessThatEndsKeepsItsTime() throws Exception {
        Process process = new ProcessBuilder("sh", "-c", "echo; read line").start();
        assertThat(process.getInputStream().read()).isEqualTo('\n');
        Servers servers = new Servers(List.of(process.pid()));
        long before = servers.cpuTime().totalNanos();
        process.getOutputStream().close();
        process.waitFor();

        assertThat(servers.cpuTime().totalNanos()).isGreaterThanOrEqualTo(before);
        assertThat(servers.seesCompilers()).isFalse();
    }
}
