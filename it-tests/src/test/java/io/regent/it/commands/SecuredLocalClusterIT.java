package io.regent.it.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.it.fixtures.KafkaJs;
import io.regent.it.fixtures.PeerProcess;
import io.regent.local.LocalSecurity;
import io.regent.local.cluster.ClusterFiles;
import io.regent.local.cluster.ClusterState;
import io.regent.testing.Programs;
import io.regent.testing.TestPorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code regent cluster up --secure}, the files that it writes, and the commands that take them. */
@Tag("thorough")
class SecuredLocalClusterIT {

    /** The brokers need consecutive ports. */
    private static final int PORT_ATTEMPTS = 20;

    /** The default of five seconds is too short for the first login to a broker on a busy machine. */
    private static final String KCAT_TIMEOUT = " -m 60";

    @TempDir
    private Path temporary;

    private Path directory;

    @BeforeEach
    void chooseADirectoryThatNeedsQuotes() {
        directory = temporary.resolve("my cluster");
    }

    @AfterEach
    void stop() throws Exception {
        cluster("down", "--purge");
        assertThat(directory).doesNotExist();
    }

    @Test
    void thePrintedCommandsLogInAndTheUserMayProduceAndConsumeButNoSecretIsShown() throws Exception {
        Programs.require("kcat");
        String printed = up(1);

        assertThat(shell(line(printed, "kcat -F") + KCAT_TIMEOUT)).contains("1 brokers");
        String kcat = line(printed, "kcat -F").replace(" -L", KCAT_TIMEOUT + " -t orders");
        shell("echo first | " + kcat + " -P");
        assertThat(shell(kcat + " -C -e")).contains("first");

        String status = cluster("status");
        assertThat(status).contains("controller, epoch 1");
        LocalSecurity security = new ClusterFiles(directory).security().orElseThrow();
        List<String> secrets =
                security.users().stream().map(security::passwordOf).toList();
        assertThat(List.of(
                        printed,
                        status,
                        Files.readString(directory.resolve("cluster.properties")),
                        Files.readString(directory.resolve("broker-1/logs/server.log")),
                        Files.readString(directory.resolve("zookeeper/logs/server.log"))))
                .allSatisfy(text -> assertThat(text).doesNotContain(secrets).doesNotContain("password=\""));

        Path modules = KafkaJs.modules("local-cluster").resolve("node_modules").toAbsolutePath();
        assertThat(shell("NODE_PATH='" + modules + "' " + line(printed, "node -e")))
                .contains("controller: 1");

        assertThatHealthWithoutKeysForZooKeeperLeavesItAlone();
    }

    private void assertThatHealthWithoutKeysForZooKeeperLeavesItAlone() throws Exception {
        Path monitor = Files.write(
                temporary.resolve("monitor.properties"),
                Files.readAllLines(directory.resolve("security/admin.properties")).stream()
                        .filter(line -> !line.matches("(regent\\.)?zookeeper\\..*"))
                        .toList());
        int port = ClusterState.load(new ClusterFiles(directory).state())
                .orElseThrow()
                .brokerPorts()
                .get(1);

        assertThat(PeerProcess.regent(
                        "health",
                        "--timeout=60s",
                        "--bootstrap-server=127.0.0.1:" + port,
                        "--command-config=" + monitor))
                .contains("Healthy");
        assertThat(directory.resolve("zookeeper/logs/server.log")).content().doesNotContain("Unsuccessful handshake");
    }

    @Tag("long")
    @Test
    void itSurvivesAKillAndARestartAndADrillNeedsItsCommandConfig() throws Exception {
        up(2);
        cluster("kill", "2");
        cluster("start", "2");
        cluster("down");
        assertThat(cluster("up")).contains("stays secured", "All nodes serve").doesNotContain("override:", "change:");

        Path admin = directory.resolve("security/admin.properties");
        String password = new ClusterFiles(directory).security().orElseThrow().passwordOf(LocalSecurity.ADMIN);
        Path wrong = Files.writeString(
                temporary.resolve("wrong.properties"), Files.readString(admin).replace(password, "wrong"));
        assertThat(drill().output()).contains("requires TLS", "--command-config");
        assertThat(drill("--command-config=" + wrong).output()).contains("the login was refused");
        assertThat(drill("--command-config=" + admin).succeeded())
                .contains("secured by SASL_SSL", "Nothing acknowledged was lost.");
    }

    private String up(int brokers) throws Exception {
        int port = Stream.generate(() -> TestPorts.next(1 + brokers))
                .limit(PORT_ATTEMPTS)
                .filter(ports -> ports.getLast() - ports.getFirst() == brokers)
                .findFirst()
                .orElseThrow()
                .getFirst();
        return cluster("up", "--secure", "--brokers=" + brokers, "--zookeeper-port=" + port, "--port=" + (port + 1));
    }

    private String cluster(String... arguments) throws Exception {
        return PeerProcess.regent(Stream.of(List.of("cluster"), List.of(arguments), List.of("--dir=" + directory))
                .flatMap(List::stream)
                .toArray(String[]::new));
    }

    private PeerProcess.Result drill(String... more) throws Exception {
        ClusterState state =
                ClusterState.load(new ClusterFiles(directory).state()).orElseThrow();
        List<String> arguments = new ArrayList<>(List.of(
                "drill",
                "--bootstrap-server=127.0.0.1:" + state.brokerPorts().get(1),
                "--zookeeper=" + state.zooKeeperConnect(),
                "--fault=znode",
                "--replication-factor=2",
                "--pause=1",
                "--expect=60000"));
        arguments.addAll(List.of(more));
        return PeerProcess.run(PeerProcess.regentCommand(List.of(), arguments.toArray(String[]::new)), "");
    }

    private static String line(String printed, String start) {
        return printed.lines()
                .map(String::strip)
                .filter(line -> line.startsWith(start))
                .findFirst()
                .orElseThrow();
    }

    private static String shell(String command) throws Exception {
        return PeerProcess.run(List.of("sh", "-c", command), "").succeeded();
    }
}
