package io.regent.broker.coordination;

import io.regent.broker.budget.StateBudget;
import io.regent.broker.client.AsyncSender;
import io.regent.broker.client.OutgoingSecurity;
import io.regent.broker.group.GroupRequests;
import io.regent.broker.metadata.MetadataCache;
import io.regent.broker.replica.PartitionListener;
import io.regent.broker.replica.control.LeadershipListener;
import io.regent.broker.replica.control.ReplicaManager;
import io.regent.broker.standby.StandbyLogs;
import io.regent.broker.txn.MarkerWrites;
import io.regent.broker.txn.ProducerIds;
import io.regent.broker.txn.TransactionCoordinator;
import io.regent.broker.txn.TransactionRequests;
import io.regent.common.ExpiryClock;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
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
import org.apache.kafka.server.config.ServerConfigs;

/**
 * All that a broker does for transactions. It runs the {@link TransactionCoordinator} over its replicas and sends the
 * coordinator's markers. As the leader of partitions, it verifies transactions and writes markers. Any thread may call
 * it.
 */
public final class TransactionService implements LeadershipListener, AutoCloseable {

    private static final short MARKERS_VERSION = 1;

    /**
     * The parts of the broker that the coordinator uses.
     *
     * @param partitionCount how many partitions {@code __transaction_state} has, or will have
     * @param producerIds supplies unused producer ids
     * @param partitionsOf how many partitions a topic has in ZooKeeper; 0 if it is deleted or being deleted
     */
    public record Environment(
            int brokerId,
            OutgoingSecurity outgoing,
            int partitionCount,
            ReplicaManager replicas,
            StandbyLogs standby,
            MetadataCache metadata,
            GroupRequests groups,
            ExpiryClock clock,
            ProducerIds producerIds,
            Function<String, CompletableFuture<Integer>> partitionsOf) {}

    private final Environment environment;
    private final PartitionListener progress = new Progress();
    private final MarkerWrites markers;
    private final AsyncSender markerSender;
    private final TransactionCoordinator coordinator;
    private final TransactionVerifier verifier;

    /** @param config the source of the transaction.* keys and request.timeout.ms */
    public TransactionService(AbstractConfig config, Environment environment) {
        this.environment = environment;
        int requestTimeoutMs = config.getInt(ServerConfigs.REQUEST_TIMEOUT_MS_CONFIG);
        ReplicaStateLog log = new ReplicaStateLog(
                environment.replicas().partitions(), environment.replicas().appends());
        this.markers = new MarkerWrites(new MarkerWriter(
                environment.replicas().partitions(),
                environment.replicas().appends(),
                environment.groups(),
                environment.clock(),
                requestTimeoutMs));
        this.markerSender = new AsyncSender(
                "broker-" + environment.brokerId() + "-transaction-markers", environment.outgoing(), requestTimeoutMs);
        this.coordinator = new TransactionCoordinator(
                config,
                new TransactionCoordinator.Environment(
                        environment.partitionCount(),
                        log,
                        log::leaderLog,
                        environment.standby(),
                        new MetadataLeaders(
                                environment.metadata(),
                                RestoreHold.guard(environment.replicas().partitions(), environment.partitionsOf())),
                        this::sendMarkers,
                        environment.clock(),
                        environment.producerIds()));
        this.verifier = new TransactionVerifier(environment, coordinator.requests(), requestTimeoutMs);
    }

    /** Must be called before this broker leads any partition. */
    public void start() {
        verifier.start();
        coordinator.start();
        environment.metadata().addListener((now, deleted) -> coordinator.metadataChanged());
    }

    public StateBudget budget() {
        return coordinator.budget();
    }

    public TransactionRequests requests() {
        return coordinator.requests();
    }

    /** Checks each transaction with its coordinator before this broker appends its records. */
    public TransactionVerifier verifier() {
        return verifier;
    }

    /** Writes the markers of any coordinator to partitions that this broker leads. */
    public MarkerWrites markers() {
        return markers;
    }

    public ProducerIds producerIds() {
        return environment.producerIds();
    }

    @Override
    public void onLeader(TopicPartition partition, int leaderEpoch) {
        if (partition.topic().equals(Topic.TRANSACTION_STATE_TOPIC_NAME)) {
            environment.replicas().partitions().find(partition).ifPresent(led -> {
                // A listener is notified only during the leadership in which it was added.
                led.removeListener(progress);
                led.addListener(progress);
            });
            coordinator.elected(partition.partition(), leaderEpoch);
        }
    }

    @Override
    public void onResigned(TopicPartition partition, OptionalInt leaderEpoch) {
        if (partition.topic().equals(Topic.TRANSACTION_STATE_TOPIC_NAME)) {
            coordinator.resigned(partition.partition(), leaderEpoch);
        }
    }

    private final class Progress implements PartitionListener {
        @Override
        public void onHighWatermarkUpdated(TopicPartition partition, long offset) {
            coordinator.highWatermarkRaised();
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
        var _ = errors.whenComplete((all, failure) -> response.cancel(false));
        return errors;
    }

    @Override
    public void close() throws InterruptedException {
        coordinator.close();
        markerSender.close();
        verifier.close();
    }
}
