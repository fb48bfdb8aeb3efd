package io.regent.broker.coordination;

import static org.awaitility.Awaitility.await;

import com.google.common.collect.Maps;
import com.yammer.metrics.core.MetricsRegistry;
import io.regent.broker.BrokerConfig;
import io.regent.broker.api.records.ProduceHandler;
import io.regent.broker.api.routing.ApiRouter;
import io.regent.broker.api.routing.Rule;
import io.regent.broker.api.txn.TxnOffsetCommitHandler;
import io.regent.broker.config.KeysWithoutEffect;
import io.regent.broker.group.LocalGroupCoordinator;
import io.regent.broker.group.settings.GroupSettings;
import io.regent.broker.log.FakeClocks;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.metadata.MetadataCache;
import io.regent.broker.metadata.UnannouncedTopics;
import io.regent.broker.network.Request;
import io.regent.broker.replica.control.ReplicaManager;
import io.regent.broker.replica.control.TestBroker;
import io.regent.broker.standby.StandbyLogs;
import io.regent.broker.txn.ProducerIds;
import io.regent.metadata.TopicId;
import io.regent.metadata.znode.StoredTopic;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.StopReplicaRequestData.StopReplicaPartitionState;
import org.apache.kafka.common.message.StopReplicaRequestData.StopReplicaTopicState;
import org.apache.kafka.common.message.UpdateMetadataRequestData.UpdateMetadataPartitionState;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.StopReplicaRequest;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.utils.Time;

/**
 * Broker 1 with real logs, both coordinators and the handlers that verify transactions. The test plays the controller;
 * the other brokers are {@link FakePeer}s, which never fetch.
 */
final class TransactionalBroker implements AutoCloseable {
    static final int ID = 1;
    static final Duration SOON = Duration.ofSeconds(20);
    static final TopicPartition STATE = new TopicPartition(Topic.TRANSACTION_STATE_TOPIC_NAME, 0);
    static final TopicPartition OFFSETS = new TopicPartition(Topic.GROUP_METADATA_TOPIC_NAME, 0);
    /** Longer than a test waits for anything, so that no wait ends by a timeout. */
    static final int TIMEOUT_MS = 300_000;

    private static final int CONTROLLER_EPOCH = 3;
    private static final int NO_LEADER = -1;
    private static final int DELETED = -2;

    /** How many partitions ZooKeeper has of each topic. */
    final Map<String, Integer> inZooKeeper = new ConcurrentHashMap<>();

    final TransactionService transactions;

    private final TestBroker broker;
    private final List<Node> nodes = new ArrayList<>();
    private final Metrics metrics = new Metrics();
    final LocalGroupCoordinator groups;
    private final StandbyLogs standby;
    private final ApiRouter router;
    private int epoch;

    volatile boolean clientsAreConnected = true;

    /** When the connection of the next requests was opened. */
    long connectedNs;

    TransactionalBroker(Path dir, FakePeer... peers) {
        broker = new TestBroker(ID, dir);
        Stream.of(peers).map(FakePeer::node).forEach(nodes::add);
        // Its own address is never used.
        nodes.add(new Node(ID, nodes.getFirst().host(), nodes.getFirst().port()));
        BrokerConfig config = BrokerConfig.fromMap(Map.of(
                "broker.id", Integer.toString(ID),
                "zookeeper.connect", "unused",
                "request.timeout.ms", Integer.toString(TIMEOUT_MS),
                "offsets.commit.timeout.ms", Integer.toString(TIMEOUT_MS)));
        ReplicaManager replicas = broker.replicas;
        MetadataCache metadata = broker.context.metadata();
        standby = new StandbyLogs(
                partition -> replicas.partitions().find(partition).flatMap(replica -> replica.log()),
                Long.MAX_VALUE,
                Time.SYSTEM);
        groups = new LocalGroupCoordinator(
                ID,
                new GroupSettings(config, KeysWithoutEffect::hasEffect),
                new ReplicaOffsetsTopic(replicas.partitions(), replicas.appends()),
                standby,
                metrics,
                new MetricsRegistry(),
                FakeClocks.of(System::currentTimeMillis),
                new MetadataGroupContext(
                        new MetadataCache(),
                        new UnannouncedTopics(new MetadataCache(), List.of()),
                        Optional.empty(),
                        asked -> CompletableFuture.completedFuture(
                                Maps.toMap(asked.keySet(), name -> new StoredTopic(TopicId.NONE, false, false)))));
        groups.start(() -> 1);
        transactions = new TransactionService(
                config,
                new TransactionService.Environment(
                        ID,
                        TestBroker.OUTGOING,
                        1,
                        replicas,
                        standby,
                        metadata,
                        groups.requests(),
                        FakeClocks.of(System::currentTimeMillis),
                        new ProducerIds(() -> CompletableFuture.completedFuture(new ProducerIds.Block(0, 999))),
                        topic -> CompletableFuture.completedFuture(inZooKeeper.getOrDefault(topic, 0))));
        transactions.start();
        replicas.leadershipListeners().add(new GroupLeadership(groups));
        replicas.leadershipListeners().add(transactions);
        router = ApiRouter.builder()
                .register(ApiKeys.PRODUCE, Rule.OPEN, new ProduceHandler(replicas, metadata, transactions.verifier()))
                .register(
                        ApiKeys.TXN_OFFSET_COMMIT,
                        Rule.OPEN,
                        new TxnOffsetCommitHandler(groups.requests(), transactions.verifier(), metadata))
                .build();
    }

    /** Leads as the only replica in sync, and waits until the partition's coordinator, if it has one, serves. */
    void lead(TopicPartition partition) {
        assign(partition, ID, List.of(ID));
        if (partition.equals(OFFSETS)) {
            awaitServing(() -> groups.requests()
                            .fetch(new OffsetFetchRequestGroup().setGroupId("any"), false)
                            .get()
                            .errorCode()
                    == Errors.NONE.code());
        } else if (partition.equals(STATE)) {
            awaitServing(() -> transactions.requests().describe("any").get().errorCode()
                    == Errors.TRANSACTIONAL_ID_NOT_FOUND.code());
        }
    }

    private static void awaitServing(Callable<Boolean> serves) {
        await().pollInterval(Duration.ofMillis(5)).atMost(SOON).until(serves);
    }

    /** Keeps leading, with a follower in sync for which all writes wait. */
    void stallReplication(TopicPartition partition) {
        assign(partition, ID, List.of(ID, 2));
    }

    /** Becomes a follower. The partition has no leader, so that nothing is fetched. */
    void follow(TopicPartition partition) {
        assign(partition, NO_LEADER, List.of(2));
    }

    private void assign(TopicPartition partition, int leader, List<Integer> isr) {
        epoch++;
        announce(partition, leader);
        broker.leaderAndIsr(TestBroker.state(leader, epoch, epoch, isr)
                .setTopicName(partition.topic())
                .setPartitionIndex(partition.partition()));
    }

    /** Changes only the metadata. */
    void announce(TopicPartition partition, int leader) {
        broker.topicIds.computeIfAbsent(partition.topic(), topic -> Uuid.randomUuid());
        broker.announce(
                nodes,
                new UpdateMetadataPartitionState()
                        .setTopicName(partition.topic())
                        .setPartitionIndex(partition.partition())
                        .setLeader(leader)
                        .setLeaderEpoch(epoch)
                        .setReplicas(List.of(1, 2, 3)));
    }

    /** Deletes this broker's replica with its log, as after a reassignment. */
    void removeReplica(TopicPartition partition) {
        StopReplicaTopicState topic = new StopReplicaTopicState()
                .setTopicName(partition.topic())
                .setPartitionStates(List.of(new StopReplicaPartitionState()
                        .setPartitionIndex(partition.partition())
                        .setLeaderEpoch(++epoch)
                        .setDeletePartition(true)));
        broker.replicas
                .stopReplica(new StopReplicaRequest.Builder(
                                (short) 4,
                                9,
                                CONTROLLER_EPOCH,
                                broker.context.brokerEpoch().getAsLong(),
                                false,
                                List.of(topic))
                        .build())
                .join();
    }

    /** Deletes a topic of one partition. A later one of its name has another id. */
    void delete(TopicPartition partition) {
        announce(partition, DELETED);
        removeReplica(partition);
        broker.topicIds.remove(partition.topic());
    }

    PartitionLog log(TopicPartition partition) {
        return broker.replicas.partitions().log(partition).orElseThrow();
    }

    /** Returns when the handler has responded or begun to wait. */
    CompletableFuture<AbstractResponse> handle(AbstractRequest request) {
        CompletableFuture<AbstractResponse> response = new CompletableFuture<>();
        RequestContext context = new RequestContext(
                new RequestHeader(request.apiKey(), request.version(), "client", 1),
                "connection",
                InetAddress.getLoopbackAddress(),
                KafkaPrincipal.ANONYMOUS,
                TestBroker.LISTENER,
                SecurityProtocol.PLAINTEXT,
                ClientInformation.EMPTY,
                false);
        long openedNs = connectedNs;
        router.handle(new Request(context, request, new Request.Responder() {
            @Override
            public void reply(Request handled, AbstractResponse body) {
                response.complete(body);
            }

            @Override
            public boolean isConnected(Request handled) {
                return clientsAreConnected;
            }

            @Override
            public long connectedNs() {
                return openedNs;
            }

            @Override
            public void replyNothing(Request handled) {
                disconnect(handled, "no response");
            }

            @Override
            public void disconnect(Request handled, String reason) {
                response.completeExceptionally(new IOException(reason));
            }
        }));
        return response;
    }

    @Override
    public void close() throws Exception {
        transactions.close();
        groups.close();
        standby.close();
        metrics.close();
        broker.close();
    }
}
