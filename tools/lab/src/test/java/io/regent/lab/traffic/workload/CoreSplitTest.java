package io.regent.lab.traffic.workload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class CoreSplitTest {
    private static List<Integer> coresOf(Process process) throws IOException {
        String status = Files.readString(Path.of("/proc/" + process.pid() + "/status"));
        return CoreSplit.parse(status.replaceFirst("(?s).*Cpus_allowed_list:([^\\n]*).*", "$1"));
    }

    @Test
    void aListOfCoresMayHaveRanges() {
        assertThat(CoreSplit.parse("\t0-2,8,10-11")).containsExactly(0, 1, 2, 8, 10, 11);
    }

    @Test
    void clientsAndServersShareNoCoreUntilTheSplitIsClosed() throws IOException {
        List<Integer> all = CoreSplit.allowedCores();
        assumeTrue(all.size() > 1, "a split needs Linux and two cores");
        Process server = new ProcessBuilder("cat").start();
        try {
            try (CoreSplit split = CoreSplit.apply(List.of(server.pid())).orElseThrow()) {
                assertThat(CoreSplit.allowedCores()).hasSize(split.clientCores());
                assertThat(coresOf(server))
                        .hasSize(all.size() - split.clientCores())
                        .doesNotContainAnyElementsOf(CoreSplit.allowedCores());
            }
            assertThat(CoreSplit.allowedCores()).isEqualTo(all);
            assertThat(coresOf(server)).isEqualTo(all);
        } finally {
            server.destroy();
        }
    }
}
