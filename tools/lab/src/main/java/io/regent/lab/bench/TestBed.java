package io.regent.lab.bench;

import io.regent.admin.common.CommandFailure;
import io.regent.lab.bench.broker.BenchBroker;
import io.regent.lab.bench.broker.Catalog;
import io.regent.lab.bench.broker.Sessions;
import io.regent.local.FreePorts;
import io.regent.local.cluster.NodeName;
import io.regent.local.node.NodeLauncher;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.apache.curator.framework.CuratorFramework;

/**
 * The environment of a measured controller: a ZooKeeper filled with a cluster, simulated brokers, and a watch for the
 * znodes of controllers and brokers.
 *
 * <p>One thread.
 */
final class TestBed implements AutoCloseable {
    private static final int NODE_PORTS = 3;
    private static final long SETTLE_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** With few partitions a controller makes only short pauses between requests. */
    private static final int FEW_PARTITIONS = 10_000;

    private static final long QUIET_FEW_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long QUIET_NANOS = TimeUnit.MILLISECONDS.toNanos(3_000);

    /** Share of one processor. A controller that uses more has not finished, even if it sends nothing. */
    private static final double IDLE_SHARE = 0.1;

    private final BenchSettings settings;
    private final Catalog catalog;
    private final Nodes nodes;
    private final CuratorFramework client;
    private final ZnodeEventTimes znodeEvents;
    private final List<BenchBroker> brokers = new ArrayList<>();
    private final BenchBroker spare;
    private final CpuMeter cpu;
    private NodeName controller = Nodes.FIRST;

    private TestBed(BenchSettings settings, Nodes nodes, List<Integer> ports, Consumer<String> errors) {
        this.settings = settings;
        this.nodes = nodes;
        this.catalog = new Catalog(settings.brokers(), settings.capacity());
        catalog.addAll(settings.partitions(), settings.partitionsPerTopic());
        this.client = Sessions.open(nodes.zooKeeperConnect());
        for (int id = 1; id <= settings.brokers(); id++) {
            brokers.add(broker(id, ports.get(id - 1), errors));
        }
        ZooKeeperFiller filler = new ZooKeeperFiller(catalog, client);
        filler.createCluster();
        // Before the states are written, as in a running cluster. A broker that registers later counts as restarted.
        brokers.forEach(BenchBroker::start);
        filler.createTopics();
        new ZooKeeperWarmUp(client, nodes.zooKeeperConnect()).run();
        this.znodeEvents = new ZnodeEventTimes(client);
        this.spare = broker(settings.brokers() + 1, ports.get(settings.brokers()), errors);
        this.cpu = new CpuMeter(nodes);
    }

    private BenchBroker broker(int id, int port, Consumer<String> errors) {
        return new BenchBroker(id, port, catalog, nodes.zooKeeperConnect(), errors);
    }

    /** Starts a ZooKeeper and the brokers, and creates the topics. No controller runs yet. */
    static TestBed open(String name, NodeLauncher launcher, BenchSettings settings, Consumer<String> errors) {
        Nodes nodes = null;
        try {
            List<Integer> ports = FreePorts.free(NODE_PORTS + settings.brokers() + 1);
            nodes = Nodes.open(launcher, settings.directory().resolve(name), ports, settings.keep());
            return new TestBed(settings, nodes, ports.subList(NODE_PORTS, ports.size()), errors);
        } catch (IOException e) {
            throw new CommandFailure("cannot prepare the benchmark: " + e.getMessage(), e);
        } catch (RuntimeException e) {
            if (nodes != null) {
                nodes.close();
            }
            throw e;
        }
    }

    BenchSettings settings() {
        return settings;
    }

    Catalog catalog() {
        return catalog;
    }

    Nodes nodes() {
        return nodes;
    }

    CuratorFramework client() {
        return client;
    }

    ZnodeEventTimes znodeEvents() {
        return znodeEvents;
    }

    CpuMeter cpu() {
        return cpu;
    }

    /** The node that is, or will be, the active controller. */
    NodeName controller() {
        return controller;
    }

    void setController(NodeName node) {
        controller = node;
    }

    /** All brokers but the spare one, by id from 1. */
    List<BenchBroker> brokers() {
        return brokers;
    }

    BenchBroker broker(int id) {
        return brokers.get(id - 1);
    }

    /** A broker without replicas, which is only started for measurements of an empty broker. */
    BenchBroker spare() {
        return spare;
    }

    List<BenchBroker> runningBrokers() {
        List<BenchBroker> live = new ArrayList<>(brokers);
        live.add(spare);
        live.removeIf(broker -> !broker.isRunning());
        return live;
    }

    /** The highest controller epoch that any broker has received. */
    int controllerEpoch() {
        return brokers.stream()
                .mapToInt(broker -> broker.received().controllerEpoch())
                .max()
                .orElseThrow();
    }

    /** The numbers of all current partitions. */
    BitSet allPartitions() {
        BitSet all = new BitSet(catalog.capacity());
        all.set(0, catalog.size());
        return all;
    }

    /** Those of the partitions that have a replica on the broker. */
    BitSet hosted(BenchBroker broker, BitSet partitions) {
        BitSet hosted = new BitSet(catalog.capacity());
        partitions.stream().filter(p -> catalog.hosts(broker.id(), p)).forEach(hosted::set);
        return hosted;
    }

    /** Waits for all events; fails at once when the controller's process has ended. */
    long await(AwaitedEvents awaited) {
        return awaited.lastNanos(settings.timeoutMs(), () -> nodes.requireAlive(controller));
    }

    /** Waits until the controller sends no more requests and uses hardly any processor time. */
    void settle() {
        long quietNanos = settings.partitions() <= FEW_PARTITIONS ? QUIET_FEW_NANOS : QUIET_NANOS;
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(settings.timeoutMs());
        long since = System.nanoTime();
        CpuMeter.Used before = cpu.used(controller);
        while (true) {
            LockSupport.parkNanos(SETTLE_POLL_NANOS);
            nodes.requireAlive(controller);
            long now = System.nanoTime();
            if (now > deadline) {
                throw new CommandFailure(
                        "the controller did not become idle within " + settings.timeoutMs() / 1000 + " s");
            }
            if (lastRequestNanos() > since) {
                since = now;
                before = cpu.used(controller);
            } else if (now - since > quietNanos) {
                CpuMeter.Used used = cpu.used(controller).since(before);
                double busyMs = used.controllerMs() + used.zooKeeperMs();
                if (busyMs < IDLE_SHARE * TimeUnit.NANOSECONDS.toMillis(now - since)) {
                    return;
                }
                since = now;
                before = cpu.used(controller);
            }
        }
    }

    private long lastRequestNanos() {
        return runningBrokers().stream()
                .map(broker -> broker.received().lastRequestNanos())
                .max(Comparator.naturalOrder())
                .orElseThrow();
    }

    @Override
    public void close() {
        // Before the brokers, or the controller would handle the death of each of them.
        nodes.killAll();
        runningBrokers().forEach(BenchBroker::close);
        client.close();
        nodes.close();
    }
}
