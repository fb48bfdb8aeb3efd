package io.regent.broker.assembly;

import com.google.common.base.Suppliers;
import io.regent.broker.api.report.HealthReport;
import io.regent.broker.client.ControllerChannel;
import io.regent.broker.cluster.ZooKeeperReachability;
import io.regent.broker.cluster.insight.BrokerInsight;
import io.regent.broker.cluster.insight.OperationsMetrics;
import io.regent.broker.cluster.insight.OperationsMirror;
import io.regent.broker.cluster.insight.RunningReassignments;
import io.regent.broker.health.DownServers;
import io.regent.broker.health.HeapWatch;
import io.regent.broker.health.ProcessUsage;
import io.regent.broker.lifecycle.ShutdownStack;
import io.regent.broker.txn.OpenTransaction;
import io.regent.common.HealthFinding;
import io.regent.metadata.Endpoint;
import io.regent.zk.client.EnsembleServer;
import io.regent.zk.client.EnsembleWatch;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.metadata.BrokerState;
import org.apache.kafka.server.metrics.KafkaMetricsGroup;

/**
 * Assembles what operators see of a node: its health report, and the sources of the admin endpoint's pages. The
 * endpoint already serves while the logs are recovered, so the parts that start later register their sources
 * afterwards. Any thread may read the reports.
 */
final class Monitoring {
    /** This gauge counts a node's findings, so that one alert covers them all. */
    private static final String GAUGE = "FindingCount";

    private final ShutdownStack parts;
    private final Member self;
    private final Storage storage;
    private final ControllerAssembly control;
    private final OperationsMirror operations;
    private final ZooKeeperReachability zooKeeper;
    private final EnsembleWatch ensemble;
    private final Supplier<HealthReport> health;
    private final Supplier<ProcessUsage> usage;
    private volatile Supplier<CompletableFuture<List<OpenTransaction>>> transactions =
            () -> CompletableFuture.failedFuture(new IllegalStateException("the coordinator has not started"));

    Monitoring(
            ShutdownStack parts,
            Member self,
            Storage storage,
            ControllerAssembly control,
            HealthFindings findings,
            Optional<String> page) {
        this.parts = parts;
        this.self = self;
        this.storage = storage;
        this.control = control;
        this.operations = followOperations();
        this.zooKeeper = new ZooKeeperReachability(self.cluster().session(), operations::stalledSinceMs);
        parts.push("ZooKeeper's reachability", zooKeeper);
        findings.problemsFrom(() -> zooKeeper.problems(self.name(), System.currentTimeMillis()));
        this.ensemble = parts.keep(
                "watch of ZooKeeper's servers",
                EnsembleWatch.start(self.cluster().session().settings()));
        findings.warningsFrom(() -> downServers(ensemble.servers()));

        this.health = () -> findings.report(self.id(), storage.isStalled())
                .withControllerObstacles(Optional.of(control.takeoverObstacles()))
                .withPage(page);
        KafkaMetricsGroup group = new KafkaMetricsGroup("kafka.server", "Health");
        group.newGauge(GAUGE, () -> (long) health.get().findings().size());
        parts.push("count of findings", () -> group.removeMetric(GAUGE));

        HeapWatch heap = parts.keep("heap watch", new HeapWatch());
        // Any client may request health reports, so the process's resource usage is measured at most once a second.
        this.usage = Suppliers.memoizeWithExpiration(() -> ProcessUsage.measure(heap), Duration.ofSeconds(1));
        findings.warningsFrom(this::processWarnings);
    }

    private static List<HealthFinding> downServers(List<EnsembleServer> servers) {
        return IntStream.range(0, servers.size())
                .filter(i -> servers.get(i).state() == EnsembleServer.State.DOWN)
                .mapToObj(i -> DownServers.warning(
                        i + 1, servers.size(), servers.get(i).address()))
                .toList();
    }

    private OperationsMirror followOperations() {
        OperationsMirror mirror = new OperationsMirror(self.cluster());
        Future<?> reads = storage.scheduler().schedule("operations", mirror::refresh, 0, OperationsMirror.REFRESH_MS);
        parts.push("reads of operations", () -> reads.cancel(false));
        parts.push("metrics of operations", new OperationsMetrics(mirror));
        return mirror;
    }

    /** Sets the source of the open transactions that the live page shows. */
    void transactionsFrom(Supplier<CompletableFuture<List<OpenTransaction>>> source) {
        transactions = source;
    }

    HealthReport health() {
        return health.get();
    }

    ZooKeeperReachability zooKeeper() {
        return zooKeeper;
    }

    List<HealthFinding> processWarnings() {
        // Counting the memory mappings needs a kernel lock, which a thread that waits for a stalled disk may hold.
        return storage.isStalled() ? List.of() : usage.get().warnings(self.name());
    }

    BrokerInsight insight(Configuration configuration, ControllerChannel channel, Metrics sensors) {
        var reassignments = new RunningReassignments(self.id(), self.outgoing(), channel, self.metadata());
        parts.push("client for reassignments", reassignments);
        return new BrokerInsight(
                self.id(),
                self.cluster().clusterId(),
                self.registration().endpoints().stream().map(Endpoint::host).collect(Collectors.toSet()),
                () -> self.metrics().state() == BrokerState.RUNNING,
                storage::isStalled,
                self.inSync()::obstacle,
                health,
                self.outgoing().listener(),
                self.metadata(),
                control.controller().insight(self.cluster()),
                sensors,
                reassignments::read,
                () -> transactions.get(),
                operations::read,
                operations::last,
                operations::lowerRates,
                zooKeeper::unreachableSinceMs,
                ensemble::servers,
                configuration.feeds().allTopicSettings(self.metadata(), configuration.dynamic()),
                control.brokerAccess());
    }
}
