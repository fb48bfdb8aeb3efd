package io.regent.broker.api.records;

import io.regent.broker.api.records.session.FetchContext;
import io.regent.broker.api.records.session.FetchSessions;
import io.regent.broker.api.records.session.SessionOwner;
import io.regent.broker.api.routing.Responses;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.metadata.MetadataCache;
import io.regent.broker.metadata.MetadataSnapshot;
import io.regent.broker.network.Access;
import io.regent.broker.network.Request;
import io.regent.broker.network.RequestHandler;
import io.regent.broker.replica.TopicTraffic;
import io.regent.broker.replica.control.ReplicaManager;
import io.regent.broker.replica.serving.PendingFetch;
import io.regent.controller.threads.EssentialThreads;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.replica.ClientMetadata;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.utils.ThreadUtils;
import org.apache.kafka.storage.internals.log.FetchIsolation;
import org.apache.kafka.storage.internals.log.FetchParams;
import org.apache.kafka.storage.internals.log.FetchPartitionData;

/**
 * Serves Fetch for consumers and followers, with and without fetch sessions.
 *
 * <p>Called by request threads; a fetch that finds fewer than min.bytes is completed later, by another thread. Records
 * are sent from the log's files, except to old clients that need an older format.
 */
public final class FetchHandler implements RequestHandler, AutoCloseable {
    /** Memory for the waiting fetches of consumers. Followers get as much again, so that consumers cannot displace them. */
    static final int WAITS_SHARE_OF_HEAP = 8;

    private static final int CONVERTED_SHARE_OF_HEAP = 16;

    /** Each converter thread needs memory for a batch and its conversion. They start with the first old consumer. */
    private static final int CONVERTER_THREADS = Math.clamp(Runtime.getRuntime().availableProcessors(), 2, 4);

    private static final long ABANDONED_CHECK_INTERVAL_MS = 1_000;

    /** Older clients do not know KAFKA_STORAGE_ERROR. */
    private static final short FIRST_WITH_STORAGE_ERROR = 6;

    private static final short FIRST_WITH_RACK = 11;
    private static final short FIRST_WITH_CURRENT_LEADER = 16;

    private final ReplicaManager replicas;
    private final MetadataCache metadata;
    private final FetchSessions sessions;
    private final int maxBytes;
    private final WaitingFetches waitingConsumers;
    private final WaitingFetches waitingFollowers;
    private final DownConversion conversion;
    private final ExecutorService converters = Executors.newFixedThreadPool(
            CONVERTER_THREADS, ThreadUtils.createThreadFactory("fetch-converter-%d", true));
    private final ScheduledExecutorService abandonedCheck =
            Executors.newSingleThreadScheduledExecutor(ThreadUtils.createThreadFactory("fetch-abandoned-check", true));

    /** @param maxBytes fetch.max.bytes: the maximum size of a response, unless its first batch alone is larger */
    public FetchHandler(ReplicaManager replicas, MetadataCache metadata, FetchSessions sessions, int maxBytes) {
        this(replicas, metadata, sessions, maxBytes, Runtime.getRuntime().maxMemory());
    }

    FetchHandler(
            ReplicaManager replicas, MetadataCache metadata, FetchSessions sessions, int maxBytes, long heapBytes) {
        this.replicas = replicas;
        this.metadata = metadata;
        this.sessions = sessions;
        this.maxBytes = maxBytes;
        this.waitingConsumers = new WaitingFetches(heapBytes / WAITS_SHARE_OF_HEAP);
        this.waitingFollowers = new WaitingFetches(heapBytes / WAITS_SHARE_OF_HEAP);
        this.conversion = new DownConversion(
                id -> replicas.partitions().log(id).map(PartitionLog::config),
                replicas.traffic(),
                converters,
                new PieceCache(heapBytes / CONVERTED_SHARE_OF_HEAP));
        for (WaitingFetches waiting : List.of(waitingConsumers, waitingFollowers)) {
            ScheduledFuture<?> check = abandonedCheck.scheduleWithFixedDelay(
                    waiting::endAbandoned,
                    ABANDONED_CHECK_INTERVAL_MS,
                    ABANDONED_CHECK_INTERVAL_MS,
                    TimeUnit.MILLISECONDS);
            EssentialThreads.current().watchPeriodic("fetch-abandoned-check", check);
        }
    }

    @Override
    public void handle(Request request) {
        FetchRequest body = request.body(FetchRequest.class);
        MetadataSnapshot now = metadata.current();
        Access access = request.access();
        boolean follower = body.isFromFollower() && access.allowsOnCluster(AclOperation.CLUSTER_ACTION);
        FetchContext context =
                sessions.context(body, new SessionOwner(request.context().principal, follower), now.namesById());
        Predicate<String> readable = readable(access, body, follower, context);
        LinkedHashMap<TopicIdPartition, FetchResponseData.PartitionData> refused = new LinkedHashMap<>();
        LinkedHashMap<TopicIdPartition, FetchRequest.PartitionData> wanted = new LinkedHashMap<>();
        context.forEach((partition, requested) -> {
            if (!readable.test(partition.topic())) {
                refused.put(partition, refusal(partition, Errors.TOPIC_AUTHORIZATION_FAILED));
            } else if (partition.topic() == null) {
                refused.put(partition, refusal(partition, Errors.UNKNOWN_TOPIC_ID));
            } else if (!now.contains(partition.topicPartition())) {
                refused.put(partition, refusal(partition, Errors.UNKNOWN_TOPIC_OR_PARTITION));
            } else {
                wanted.put(partition, requested);
            }
        });
        if (wanted.isEmpty()) {
            request.reply(context.respond(refused));
            return;
        }
        FetchParams params = params(request, body);
        PendingFetch fetch = replicas.fetches().fetch(params, wanted);
        Responses.sendWhenDone(fetch, request, read -> response(request, params, context, wanted, read, refused));
        if (!fetch.isDone()) {
            WaitingFetches waiting = body.isFromFollower() ? waitingFollowers : waitingConsumers;
            waiting.add(fetch, WaitingFetches.bytesOf(body, wanted.size() + refused.size()), request::isConnected);
        }
    }

    /**
     * The topics that a fetch may read, those of its session included. A replica id is a claim, which gives a broker all topics and
     * anyone else none. Consumers pass with the null name of an unknown topic id, which has an error of its own.
     */
    private static Predicate<String> readable(
            Access access, FetchRequest body, boolean follower, FetchContext context) {
        if (follower || !access.isRestricted()) {
            return topic -> true;
        }
        if (body.isFromFollower()) {
            return topic -> false;
        }
        Set<String> topics = new HashSet<>();
        context.forEach((partition, requested) -> topics.add(partition.topic()));
        Set<String> allowed = access.allowed(AclOperation.READ, ResourceType.TOPIC, topics);
        return topic -> topic == null || allowed.contains(topic);
    }

    /** Ends its threads once they are idle. An interrupt would close the files that they read. */
    @Override
    public void close() {
        abandonedCheck.shutdown();
        converters.shutdown();
    }

    /** The protocol allows null for the records, but not all clients can read that. */
    static FetchResponseData.PartitionData refusal(TopicIdPartition partition, Errors error) {
        return FetchResponse.partitionResponse(partition, error).setRecords(MemoryRecords.EMPTY);
    }

    private FetchParams params(Request request, FetchRequest body) {
        int bytes = Math.min(Math.min(body.maxBytes(), maxBytes), request.maxRecordBytes());
        Optional<ClientMetadata> client = body.version() < FIRST_WITH_RACK
                ? Optional.empty()
                : Optional.of(new ClientMetadata.DefaultClientMetadata(
                        body.rackId(),
                        request.header().clientId(),
                        request.context().clientAddress,
                        request.context().principal,
                        request.context().listenerName.value()));
        return new FetchParams(
                body.version(),
                body.replicaId(),
                body.replicaEpoch(),
                body.maxWait(),
                Math.min(body.minBytes(), bytes),
                bytes,
                FetchIsolation.of(body),
                client);
    }

    private FetchResponse response(
            Request request,
            FetchParams params,
            FetchContext context,
            Map<TopicIdPartition, FetchRequest.PartitionData> wanted,
            Map<TopicIdPartition, FetchPartitionData> read,
            Map<TopicIdPartition, FetchResponseData.PartitionData> refused) {
        long bytes = read.values().stream()
                .mapToLong(data -> data.records.sizeInBytes())
                .sum();
        if (!request.admitRecords(bytes)) {
            return context.throttled();
        }
        short version = request.header().apiVersion();
        CurrentLeaders leaders =
                CurrentLeaders.knownTo(replicas.partitions(), metadata.current(), request.context().listenerName);
        LinkedHashMap<TopicIdPartition, FetchResponseData.PartitionData> fetchedData = new LinkedHashMap<>();
        read.forEach((id, data) -> {
            FetchResponseData.PartitionData partition = partition(id, data, version);
            boolean wrongLeader =
                    data.error == Errors.NOT_LEADER_OR_FOLLOWER || data.error == Errors.FENCED_LEADER_EPOCH;
            if (wrongLeader && version >= FIRST_WITH_CURRENT_LEADER) {
                CurrentLeaders.Leader leader = leaders.of(id.topicPartition());
                partition.currentLeader().setLeaderId(leader.id()).setLeaderEpoch(leader.epoch());
            }
            fetchedData.put(id, partition);
        });
        fetchedData.putAll(refused);
        FetchResponse response = context.respond(fetchedData);
        leaders.named()
                .forEach(node -> response.data()
                        .nodeEndpoints()
                        .add(new FetchResponseData.NodeEndpoint()
                                .setNodeId(node.id())
                                .setHost(node.host())
                                .setPort(node.port())
                                .setRack(node.rack())));
        conversion.adapt(response, version, params.maxBytes, wanted);
        count(request.body(FetchRequest.class), response, read);
        return response;
    }

    private void count(FetchRequest body, FetchResponse response, Map<TopicIdPartition, FetchPartitionData> read) {
        TopicTraffic traffic = replicas.traffic();
        if (body.isFromFollower()) {
            read.values().forEach(data -> traffic.sentToFollower(data.records.sizeInBytes(), data.isReassignmentFetch));
            return;
        }
        for (FetchableTopicResponse topic : response.data().responses()) {
            if (topic.topic() != null) {
                topic.partitions()
                        .forEach(sent -> traffic.sentToConsumer(topic.topic(), FetchResponse.recordsSize(sent)));
            }
        }
    }

    private static FetchResponseData.PartitionData partition(
            TopicIdPartition id, FetchPartitionData data, short version) {
        Errors error = data.error == Errors.KAFKA_STORAGE_ERROR && version < FIRST_WITH_STORAGE_ERROR
                ? Errors.NOT_LEADER_OR_FOLLOWER
                : data.error;
        FetchResponseData.PartitionData partition = new FetchResponseData.PartitionData()
                .setPartitionIndex(id.partition())
                .setErrorCode(error.code())
                .setHighWatermark(data.highWatermark)
                .setLastStableOffset(data.lastStableOffset.orElse(FetchResponse.INVALID_LAST_STABLE_OFFSET))
                .setLogStartOffset(data.logStartOffset)
                .setAbortedTransactions(data.abortedTransactions.orElse(null))
                .setRecords(data.records)
                .setPreferredReadReplica(data.preferredReadReplica.orElse(FetchResponse.INVALID_PREFERRED_REPLICA_ID));
        data.divergingEpoch.ifPresent(partition::setDivergingEpoch);
        return partition;
    }
}
