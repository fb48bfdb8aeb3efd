package io.regent.testkit.internal.brokers;

import io.regent.broker.BrokerServer;
import io.regent.local.FreePorts;
import io.regent.local.LocalSecurity;
import io.regent.local.LocalUsers;
import io.regent.testkit.internal.ClusterPlan;
import io.regent.testkit.internal.RunningCluster;
import io.regent.testkit.internal.TopicPlan;
import io.regent.zk.client.ZkSecurity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.curator.test.TestingServer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A {@link RunningCluster} of {@link BrokerServer}s in this JVM. */
public final class EmbeddedCluster implements RunningCluster {
    private static final Logger LOG = LoggerFactory.getLogger(EmbeddedCluster.class);

    /** The limit on each wait, which outlasts the ZooKeeper session of a hung controller even on a busy machine. */
    private static final long WAIT_S = 60;

    private static final long POLL_MS = 5;

    private static final int MAX_REPLICAS = 3;

    private static final Set<EmbeddedCluster> OPEN = ConcurrentHashMap.newKeySet();

    static {
        // Tests may share a cluster that nobody closes.
        Runtime.getRuntime().addShutdownHook(new Thread(() -> OPEN.forEach(EmbeddedCluster::close)));
    }

    private static final Executor THREADS =
            task -> Thread.ofPlatform().name("regent-testkit").start(task);

    private final Path dir;
    private final FreePorts ports = new FreePorts();
    private final Map<Integer, Node> nodes = new TreeMap<>();
    private Optional<TestingServer> zooKeeper = Optional.empty();
    private String zookeeperConnect = "";
    private Optional<LocalSecurity> security = Optional.empty();

    /** Starts the cluster. Returns when it serves. Leaves nothing behind when that fails. */
    public EmbeddedCluster(ClusterPlan plan) throws IOException {
        BrokerLog.applySwitch();
        dir = Files.createTempDirectory(
                "regent-testkit-" + ProcessHandle.current().pid() + "-");
        OPEN.add(this);
        try {
            Startup.during(() -> startAll(plan));
            awaitBrokers();
            if (!plan.topics().isEmpty()) {
                Startup.during(() -> createTopics(plan.topics()));
            }
        } catch (RuntimeException | Error e) {
            close();
            throw e;
        }
    }

    private void startAll(ClusterPlan plan) {
        // The fixed ports come first, so that no random choice takes them.
        Optional<Integer> fixedZooKeeperPort = plan.zookeeperPort().stream()
                .mapToObj(port -> reserveFixed(port, "ZooKeeper", "zookeeperPort(...)"))
                .findAny();
        List<Integer> brokerPorts = IntStream.rangeClosed(1, plan.brokers())
                .mapToObj(id -> reservePort(plan, id))
                .toList();
        if (plan.zookeeperConnect().isEmpty()) {
            // Preload a thousand classes that every broker needs. That takes about as long as ZooKeeper's start, and
            // runs in parallel.
            THREADS.execute(ApiKeys.PRODUCE::latestVersion);
            zooKeeper = Optional.of(
                    EmbeddedZooKeeper.start(fixedZooKeeperPort.orElseGet(ports::next), dir.resolve("zookeeper")));
        }
        zookeeperConnect =
                plan.zookeeperConnect().orElseGet(() -> zooKeeper.orElseThrow().getConnectString());
        security = plan.users().map(users -> secure(users, plan.properties()));
        for (int id = 1; id <= plan.brokers(); id++) {
            int port = brokerPorts.get(id - 1);
            nodes.put(id, new Node(id, port, properties(plan, id, port)));
        }
        withAllNodes(Node::start);
    }

    private int reservePort(ClusterPlan plan, int id) {
        return plan.firstPort().isPresent()
                ? reserveFixed(plan.firstPort().getAsInt() + id - 1, "broker " + id, "firstPort(...)")
                : ports.next();
    }

    private int reserveFixed(int port, String server, String builderMethod) {
        if (!ports.reserve(port)) {
            throw new IllegalStateException(server + " cannot listen on 127.0.0.1:" + port
                    + ": another program or cluster has that port. Choose another with " + builderMethod);
        }
        return port;
    }

    /** Returns when a client finds the leaders, whichever broker it asks. */
    private void createTopics(Map<String, TopicPlan> topics) {
        Map<String, Object> client = new HashMap<>(clientSettings(Optional.empty()));
        client.put("bootstrap.servers", bootstrapServers());
        client.put("client.id", "regent-testkit");
        List<TopicPartition> partitions = FirstTopics.create(topics, client);
        awaitAll("all brokers to know the topics", broker -> partitions.stream().allMatch(broker::knowsLeaderOf));
    }

    /**
     * The cluster's own ZooKeeper stays without TLS and a login: its server takes both only from settings of the whole
     * JVM.
     */
    private LocalSecurity secure(Set<String> names, Map<String, String> properties) {
        ScramProvider.install();
        try (LocalUsers users = new LocalUsers(zookeeperConnect, ZkSecurity.of(properties))) {
            LocalSecurity created = LocalSecurity.create(dir.resolve("security"), names, List.of());
            users.register(created);
            return created;
        } catch (IOException e) {
            throw new IllegalStateException("the cluster cannot be secured: " + e.getMessage(), e);
        }
    }

    private Map<String, String> properties(ClusterPlan plan, int id, int port) {
        String replicas = Integer.toString(Math.min(plan.brokers(), MAX_REPLICAS));
        Map<String, String> properties = new HashMap<>(Map.of(
                "default.replication.factor",
                replicas,
                "offsets.topic.replication.factor",
                replicas,
                "offsets.topic.num.partitions",
                "3",
                "transaction.state.log.replication.factor",
                replicas,
                "transaction.state.log.min.isr",
                "1",
                "transaction.state.log.num.partitions",
                "3",
                "group.initial.rebalance.delay.ms",
                "0",
                "zookeeper.session.timeout.ms",
                "6000",
                "log.cleaner.dedupe.buffer.size",
                "2097152",
                // The last in-sync replica cannot hand over, and stops only after all attempts.
                "controlled.shutdown.retry.backoff.ms",
                "1000"));
        // A test may start only some of the brokers that it has killed.
        properties.put("regent.leader.recovery.timeout.ms", "6000");
        properties.put("regent.features.auto.enable", "true");
        security.map(LocalSecurity::brokerSettings).ifPresent(properties::putAll);
        properties.putAll(plan.properties());
        properties.put("broker.id", Integer.toString(id));
        properties.put(
                "listeners", (security.isPresent() ? LocalSecurity.PROTOCOL : "PLAINTEXT") + "://127.0.0.1:" + port);
        properties.put("log.dirs", dir.resolve("broker-" + id).toString());
        properties.put("zookeeper.connect", zookeeperConnect);
        return properties;
    }

    /** Runs the action on all nodes in parallel. A failure is thrown only after all actions have ended. */
    private void withAllNodes(Consumer<Node> action) {
        CompletableFuture<?>[] all = nodes.values().stream()
                .map(node -> CompletableFuture.runAsync(() -> action.accept(node), THREADS))
                .toArray(CompletableFuture[]::new);
        try {
            CompletableFuture.allOf(all).join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    /** Waits until every responsive broker knows all other responsive ones. */
    private void awaitBrokers() {
        await("all brokers to know each other", () -> {
            List<BrokerServer> answering = answering();
            Set<Integer> ids = answering.stream().map(BrokerServer::brokerId).collect(Collectors.toSet());
            return Optional.of(ids)
                    .filter(all -> answering.stream()
                            .allMatch(broker -> broker.liveBrokerIds().containsAll(all)));
        });
    }

    private void awaitAll(String wanted, Predicate<BrokerServer> condition) {
        await(
                wanted,
                () -> Optional.of(answering())
                        .filter(brokers -> brokers.stream().allMatch(condition)));
    }

    private List<BrokerServer> answering() {
        return nodes.values().stream()
                .flatMap(node -> node.answering().stream())
                .toList();
    }

    /** Repeats the search until it has a result, and returns that result. */
    private static <T> T await(String wanted, Supplier<Optional<T>> search) {
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_S);
        Optional<T> found = search.get();
        while (found.isEmpty()) {
            if (System.nanoTime() - deadlineNs > 0) {
                throw new IllegalStateException("timed out after " + WAIT_S + " s waiting for " + wanted);
            }
            try {
                TimeUnit.MILLISECONDS.sleep(POLL_MS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interrupted while waiting for " + wanted, e);
            }
            found = search.get();
        }
        return found.get();
    }

    private Node node(int id) {
        return Optional.ofNullable(nodes.get(id))
                .orElseThrow(() -> new IllegalArgumentException(
                        "there is no broker " + id + " in this cluster, only " + nodes.keySet()));
    }

    @Override
    public String bootstrapServers() {
        return nodes.values().stream().map(Node::address).collect(Collectors.joining(","));
    }

    @Override
    public Map<String, String> clientSettings(Optional<String> user) {
        if (security.isEmpty() && user.isPresent()) {
            throw new IllegalStateException("the cluster has no users; start it with secure(...)");
        }
        return security.map(own -> own.clientSettings(user.orElse(LocalSecurity.ADMIN)))
                .orElse(Map.of());
    }

    @Override
    public String zookeeperConnect() {
        return zookeeperConnect;
    }

    @Override
    public int controllerId() {
        return await("an active controller", () -> {
            List<BrokerServer> answering = answering();
            if (answering.isEmpty()) {
                throw new IllegalStateException("no broker of the cluster runs, so there is no controller");
            }
            return answering.stream()
                    .flatMap(broker -> broker.controllerId().stream().boxed())
                    .filter(id -> !isDown(id))
                    .findFirst();
        });
    }

    /** {@code /controller} names a killed controller until another broker has removed it. */
    private boolean isDown(int id) {
        return nodes.containsKey(id) && node(id).isDown();
    }

    @Override
    public void kill(int id) {
        node(id).kill();
    }

    @Override
    public void stop(int id) {
        Node node = node(id);
        node.stop();
        // Another thread may start the broker again meanwhile.
        awaitAll(
                "all brokers to notice the stop of broker " + id,
                broker -> !node.isDown() || !broker.liveBrokerIds().contains(id));
    }

    @Override
    public void hang(int id) {
        node(id).hang();
    }

    @Override
    public void start(int id) {
        Node node = node(id);
        Startup.during(node::start);
        awaitBrokers();
    }

    @Override
    public void restore() {
        Startup.during(() -> withAllNodes(Node::restore));
        awaitBrokers();
    }

    @Override
    public void close() {
        if (!OPEN.remove(this)) {
            return;
        }
        withAllNodes(Node::close);
        zooKeeper.ifPresent(server -> Utils.closeQuietly(server, "ZooKeeper"));
        ports.close();
        if (OPEN.isEmpty()) {
            // All brokers share these threads.
            KafkaYammerMetrics.defaultRegistry().shutdown();
            ScramProvider.uninstall();
        }
        try {
            Utils.delete(dir.toFile());
        } catch (IOException e) {
            LOG.warn("Failed to delete the cluster's directory {}", dir, e);
        }
    }
}
