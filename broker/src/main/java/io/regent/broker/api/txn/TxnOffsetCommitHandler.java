package io.regent.broker.api.txn;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import io.regent.broker.api.group.OffsetPartitionFilter;
import io.regent.broker.api.routing.Responses;
import io.regent.broker.api.routing.Rule;
import io.regent.broker.coordination.TransactionVerifier;
import io.regent.broker.group.GroupRequests;
import io.regent.broker.group.convert.TopicSnapshot;
import io.regent.broker.metadata.MetadataCache;
import io.regent.broker.network.Access;
import io.regent.broker.network.Request;
import io.regent.broker.network.RequestHandler;
import io.regent.broker.txn.ConnectionOrder;
import io.regent.common.Printable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.TxnOffsetCommitRequest;
import org.apache.kafka.common.requests.TxnOffsetCommitResponse;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.utils.ProducerIdAndEpoch;
import org.apache.kafka.storage.internals.log.VerificationGuard;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves TxnOffsetCommit: commits a group's offsets in a transaction, after its coordinator has confirmed that the
 * group's partition is in it. A request that {@link ConnectionOrder} takes for late is refused, since its offsets would
 * replace those of the producer's next transaction.
 *
 * <p>Any request thread may call it; the response comes when the offsets are replicated.
 */
public final class TxnOffsetCommitHandler implements RequestHandler {
    /** The handler also checks READ on each topic. */
    public static final Rule RULE = Rule.onTransactionalId(
                    TxnOffsetCommitRequest.class, body -> body.data().transactionalId())
            .and(Rule.onGroup(
                    AclOperation.READ,
                    TxnOffsetCommitRequest.class,
                    body -> body.data().groupId()));

    private static final short FIRST_WITH_LOADING = 2;
    private static final short FIRST_WITH_ABORTABLE = 4;

    /**
     * The most producers whose connections are remembered, in about 4 MB. The one that was idle longest is forgotten.
     */
    private static final int MAX_PRODUCERS = 20_000;

    private static final Logger LOG = LoggerFactory.getLogger(TxnOffsetCommitHandler.class);

    private final GroupRequests groups;
    private final TransactionVerifier verifier;
    private final MetadataCache metadata;
    private final LoadingCache<ProducerIdAndEpoch, ConnectionOrder> connections =
            CacheBuilder.newBuilder().maximumSize(MAX_PRODUCERS).build(CacheLoader.from(ConnectionOrder::new));

    public TxnOffsetCommitHandler(GroupRequests groups, TransactionVerifier verifier, MetadataCache metadata) {
        this.groups = groups;
        this.verifier = verifier;
        this.metadata = metadata;
    }

    @Override
    public void handle(Request request) {
        TxnOffsetCommitRequestData data =
                request.body(TxnOffsetCommitRequest.class).data();
        TxnOffsetCommitResponse.Builder response = new TxnOffsetCommitResponse.Builder();
        List<TxnOffsetCommitRequestTopic> known = known(data, request.access(), response);
        if (known.isEmpty()) {
            request.reply(forVersion(request, response.build()));
            return;
        }
        TxnOffsetCommitRequestData commit = data.duplicate().setTopics(known);
        Responses.sendWhenDone(
                commit(request, commit),
                request,
                result -> forVersion(request, response.merge(result).build()));
    }

    private List<TxnOffsetCommitRequestTopic> known(
            TxnOffsetCommitRequestData data, Access access, TxnOffsetCommitResponse.Builder response) {
        Predicate<String> readable = access.allowsEach(
                AclOperation.READ, ResourceType.TOPIC, data.topics(), TxnOffsetCommitRequestTopic::name);
        OffsetPartitionFilter filter = new OffsetPartitionFilter(metadata, readable, response::addPartition);

        List<TxnOffsetCommitRequestTopic> known = new ArrayList<>();
        for (TxnOffsetCommitRequestTopic topic : data.topics()) {
            List<TxnOffsetCommitRequestPartition> partitions =
                    filter.accepted(topic.name(), topic.partitions(), TxnOffsetCommitRequestPartition::partitionIndex);
            if (!partitions.isEmpty()) {
                known.add(topic.duplicate().setPartitions(partitions));
            }
        }
        return known;
    }

    private CompletableFuture<TxnOffsetCommitResponseData> commit(Request request, TxnOffsetCommitRequestData data) {
        TopicPartition offsets = new TopicPartition(
                Topic.GROUP_METADATA_TOPIC_NAME, groups.partitionFor(String.valueOf(data.groupId())));
        ProducerIdAndEpoch producer = new ProducerIdAndEpoch(data.producerId(), data.producerEpoch());
        TopicSnapshot accepted = groups.topics();
        return verifier.verify(data.transactionalId(), producer, Map.of(offsets, 0))
                .thenCompose(verified -> {
                    // A commit that the producer has repeated or abandoned must not join its next transaction.
                    Errors refusal = request.isConnected() ? verified.refused().get(offsets) : Errors.NETWORK_EXCEPTION;
                    return refusal == null
                            ? commitUnlessLate(
                                    request,
                                    data,
                                    accepted,
                                    verified.guards().getOrDefault(offsets, VerificationGuard.SENTINEL))
                            : refused(data, refusal(refusal, request.header().apiVersion()));
                });
    }

    private CompletableFuture<TxnOffsetCommitResponseData> commitUnlessLate(
            Request request, TxnOffsetCommitRequestData data, TopicSnapshot accepted, VerificationGuard guard) {
        ConnectionOrder order =
                connections.getUnchecked(new ProducerIdAndEpoch(data.producerId(), data.producerEpoch()));
        // The commits are queued in the order of their admission. The hash stands for a request, which can be large.
        synchronized (order) {
            if (order.admit(data.hashCode(), request.connectedNs(), true)) {
                return groups.commitInTransaction(request.context(), data, accepted, guard)
                        .thenApply(TxnOffsetCommitHandler::afterVerification);
            }
        }
        LOG.info(
                "Refused an offset commit of transactional id {} that may be late, because its producer has since used"
                        + " a newer connection. A client that still waits for the response repeats the commit",
                Printable.forLog(data.transactionalId()));
        return refused(data, Errors.COORDINATOR_LOAD_IN_PROGRESS);
    }

    private static CompletableFuture<TxnOffsetCommitResponseData> refused(
            TxnOffsetCommitRequestData data, Errors error) {
        return CompletableFuture.completedFuture(TxnOffsetCommitRequest.getErrorResponse(data, error));
    }

    /**
     * If the verification was outdated at the append, the client retries and is verified again: see
     * {@link TransactionVerifier.Verified}.
     */
    private static TxnOffsetCommitResponseData afterVerification(TxnOffsetCommitResponseData response) {
        replace(response, Errors.INVALID_TXN_STATE, Errors.COORDINATOR_LOAD_IN_PROGRESS);
        return response;
    }

    /** A failed verification says nothing of the group's coordinator, so the client repeats the request to it. */
    private static Errors refusal(Errors ofCoordinator, short version) {
        return switch (ofCoordinator) {
            case CONCURRENT_TRANSACTIONS,
                    NETWORK_EXCEPTION,
                    COORDINATOR_LOAD_IN_PROGRESS,
                    COORDINATOR_NOT_AVAILABLE,
                    NOT_COORDINATOR -> Errors.COORDINATOR_LOAD_IN_PROGRESS;
            case PRODUCER_FENCED -> Errors.INVALID_PRODUCER_EPOCH;
            case TRANSACTION_ABORTABLE ->
                version >= FIRST_WITH_ABORTABLE ? Errors.TRANSACTION_ABORTABLE : Errors.INVALID_TXN_STATE;
            default -> ofCoordinator;
        };
    }

    /** Clients before 2.3 fail on COORDINATOR_LOAD_IN_PROGRESS. */
    private static TxnOffsetCommitResponse forVersion(Request request, TxnOffsetCommitResponse response) {
        if (request.header().apiVersion() < FIRST_WITH_LOADING) {
            replace(response.data(), Errors.COORDINATOR_LOAD_IN_PROGRESS, Errors.COORDINATOR_NOT_AVAILABLE);
        }
        return response;
    }

    private static void replace(TxnOffsetCommitResponseData response, Errors error, Errors replacement) {
        response.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .filter(partition -> partition.errorCode() == error.code())
                .forEach(partition -> partition.setErrorCode(replacement.code()));
    }
}
