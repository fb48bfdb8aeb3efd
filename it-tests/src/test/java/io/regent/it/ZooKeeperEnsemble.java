package io.regent.it;

import com.google.common.base.Joiner;
import io.regent.cli.node.EnsembleTimes;
import io.regent.cli.node.NodeLauncher;
import io.regent.cli.node.NodeStarter;
import io.regent.cli.node.RegentLauncher;
import io.regent.cli.node.Signal;
import io.regent.testing.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.zookeeper.client.FourLetterWordMain;
import org.awaitility.Awaitility;

/** Three ZooKeeper servers, each a process of its own, which a test can kill, pause and restart. One thread. */
final class ZooKeeperEnsemble implements AutoCloseable {

    static final int SERVERS = 3;
    private static final int ANSWER_TIMEOUT_MS = 1_000;

    private final Path directory = Files.createTempDirectory("regent-ensemble-");
    private final List<Integer> clientPorts = TestPorts.next(SERVERS);
    private final List<Process> processes = new ArrayList<>();
    private final NodeLauncher launcher;

    /** Starts servers whose times allow short sessions, and tolerate a machine that other tests keep busy. */
    ZooKeeperEnsemble() throws IOException {
        this(new EnsembleTimes(1_000, 10, 3, 2_000, 20_000));
    }

    /** Starts the servers, and waits until they have a leader. */
    ZooKeeperEnsemble(EnsembleTimes times) throws IOException {
        this(times, new RegentLauncher());
    }

    /** The same, with the ZooKeeper of this launcher and these further lines in its properties. */
    ZooKeeperEnsemble(EnsembleTimes times, NodeLauncher launcher, String... lines) throws IOException {
        this.launcher = launcher;
        NodeArguments.use();
        List<Integer> ports = TestPorts.next(2 * SERVERS);
        String members = IntStream.range(0, SERVERS)
                .mapToObj(server ->
                        "server." + server + "=127.0.0.1:" + ports.get(2 * server) + ":" + ports.get(2 * server + 1))
                .collect(Collectors.joining("\n"));
        for (int server = 0; server < SERVERS; server++) {
            Path data = Files.createDirectories(home(server).resolve("data"));
            Files.writeString(data.resolve("myid"), Integer.toString(server));
            Files.writeString(properties(server), """
                    dataDir=%s
                    clientPort=%d
                    clientPortAddress=127.0.0.1
                    %s
                    maxClientCnxns=0
                    admin.enableServer=false
                    %s
                    %s
                    """.formatted(
                            data,
                            clientPorts.get(server),
                            Joiner.on("\n").withKeyValueSeparator("=").join(times.properties()),
                            members,
                            String.join("\n", lines)));
            processes.add(launch(server));
        }
        awaitAll();
    }

    private Path home(int server) {
        return directory.resolve("zookeeper-" + server);
    }

    private Path properties(int server) {
        return home(server).resolve("zookeeper.properties");
    }

    private Process launch(int server) {
        return NodeStarter.start(
                launcher.zooKeeperCommand(properties(server)), home(server).resolve("log"));
    }

    /** The directory with the files of all servers. */
    Path directory() {
        return directory;
    }

    int portOf(int server) {
        return clientPorts.get(server);
    }

    String connectString() {
        return clientPorts.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
    }

    /** The server that leads; waits until one says so. */
    int leader() {
        return Awaitility.await("a leader of the ensemble")
                .atMost(ItCluster.TIMEOUT)
                .until(
                        () -> IntStream.range(0, SERVERS)
                                .filter(server -> modeOf(server).equals("leader"))
                                .findFirst(),
                        OptionalInt::isPresent)
                .orElseThrow();
    }

    /** A server that follows the leader. */
    int follower() {
        return (leader() + 1) % SERVERS;
    }

    /** A server's part in the ensemble; empty while it does not serve. */
    private String modeOf(int server) {
        try {
            return FourLetterWordMain.send4LetterWord(
                            "127.0.0.1", clientPorts.get(server), "srvr", false, ANSWER_TIMEOUT_MS)
                    .lines()
                    .filter(line -> line.startsWith("Mode: "))
                    .map(line -> line.substring("Mode: ".length()))
                    .findFirst()
                    .orElse("");
        } catch (Exception e) {
            return "";
        }
    }

    /** Waits until all servers serve. */
    void awaitAll() {
        Awaitility.await("all servers of the ensemble")
                .pollInterval(Duration.ofMillis(100))
                .atMost(ItCluster.TIMEOUT)
                .until(() -> IntStream.range(0, SERVERS)
                        .noneMatch(server -> modeOf(server).isEmpty()));
    }

    void signal(int server, Signal signal) {
        signal.send(processes.get(server).pid());
    }

    void kill(int server) throws InterruptedException {
        processes.get(server).destroyForcibly().waitFor();
    }

    void restart(int server) {
        processes.set(server, launch(server));
    }

    @Override
    public void close() throws IOException, InterruptedException {
        for (int server = 0; server < SERVERS; server++) {
            kill(server);
        }
        try (var files = Files.walk(directory)) {
            for (Path path : files.sorted((a, b) -> b.compareTo(a)).toList()) {
                Files.delete(path);
            }
        }
    }
}
