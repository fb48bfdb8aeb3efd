package io.regent.lab.rehearsal;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.Units;
import io.regent.lab.node.KRaftLauncher;
import io.regent.local.node.KeptLogs;
import io.regent.local.node.NodeLog;
import io.regent.local.node.StartWaves;
import io.regent.local.process.CleanUp;
import io.regent.local.process.Processes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/** The processes of Kafka's nodes in a rehearsal. They end with {@link #close}, or with this JVM. One thread. */
final class KafkaNodes implements AutoCloseable {
    private static final Duration PROBE_INTERVAL = Duration.ofMillis(200);
    private static final int CONNECT_TIMEOUT_MS = 2_000;

    private final KRaftLauncher launcher;
    private final Map<CopiedNode, Process> processes = new LinkedHashMap<>();
    private final CleanUp cleanUp = new CleanUp("kill-kafka", this::kill);

    KafkaNodes(KRaftLauncher launcher) {
        this.launcher = launcher;
    }

    /**
     * Starts the nodes in waves, and waits until all of them listen. For a broker that is the last step of its start.
     *
     * @param voters how many of the first nodes are controllers
     * @throws CommandFailure with the reason from its log, if a node ends or takes too long
     */
    void start(List<CopiedNode> nodes, int voters, Duration timeout) {
        StartWaves.of(nodes, voters).forEach(wave -> startTogether(wave, timeout));
    }

    private void startTogether(List<CopiedNode> nodes, Duration timeout) {
        cleanUp.before(() -> nodes.forEach(this::launch));
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        for (CopiedNode node : nodes) {
            while (!listens(node.clientPort().orElse(node.controllerPort()))) {
                requireAllAlive();
                if (System.nanoTime() - deadlineNanos > 0) {
                    throw failure(node, "is not ready after " + Units.duration(timeout));
                }
                LockSupport.parkNanos(PROBE_INTERVAL.toNanos());
            }
        }
    }

    private void launch(CopiedNode node) {
        try {
            processes.put(
                    node, Processes.startBound(launcher.withLogging().brokerCommand(node.newProperties()), node.log()));
        } catch (IOException e) {
            throw new CommandFailure("cannot start Kafka's " + node.name() + ": " + e.getMessage(), e);
        }
    }

    private void requireAllAlive() {
        processes.forEach((node, process) -> {
            if (!process.isAlive()) {
                throw failure(node, "did not start");
            }
        });
    }

    private CommandFailure failure(CopiedNode node, String what) {
        Map<String, Path> logs = new LinkedHashMap<>();
        processes.keySet().forEach(each -> logs.put("kafka-" + each.id(), each.log()));
        String kept = cleanUp.get(() -> KeptLogs.keep("kafka-" + node.id(), logs));
        return new CommandFailure(
                "Kafka's " + node.name() + " " + what + ": " + NodeLog.reason(node.log()) + " (log: " + kept + ")");
    }

    private static boolean listens(int port) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), CONNECT_TIMEOUT_MS);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** A line for each node, with its process id and its log. */
    List<String> describe() {
        return processes.keySet().stream()
                .map(node -> "  " + node.name() + ": pid " + processes.get(node).pid() + ", log " + node.log())
                .toList();
    }

    void awaitEnd() {
        processes.values().forEach(Processes::awaitExit);
    }

    /** A controlled shutdown would wait for minutes once the quorum has lost its majority. */
    private void kill() {
        processes.values().forEach(Process::destroyForcibly);
        awaitEnd();
    }

    @Override
    public void close() {
        cleanUp.close();
    }
}
