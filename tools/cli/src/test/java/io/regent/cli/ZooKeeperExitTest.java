package io.regent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.testing.ChildJvm;
import io.regent.testing.TestPorts;
import io.regent.zk.client.Curators;
import io.regent.zk.client.ZkSecurity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How the process of {@code regent zookeeper} ends. */
@Tag("thorough")
class ZooKeeperExitTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    @TempDir
    private Path dir;

    private Process server;

    @AfterEach
    void stop() throws InterruptedException {
        server.destroyForcibly().waitFor();
    }

    @Test
    void aServerStopsOnSigtermAndFailsWithoutItsSnapshotAloneAndInAnEnsemble() throws Exception {
        int port = TestPorts.next();
        String alone = "dataDir=" + dir + "\nclientPortAddress=127.0.0.1\nclientPort=" + port + "\n";
        start(alone);
        // A session is a transaction, so the log has an entry.
        Curators.connect("127.0.0.1:" + port, 30_000, (int) LIMIT.toMillis(), ZkSecurity.NONE)
                .close();
        server.destroy();
        assertThat(server.waitFor(LIMIT)).isTrue();
        Files.delete(dir.resolve("version-2/snapshot.0"));
        Files.writeString(dir.resolve("myid"), "1");

        String member = alone + "initLimit=10\nsyncLimit=5\nserver.1=" + peer() + "\nserver.2=" + peer();
        for (String settings : List.of(alone, member)) {
            start(settings);
            assertThat(server.waitFor(LIMIT)).isTrue();
            assertThat(server.exitValue()).isOne();
            assertThat(dir.resolve("output")).content().contains("ZooKeeper failed: No snapshot found");
        }
    }

    private static String peer() {
        return "127.0.0.1:" + TestPorts.next() + ":" + TestPorts.next();
    }

    private void start(String settings) throws IOException {
        Path file = Files.writeString(dir.resolve("zookeeper.properties"), settings);
        server = new ProcessBuilder(ChildJvm.command(List.of(), Main.class, "zookeeper", file.toString()))
                .redirectErrorStream(true)
                .redirectOutput(dir.resolve("output").toFile())
                .start();
    }
}
