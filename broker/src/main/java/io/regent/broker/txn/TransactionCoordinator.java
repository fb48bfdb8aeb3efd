package io.regent.broker.txn;

import io.regent.broker.client.AsyncSender;
import io.regent.broker.client.OutgoingSecurity;
import io.regent.broker.group.GroupRequests;
import io.regent.broker.metadata.MetadataCache;
import io.regent.broker.replica.PartitionListener;
import io.regent.broker.replica.control.LeadershipListener;
import io.regent.broker.replica.control.ReplicaManager;
import io.regent.common.EssentialThreads;
import io.regent.common.MonotonicTime;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest.TxnMarkerEntry;
import org.apache.kafka.common.requests.WriteTxnMarkersResponse;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.coordinator.transaction.TransactionLogConfigs;
import org.apache.kafka.coordinator.transaction.TransactionStateManagerConfigs;
import org.apache.kafka.server.config.ServerConfigs;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Coordinates the transactions whose ids belong to partitions of {@code __transaction_state} that this broker leads.
 *
 * <p>Any thread may call it. One thread owns the state: other threads submit tasks to its inbox.
 */
public final class TransactionCoordinator implements LeadershipListener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionCoordinator.class);

    /** The most tasks that run between two flushes. */
    private static final int MAX_TASKS = 1_000;

    private static final long CLOSE_TIMEOUT_MS = 5_000;
    private static final short MARKERS_VERSION = 1;

    /**
     * The parts of the broker that the coordinator uses.
     *
     * @param partitionCount of {@code __transaction_state}, now or when it is created
     * @param producerIds supplies unused producer ids
     * @param partitionsOf how many partitions a topic has in ZooKeeper; 0 if it is deleted or being deleted
     */
    public record Environment(
            int brokerId,
            OutgoingSecurity outgoing,
            int partitionCount,
            ReplicaManager replicas,
            MetadataCache metadata,
            GroupRequests groups,
            ProducerIds producerIds,
            Function<String, CompletableFuture<Integer>> partitionsOf) {}

    private final Environment environment;
    private final BlockingQueue<Runnable> inbox = new LinkedBlockingQueue<>();
    private final AtomicBoolean progressQueued = new AtomicBoolean();
    private final AtomicBoolean metadataQueued = new AtomicBoolean();
    private final PartitionListener progress = new Progress();
    private final ReplicaStateLog log;
    private final MarkerWriter markers;
    private final AsyncSender markerSender;
    private final TransactionStateMachine stateMachine;
    private final TransactionMetrics metrics;
    private final TransactionRequests requests;
    private final TransactionVerifier verifier;
    private final Thread thread;
    private volatile boolean closed;

    /** @param config the source of the transaction.* keys and request.timeout.ms */
    public TransactionCoordinator(AbstractConfig config, Environment environment) {
        this.environment = environment;
        int requestTimeoutMs = config.getInt(ServerConfigs.REQUEST_TIMEOUT_MS_CONFIG);
        this.log = new ReplicaStateLog(
                environment.replicas().partitions(),
                environment.replicas().appends(),
                config.getInt(TransactionLogConfigs.TRANSACTIONS_LOAD_BUFFER_SIZE_CONFIG));
        this.markers = new MarkerWriter(environment.replicas().appends(), environment.groups(), requestTimeoutMs);
        this.markerSender = new AsyncSender(
                "broker-" + environment.brokerId() + "-transaction-markers", environment.outgoing(), requestTimeoutMs);
        this.stateMachine = new TransactionStateMachine(
                new TransactionStateMachine.Settings(
                        environment.partitionCount(),
                        requestTimeoutMs,
                        config.getInt(TransactionStateManagerConfigs.TRANSACTIONAL_ID_EXPIRATION_MS_CONFIG),
                        config.getInt(
                                TransactionStateManagerConfigs
                                        .TRANSACTIONS_ABORT_TIMED_OUT_TRANSACTION_CLEANUP_INTERVAL_MS_CONFIG),
                        config.getInt(
                                TransactionStateManagerConfigs
                                        .TRANSACTIONS_REMOVE_EXPIRED_TRANSACTIONAL_ID_CLEANUP_INTERVAL_MS_CONFIG)),
                new TransactionStateMachine.Environment(
                        log,
                        new MetadataLeaders(environment.metadata(), environment.partitionsOf()),
                        this::sendMarkers,
                        environment.producerIds()::next,
                        Time.SYSTEM::milliseconds,
                        new MonotonicTime(Time.SYSTEM)::milliseconds,
                        inbox::add));
        this.metrics = new TransactionMetrics(stateMachine);
        this.requests = new TransactionRequests(
                this, config.getInt(TransactionStateManagerConfigs.TRANSACTIONS_MAX_TIMEOUT_MS_CONFIG));
        this.verifier = new TransactionVerifier(environment, requests, requestTimeoutMs);
        this.thread =
                Thread.ofPlatform().daemon().name("transaction-coordinator").unstarted(this::run);
    }

    /** Starts the coordinator. It does not pick up partitions that this broker already leads. */
    public void start() {

        verifier.start();
        EssentialThreads.current().watch(thread);
        thread.start();
        environment.metadata().addListener((now, deleted) -> metadataChanged());
    }

    /** One task stands for all updates until it runs, so that they do not pile up while the owning thread is stalled. */
    private void metadataChanged() {
        if (metadataQueued.compareAndSet(false, true)) {
            inbox.add(() -> {
                metadataQueued.set(false);
                stateMachine.metadataChanged();
            });
        }
    }

    public TransactionRequests requests() {
        return requests;
    }

    /** Verifies transactions before their records are appended here, whoever coordinates them. */
    public TransactionVerifier verifier() {
        return verifier;
    }

    /** Writes the markers of any coordinator to partitions that this broker leads. */
    public MarkerWriter markers() {
        return markers;
    }

    public ProducerIds producerIds() {
        return environment.producerIds();
    }

    /** The partition of {@code __transaction_state} that an id belongs to. */
    int partitionFor(String transactionalId) {
        return stateMachine.partitionFor(transactionalId);
    }

    /** Runs a task on the owning thread. Once the coordinator is closed, {@code refusal} runs instead. */
    void submit(Consumer<TransactionStateMachine> task, Runnable refusal) {
        inbox.add(() -> {
            if (closed) {
                refusal.run();
            } else {
                task.accept(stateMachine);
            }
        });
        if (closed && !thread.isAlive()) {
            runAll();
        }
    }

    @Override
    public void onLeader(TopicPartition partition, int leaderEpoch) {
        if (partition.topic().equals(Topic.TRANSACTION_STATE_TOPIC_NAME)) {
            environment.replicas().partitions().find(partition).ifPresent(led -> {
                // A listener is notified only during the leadership in which it was added.
                led.removeListener(progress);
                led.addListener(progress);
            });
            inbox.add(() -> stateMachine.elected(partition.partition(), leaderEpoch));
        }
    }

    @Override
    public void onResigned(TopicPartition partition, OptionalInt leaderEpoch) {
        if (partition.topic().equals(Topic.TRANSACTION_STATE_TOPIC_NAME)) {
            inbox.add(() -> stateMachine.resigned(partition.partition(), leaderEpoch));
        }
    }

    /** Wakes the owning thread when more of a partition is replicated: each flush checks all partitions. */
    private final class Progress implements PartitionListener {
        @Override
        public void onHighWatermarkUpdated(TopicPartition partition, long offset) {
            if (progressQueued.compareAndSet(false, true)) {
                inbox.add(() -> progressQueued.set(false));
            }
        }
    }

    private CompletableFuture<Map<Long, Map<TopicPartition, Errors>>> sendMarkers(
            int broker, List<TxnMarkerEntry> entries) {
        if (broker == environment.brokerId()) {
            return markers.write(entries);
        }
        Optional<Node> node = environment
                .metadata()
                .current()
                .node(broker, environment.outgoing().listener());
        if (node.isEmpty()) {
            return CompletableFuture.failedFuture(new IOException("Broker " + broker + " is not alive"));
        }
        CompletableFuture<AbstractResponse> response =
                markerSender.send(node.get(), new WriteTxnMarkersRequest.Builder(MARKERS_VERSION, entries));
        CompletableFuture<Map<Long, Map<TopicPartition, Errors>>> errors =
                response.thenApply(body -> ((WriteTxnMarkersResponse) body).errorsByProducerId());
        // A dependent future does not pass its cancellation on by itself.
        var unused = errors.whenComplete((all, failure) -> response.cancel(false));
        return errors;
    }

    private void run() {
        List<Runnable> tasks = new ArrayList<>();
        while (!closed) {
            try {
                Runnable first = inbox.poll(stateMachine.delayMs(), TimeUnit.MILLISECONDS);
                if (first != null) {
                    tasks.add(first);
                    inbox.drainTo(tasks, MAX_TASKS);
                }
            } catch (InterruptedException e) {
                LOG.warn("The transaction coordinator's thread was interrupted; ignoring the interrupt");
            }
            tasks.forEach(TransactionCoordinator::runGuarded);
            tasks.clear();
            runGuarded(stateMachine::flush);
        }
        runGuarded(stateMachine::close);
        runAll();
    }

    private void runAll() {
        for (Runnable task = inbox.poll(); task != null; task = inbox.poll()) {
            runGuarded(task);
        }
    }

    /** An error in one task must not keep the others from running. */
    private static void runGuarded(Runnable task) {
        try {
            task.run();
        } catch (Throwable e) {
            EssentialThreads.taskFailed(e);
            LOG.error("A task of the transaction coordinator failed; continuing with the next one", e);
        }
    }

    /** Fails all pending requests and stops the threads. */
    @Override
    public void close() throws InterruptedException {
        closed = true;
        inbox.add(() -> {});
        thread.join(CLOSE_TIMEOUT_MS);
        metrics.close();
        markerSender.close();
        verifier.close();
        log.close();
    }
}
