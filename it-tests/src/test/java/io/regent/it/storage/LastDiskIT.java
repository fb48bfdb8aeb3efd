package io.regent.it.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.admin.connect.ZooKeeperView;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.NodeArguments;
import io.regent.it.fixtures.PeerProcess;
import io.regent.it.fixtures.PeerProcess.Result;
import io.regent.it.host.ColdJvms;
import io.regent.local.node.RegentLauncher;
import io.regent.testing.TestPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.apache.curator.test.TestingServer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The process of a broker whose only log directory fails has to end, so that a supervisor can restart it. */
@Tag("thorough")
@ColdJvms
class LastDiskIT {

    private static final int TIMEOUT_MS = 60_000;

    @TempDir
    private Path directory;

    @Test
    void itExitsWithOneAndOneLine() throws Exception {
        NodeArguments.use();
        Path data = directory.resolve("data");
        try (TestingServer zooKeeper = new TestingServer(TestPorts.next(), true)) {
            Path properties = Files.writeString(
                    directory.resolve("server.properties"),
                    String.join(
                            "\n",
                            "broker.id=1",
                            "listeners=PLAINTEXT://127.0.0.1:" + TestPorts.next(),
                            "zookeeper.connect=" + zooKeeper.getConnectString(),
                            "log.dirs=" + data,
                            "log.flush.offset.checkpoint.interval.ms=500",
                            "log.initial.task.delay.ms=0"));
            CompletableFuture<Void> failure =
                    CompletableFuture.runAsync(() -> failOnceUsed(data, zooKeeper.getConnectString()));

            Result result = PeerProcess.run(new RegentLauncher().brokerCommand(properties), "");

            failure.join();
            assertThat(result.exitCode()).as(result.output()).isEqualTo(1);
            assertThat(result.output().lines().filter(line -> line.startsWith("regent broker: ")))
                    .containsExactly("regent broker: all log directories have failed: " + data);
        }
    }

    private static void failOnceUsed(Path data, String zooKeeper) {
        try (ZooKeeperView view = ZooKeeperView.connect(zooKeeper, TIMEOUT_MS)) {
            Awaitility.await()
                    .atMost(ItCluster.TIMEOUT)
                    .until(() -> view.brokers().contains(1));
            Files.move(data, data.resolveSibling("gone"));
            Files.createFile(data);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
