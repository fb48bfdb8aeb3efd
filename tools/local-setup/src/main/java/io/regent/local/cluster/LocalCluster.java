package io.regent.local.cluster;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.Home;
import io.regent.admin.connect.ClientSettings;
import io.regent.admin.connect.ZooKeeperProbe;
import io.regent.admin.connect.ZooKeeperView;
import io.regent.broker.RegentConfigs;
import io.regent.local.FreePorts;
import io.regent.local.LocalSecurity;
import io.regent.local.LocalUsers;
import io.regent.local.node.KeptLogs;
import io.regent.local.node.NodeLauncher;
import io.regent.local.node.NodeLog;
import io.regent.local.node.NodeStarter;
import io.regent.local.node.RegentLauncher;
import io.regent.local.process.CleanUp;
import io.regent.local.process.NodeProcess;
import io.regent.local.process.ProcessState;
import io.regent.local.process.ProcessTable;
import io.regent.local.process.Signal;
import io.regent.zk.client.ZkSecurity;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/**
 * The processes of a cluster on this machine: brokers, and a ZooKeeper unless it runs in KRaft mode. They outlive the
 * command that starts them.
 *
 * <p>One thread at a time, and one command at a time on one directory. The state of a node's process is read from the
 * operating system at each call.
 */
public final class LocalCluster {
    public static final int DEFAULT_ZOOKEEPER_PORT = 2181;
    public static final int DEFAULT_FIRST_PORT = 9092;

    /** A controlled shutdown may have to move thousands of leaders. After this time the node is killed. */
    private static final long GRACE_MS = 30_000;

    /**
     * Added to timeouts for ZooKeeper over TLS: the first handshake of a JVM loads hundreds of classes, on both sides.
     */
    private static final int HANDSHAKE_MS = 15_000;

    private static final int PROBE_TIMEOUT_MS = 2_000;

    private static final long END_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    static final int PAGE_PORT = 10_000;
    private static final int MAX_PORT = 65_535;

    private final ClusterFiles files;
    private final NodeLauncher launcher;
    private final Optional<ClientSettings> givenSettings;
    private ClusterState state;
    private Optional<CleanUp> deletion = Optional.empty();

    public LocalCluster(ClusterFiles files, NodeLauncher launcher, ClusterState state) {
        this(files, launcher, state, Optional.empty());
    }

    /** @param givenSettings replace the cluster's own {@link #clientSettings} */
    public LocalCluster(
            ClusterFiles files, NodeLauncher launcher, ClusterState state, Optional<ClientSettings> givenSettings) {
        this.givenSettings = givenSettings;
        this.files = files;
        this.launcher = launcher;
        this.state = state;
    }

    /** The files of the cluster in this directory, or in the default directory. */
    public static ClusterFiles filesIn(Optional<Path> directory) {
        return new ClusterFiles(directory.orElseGet(() -> Home.data().resolve("cluster")));
    }

    /** The cluster that has these files, if there is one. */
    public static Optional<LocalCluster> find(ClusterFiles files) {
        return ClusterState.load(files.state()).map(state -> new LocalCluster(files, new RegentLauncher(), state));
    }

    public ClusterState state() {
        return state;
    }

    public ClusterFiles files() {
        return files;
    }

    /** The brokers' names, by id. */
    public List<NodeName> brokers() {
        return state.brokerPorts().keySet().stream().map(NodeName::broker).toList();
    }

    /** All nodes, ZooKeeper first: the order in which they start. */
    public List<NodeName> nodes() {
        List<NodeName> nodes = new ArrayList<>(state.zooKeepers());
        nodes.addAll(brokers());
        return nodes;
    }

    public String hostOf(NodeName node) {
        return state.hostOf(node);
    }

    public int portOf(NodeName node) {
        return state.portOf(node);
    }

    /** The brokers' connect string of ZooKeeper, with the chroot path if they have one. */
    public String zooKeeperConnect() {
        return brokers().stream()
                .findFirst()
                .flatMap(broker -> files.setting(broker, "zookeeper.connect"))
                .orElse(state.zooKeeperConnect());
    }

    /**
     * As {@link #zooKeeperConnect}, but without the dead and paused servers of its own ensemble, on which a command
     * would wait.
     */
    public String runningZooKeeperConnect() {
        List<String> running =
                runningZooKeepers().stream().map(state::addressOf).toList();
        return running.isEmpty()
                ? zooKeeperConnect()
                : zooKeeperConnect().replace(state.zooKeeperConnect(), String.join(",", running));
    }

    /** The ZooKeeper servers that are neither dead nor paused. */
    public List<NodeName> runningZooKeepers() {
        return state.zooKeepers().stream()
                .filter(server -> stateOf(server) == ProcessState.RUNNING)
                .toList();
    }

    /** The role that a running server reports, such as "leader" or "follower"; empty while it does not serve. */
    public Optional<String> zooKeeperMode(NodeName server) {
        ZkSecurity security = clientSettings().zooKeeper();
        return ZooKeeperProbe.mode(hostOf(server), portOf(server), withHandshake(PROBE_TIMEOUT_MS, security), security);
    }

    /** The leader of the ensemble; empty during an election, and for a single server. */
    public Optional<NodeName> zooKeeperLeader() {
        return runningZooKeepers().stream()
                .filter(server -> zooKeeperMode(server).equals(Optional.of(ZooKeeperProbe.LEADER)))
                .findFirst();
    }

    /** The {@code bootstrap.servers} of the cluster's clients. */
    public String bootstrap() {
        return String.join(",", brokers().stream().map(state::addressOf).toList());
    }

    /** How commands connect to the nodes: as the admin, if the cluster is secured. */
    public ClientSettings clientSettings() {
        return givenSettings
                .or(() -> files.security().map(ClientFiles::adminSettings).map(ClientSettings::of))
                .orElse(ClientSettings.NONE);
    }

    /** @throws CommandFailure if ZooKeeper does not respond in time, or refuses the login */
    public ZooKeeperView viewZooKeeper(int timeoutMs) {
        ZkSecurity security = clientSettings().zooKeeper();
        return ZooKeeperView.connect(runningZooKeeperConnect(), withHandshake(timeoutMs, security), security);
    }

    static int withHandshake(int timeoutMs, ZkSecurity security) {
        return security.hasTls() ? timeoutMs + HANDSHAKE_MS : timeoutMs;
    }

    /**
     * Makes the certificate and the passwords of a new cluster. The properties files that are written afterwards use
     * them.
     */
    public void secure() {
        try {
            LocalSecurity.create(
                    files.securityDirectory(),
                    List.of(ClientFiles.USER),
                    state.hosts().values());
        } catch (IOException e) {
            throw new CommandFailure("cannot secure the cluster in " + files.directory() + ": " + e.getMessage(), e);
        }
    }

    /**
     * Stores the users of a secured cluster in ZooKeeper, which must serve. Does nothing if they were stored before, so
     * that later changes to passwords and ACLs remain.
     */
    public void registerUsers() {
        files.security().ifPresent(security -> {
            try (LocalUsers users =
                    new LocalUsers(zooKeeperConnect(), clientSettings().zooKeeper())) {
                if (!users.areRegistered()) {
                    users.allowApplication(ClientFiles.USER);
                    users.register(security);
                }
            } catch (IOException e) {
                throw new CommandFailure("cannot store the cluster's users in ZooKeeper: " + e.getMessage(), e);
            }
        });
    }

    public ProcessState stateOf(NodeName node) {
        return state.processOf(node).map(ProcessTable::stateOf).orElse(ProcessState.GONE);
    }

    /** The process id of a running node. */
    public long pidOf(NodeName node) {
        return state.processOf(node)
                .filter(process -> ProcessTable.stateOf(process).alive())
                .map(NodeProcess::pid)
                .orElseThrow(() -> new CommandFailure(state.displayNameOf(node) + " is not running"));
    }

    /** @throws CommandFailure naming the port and its node, when one of the ports is taken */
    public void requireFreePorts(List<NodeName> wanted) {
        for (NodeName node : wanted) {
            if (!FreePorts.isFree(portOf(node))) {
                throw new CommandFailure("port " + portOf(node) + " is already in use, and " + state.displayNameOf(node)
                        + " needs it (choose another with " + (node.isBroker() ? "--port" : "--zookeeper-port") + ")");
            }
        }
    }

    /** Starts a node's process and saves it in the state file. Does not wait until the node serves. */
    public void start(NodeName node) {
        start(node, commandOf(node));
    }

    /** The launcher's command for a node. */
    public List<String> commandOf(NodeName node) {
        return node.isBroker()
                ? launcher.brokerCommand(files.properties(node))
                : launcher.zooKeeperCommand(files.properties(node));
    }

    /** Starts a node with the given command instead of the launcher's command. */
    public Process start(NodeName node, List<String> command) {
        Process process = NodeStarter.start(command, files.log(node));
        attach(node, process);
        return process;
    }

    /** Saves in the state file that a node runs in this process. */
    public void attach(NodeName node, Process process) {
        state = state.with(node, NodeProcess.of(process.toHandle()));
        state.store(files.state());
    }

    /** Saves in the state file that a node has ended, although its process may continue. */
    public void detach(NodeName node) {
        state = state.without(node);
        state.store(files.state());
    }

    /**
     * Runs a command that has to end before a node's first start, with the node's log.
     *
     * @throws CommandFailure with the reason from its log, when it fails or does not end in time
     */
    public void prepare(NodeName node, List<String> command) {
        Process process = start(node, command);
        try {
            if (!process.waitFor(GRACE_MS, TimeUnit.MILLISECONDS)) {
                process.destroyForcibly();
                throw failure(
                        node,
                        "the preparation of " + state.displayNameOf(node) + " did not finish within " + GRACE_MS / 1_000
                                + " s");
            }
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
            throw new CommandFailure("interrupted while preparing " + state.displayNameOf(node), e);
        }
        if (process.exitValue() != 0) {
            throw failure(
                    node,
                    "the preparation of " + state.displayNameOf(node) + " failed: " + NodeLog.reason(files.log(node)));
        }
    }

    /** @throws CommandFailure with the reason from its log, when the node's process has ended */
    public void requireAlive(NodeName node) {
        if (!stateOf(node).alive()) {
            throw failure(node, state.displayNameOf(node) + " did not start: " + NodeLog.reason(files.log(node)));
        }
    }

    /** Declares that this clean-up will delete the cluster's files, so that a {@link #failure} keeps the logs. */
    public void deletedBy(CleanUp cleanUp) {
        deletion = Optional.of(cleanUp);
    }

    /** An error that names the node's log, in a place where the user can still read it after the command. */
    public CommandFailure failure(NodeName node, String message) {
        // After Ctrl-C the clean-up itself has killed the nodes. It then refuses the copy, so nothing is left behind.
        String log = deletion.map(cleanUp -> cleanUp.get(() -> keepLogs(node)))
                .orElse(files.log(node).toString());
        return new CommandFailure(message + " (log: " + log + ")");
    }

    private String keepLogs(NodeName failed) {
        return KeptLogs.keep(
                failed.toString(), nodes().stream().collect(Collectors.toMap(NodeName::toString, files::log)));
    }

    public void signal(NodeName node, Signal signal) {
        signal.send(pidOf(node));
    }

    /** Waits until a node's process has ended; false after the timeout. */
    public boolean awaitEnd(NodeName node, long timeoutMs) {
        return awaitEnd(List.of(node), timeoutMs);
    }

    private boolean awaitEnd(List<NodeName> nodes, long timeoutMs) {
        // ProcessHandle.onExit would also wait for a zombie, which stays in a container without an init process.
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        while (nodes.stream().anyMatch(node -> stateOf(node).alive())) {
            if (System.nanoTime() - deadline > 0 || Thread.currentThread().isInterrupted()) {
                return false;
            }
            LockSupport.parkNanos(END_POLL_NANOS);
        }
        return true;
    }

    /** Stops all nodes: first the brokers, with a controlled shutdown. Nodes that do not end in time are killed. */
    public void stop() {
        stop(brokers());
        stop(state.zooKeepers());
    }

    /** Stops these nodes together, paused ones too. Those that do not end in time are killed. */
    public void stop(List<NodeName> nodes) {
        send(nodes, Signal.TERM);
        // A paused process handles SIGTERM only after SIGCONT.
        send(nodes.stream().filter(node -> stateOf(node) == ProcessState.PAUSED).toList(), Signal.CONT);
        if (!awaitEnd(nodes, GRACE_MS)) {
            send(nodes, Signal.KILL);
            awaitEnd(nodes, GRACE_MS);
        }
    }

    /** Kills all nodes. */
    public void kill() {
        send(nodes(), Signal.KILL);
        awaitEnd(nodes(), GRACE_MS);
    }

    private void send(List<NodeName> nodes, Signal signal) {
        for (NodeName node : nodes) {
            state.processOf(node)
                    .filter(process -> ProcessTable.stateOf(process).alive())
                    .ifPresent(process -> sendUnlessGone(process, signal));
        }
    }

    private static void sendUnlessGone(NodeProcess process, Signal signal) {
        try {
            signal.send(process.pid());
        } catch (CommandFailure e) {
            if (ProcessTable.stateOf(process).alive()) {
                throw e;
            }
        }
    }

    /** Deletes the cluster's files. No node may run. */
    public void purge() {
        files.purge(state);
    }

    /** As {@link ClusterFiles#writeQuorumProperties}. */
    public void writeQuorumProperties(
            SortedMap<Integer, Integer> controllerPorts, IntFunction<Map<String, String>> overrides) {
        files.writeQuorumProperties(state, controllerPorts, overrides);
    }

    /** Writes the nodes' properties files, with these settings for each broker. */
    public void writeProperties(Map<String, String> overrides) {
        writeProperties(1, id -> overrides);
    }

    /**
     * Writes the properties files for brokers that also serve the live page: at their own port plus
     * {@value #PAGE_PORT}, or at another free port.
     */
    public void writePropertiesWithPages(ClusterOverrides overrides) {
        writeProperties(1, id -> {
            Map<String, String> settings = new LinkedHashMap<>();
            settings.put(
                    RegentConfigs.ADMIN_LISTENER_CONFIG,
                    "127.0.0.1:" + pagePort(state.brokerPorts().get(id)));
            settings.putAll(overrides.of(id));
            return settings;
        });
        // Overrides are read as differences from the stored state, so the state must match the files.
        state.store(files.state());
    }

    private static int pagePort(int brokerPort) {
        int usual = brokerPort + PAGE_PORT;
        try {
            return usual <= MAX_PORT && FreePorts.isFree(usual)
                    ? usual
                    : FreePorts.free(1).getFirst();
        } catch (IOException e) {
            throw new CommandFailure(e.getMessage(), e);
        }
    }

    /**
     * Writes the nodes' properties files, and the clients' files of a secured cluster.
     *
     * @param logDirs log directories of each broker
     * @param overrides returns the settings of a broker, by its id
     */
    public void writeProperties(int logDirs, IntFunction<Map<String, String>> overrides) {
        files.writeProperties(state, logDirs, overrides);
        files.security().ifPresent(security -> new ClientFiles(files.securityDirectory()).write(security, bootstrap()));
    }
}
