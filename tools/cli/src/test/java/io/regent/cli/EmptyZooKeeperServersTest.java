package io.regent.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.admin.connect.ZooKeeperView;
import io.regent.testing.ChildJvm;
import io.regent.testing.ProjectFiles;
import io.regent.testing.TestPorts;
import io.regent.zk.client.ZkSecurity;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three processes with the packages' {@code ensemble.properties} lose their disks. */
@Tag("thorough")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class EmptyZooKeeperServersTest {
    private static final String HOST = "127.0.0.1";
    private static final String SERVES = "ZooKeeper serves on";
    private static final int TIMEOUT_MS = 30_000;
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final Server first = new Server(1);
    private final Server second = new Server(2);
    private final Server third = new Server(3);
    private final List<Server> servers = List.of(first, second, third);

    @TempDir
    private Path directory;

    @AfterEach
    void stopServers() throws InterruptedException {
        for (Server server : servers) {
            server.stop();
        }
    }

    @Test
    void emptyServersWaitForTheOneWithDataAndCopyIt() throws Exception {
        for (Server server : servers) {
            server.startEmpty();
        }
        try (ZooKeeperView view = first.connect()) {
            view.curator().create().forPath("/kept");
        }
        // A server may acknowledge a write that only the other two have on their disks so far.
        await().atMost(LIMIT).until(() -> first.hasLogged("/kept"));
        stopServers();

        second.startEmpty();
        third.startEmpty();
        second.assertWaitsFor(first);
        third.assertWaitsFor(first);
        first.start();
        for (Server server : servers) {
            server.assertHas("/kept");
        }

        // Servers that have copied the data elect a leader by a majority, and an empty one joins them.
        first.stop();
        await().atMost(LIMIT).ignoreExceptions().untilAsserted(() -> second.assertHas("/kept"));
        first.startEmpty();
        first.assertHas("/kept");
    }

    private final class Server {
        private final int id;
        private final int clientPort = TestPorts.next();
        private final String address = HOST + ":" + TestPorts.next() + ":" + TestPorts.next();
        private Path data;
        private Process process;

        Server(int id) {
            this.id = id;
        }

        void startEmpty() throws IOException {
            data = Files.createTempDirectory(directory, "server");
            Files.writeString(data.resolve("myid"), Integer.toString(id));
            start();
        }

        void start() throws IOException {
            process = new ProcessBuilder(ChildJvm.command(
                            List.of("-Dregent.test.log.level=WARN"),
                            Main.class,
                            "zookeeper",
                            ProjectFiles.HOME
                                    .resolve("conf/ensemble.properties")
                                    .toString(),
                            "--override=dataDir=" + data,
                            "--override=preAllocSize=64",
                            "--override=clientPortAddress=" + HOST,
                            "--override=clientPort=" + clientPort,
                            "--override=server.1=" + first.address,
                            "--override=server.2=" + second.address,
                            "--override=server.3=" + third.address))
                    .redirectErrorStream(true)
                    .redirectOutput(data.resolve("output").toFile())
                    .start();
        }

        void stop() throws InterruptedException {
            if (process != null) {
                process.destroyForcibly().waitFor();
            }
        }

        boolean hasLogged(String path) throws IOException {
            try (var logs = Files.newDirectoryStream(data.resolve("version-2"), "log.*")) {
                for (Path log : logs) {
                    if (Files.readString(log, StandardCharsets.ISO_8859_1).contains(path)) {
                        return true;
                    }
                }
                return false;
            }
        }

        void assertWaitsFor(Server other) throws IOException {
            awaitOutput("waits for the servers [" + other.id + "]", SERVES);
            assertThat(output()).doesNotContain(SERVES);
        }

        void assertHas(String path) throws Exception {
            try (ZooKeeperView view = connect()) {
                assertThat(view.curator().checkExists().forPath(path)).isNotNull();
            }
        }

        ZooKeeperView connect() {
            awaitOutput(SERVES);
            return ZooKeeperView.connect(HOST + ":" + clientPort, TIMEOUT_MS, ZkSecurity.NONE);
        }

        private void awaitOutput(String... alternatives) {
            await().atMost(LIMIT).untilAsserted(() -> assertThat(output()).containsAnyOf(alternatives));
        }

        private String output() throws IOException {
            return Files.readString(data.resolve("output"));
        }
    }
}
