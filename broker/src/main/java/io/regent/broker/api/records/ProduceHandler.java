package io.regent.broker.api.records;

import io.regent.broker.api.routing.Responses;
import io.regent.broker.api.routing.Rule;
import io.regent.broker.metadata.MetadataCache;
import io.regent.broker.network.Request;
import io.regent.broker.network.RequestHandler;
import io.regent.broker.replica.control.ReplicaManager;
import io.regent.broker.replica.serving.AppendRequest;
import io.regent.broker.txn.TransactionVerifier;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.BatchIndexAndErrorMessage;
import org.apache.kafka.common.message.ProduceResponseData.NodeEndpoint;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.requests.ProduceResponse.PartitionResponse;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.storage.internals.log.VerificationGuard;

/**
 * Serves Produce: appends the records to the partitions that this broker leads, and responds according to acks.
 *
 * <p>Called by request threads; with acks=all another thread sends the response. With acks=0 an error closes the
 * connection, since such a producer reads no response. The first records of a transaction in a partition wait until the
 * transaction's coordinator has confirmed it.
 */
public record ProduceHandler(ReplicaManager replicas, MetadataCache metadata, TransactionVerifier verifier)
        implements RequestHandler {
    /** A batch's transactional flag is a claim. The handler checks WRITE on each topic. */
    public static final Rule RULE = Rule.onTransactionalId(ProduceRequest.class, ProduceRequest::transactionalId)
            .unless(request -> !RequestUtils.hasTransactionalRecords(request.body(ProduceRequest.class)));

    /** The client id with which administration tools may write to internal topics. */
    private static final String ADMIN_CLIENT_ID = "__admin_client";

    private static final short FIRST_WITH_CURRENT_LEADER = 10;

    @Override
    public void handle(Request request) {
        ProduceRequest body = request.body(ProduceRequest.class);
        Map<TopicPartition, PartitionResponse> refused = new HashMap<>();
        Map<TopicPartition, MemoryRecords> accepted = new LinkedHashMap<>();
        Predicate<String> writable = request.access()
                .allowsEach(AclOperation.WRITE, ResourceType.TOPIC, body.data().topicData(), TopicProduceData::name);
        for (TopicProduceData topic : body.data().topicData()) {
            for (PartitionProduceData partition : topic.partitionData()) {
                TopicPartition id = new TopicPartition(topic.name(), partition.index());
                PartitionResponse refusal = writable.test(topic.name())
                        ? check(id, partition, body.version())
                        : new PartitionResponse(Errors.TOPIC_AUTHORIZATION_FAILED);
                if (refusal == null) {
                    accepted.put(id, (MemoryRecords) partition.records());
                } else {
                    refused.put(id, refusal);
                }
            }
        }
        CompletableFuture<Void> roles = replicas.appends().awaitRoles(accepted.keySet());
        if (roles.isDone()) {
            verifyAndAppend(request, body, accepted, refused);
        } else {
            request.continueWhen(roles, known -> verifyAndAppend(request, body, accepted, refused));
        }
    }

    private void verifyAndAppend(
            Request request,
            ProduceRequest body,
            Map<TopicPartition, MemoryRecords> accepted,
            Map<TopicPartition, PartitionResponse> refused) {
        if (RequestUtils.hasTransactionalRecords(body)) {
            appendVerified(request, body, accepted, refused);
        } else {
            append(request, body, accepted, refused, Set.of(), Map.of());
        }
    }

    private void appendVerified(
            Request request,
            ProduceRequest body,
            Map<TopicPartition, MemoryRecords> accepted,
            Map<TopicPartition, PartitionResponse> refused) {
        if (body.transactionalId() == null) {
            throw new TransactionalIdAuthorizationException("Transactional records need a transactional id");
        }
        TransactionalBatches batches = TransactionalBatches.in(accepted);
        CompletableFuture<TransactionVerifier.Verified> verification =
                verifier.verify(body.transactionalId(), batches.producer(), batches.firstSequences());
        Consumer<TransactionVerifier.Verified> continuation = verified -> {
            if (!request.isConnected()) {
                // The producer has sent the records again, or abandoned them. They must not become part of its next
                // transaction.
                request.disconnect("the producer disconnected while its transaction was being verified");
                return;
            }
            verified.refused().forEach((partition, error) -> {
                accepted.remove(partition);
                refused.put(partition, TransactionalBatches.refusal(error, body.version()));
            });
            append(request, body, accepted, refused, batches.firstSequences().keySet(), verified.guards());
        };
        if (verification.isDone()) {
            continuation.accept(verification.join());
        } else {
            request.continueWhen(verification, continuation);
        }
    }

    /** Null when the records may be appended. */
    private PartitionResponse check(TopicPartition id, PartitionProduceData partition, short version) {
        if (!replicas.appends().exists(id)) {
            return new PartitionResponse(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        }
        try {
            ProduceRequest.validateRecords(version, partition.records());
            return null;
        } catch (ApiException invalid) {
            return new PartitionResponse(Errors.forException(invalid), invalid.getMessage());
        }
    }

    private void append(
            Request request,
            ProduceRequest body,
            Map<TopicPartition, MemoryRecords> accepted,
            Map<TopicPartition, PartitionResponse> refused,
            Set<TopicPartition> transactional,
            Map<TopicPartition, VerificationGuard> guards) {
        boolean internalTopicsAllowed = ADMIN_CLIENT_ID.equals(request.header().clientId());
        AppendRequest append = AppendRequest.ofClient(body.acks(), body.timeout(), internalTopicsAllowed, accepted)
                .with(guards);
        short acks = body.acks();
        Responses.whenDone(replicas.appends().append(append), request, appended -> {
            Map<TopicPartition, PartitionResponse> outcomes = new HashMap<>(refused);
            appended.forEach((partition, outcome) -> outcomes.put(
                    partition,
                    transactional.contains(partition) ? TransactionalBatches.afterVerification(outcome) : outcome));
            if (acks == 0) {
                completeWithoutResponse(request, outcomes);
            } else {
                request.reply(response(request, outcomes));
            }
        });
        // The request stays referenced while it waits for followers; its records are in the log already.
        body.clearPartitionRecords();
    }

    private static void completeWithoutResponse(Request request, Map<TopicPartition, PartitionResponse> outcomes) {
        outcomes.entrySet().stream()
                .filter(outcome -> outcome.getValue().error != Errors.NONE)
                .findAny()
                .ifPresentOrElse(
                        failed -> request.disconnect("a Produce request with acks=0 failed: " + failed.getKey() + " "
                                + failed.getValue().error),
                        request::replyNothing);
    }

    private ProduceResponse response(Request request, Map<TopicPartition, PartitionResponse> outcomes) {
        CurrentLeaders leaders =
                CurrentLeaders.knownTo(replicas.partitions(), metadata.current(), request.context().listenerName);
        ProduceResponseData response = new ProduceResponseData();
        outcomes.forEach((id, outcome) -> {
            TopicProduceResponse topic = response.responses().find(id.topic());
            if (topic == null) {
                topic = new TopicProduceResponse().setName(id.topic());
                response.responses().add(topic);
            }
            PartitionProduceResponse partition = partition(id, outcome);
            if (outcome.error == Errors.NOT_LEADER_OR_FOLLOWER
                    && request.header().apiVersion() >= FIRST_WITH_CURRENT_LEADER) {
                CurrentLeaders.Leader leader = leaders.of(id);
                partition.currentLeader().setLeaderId(leader.id()).setLeaderEpoch(leader.epoch());
            }
            topic.partitionResponses().add(partition);
        });
        leaders.named()
                .forEach(node -> response.nodeEndpoints()
                        .add(new NodeEndpoint()
                                .setNodeId(node.id())
                                .setHost(node.host())
                                .setPort(node.port())
                                .setRack(node.rack())));
        return new ProduceResponse(response);
    }

    private static PartitionProduceResponse partition(TopicPartition id, PartitionResponse outcome) {
        List<BatchIndexAndErrorMessage> recordErrors = outcome.recordErrors.stream()
                .map(error -> new BatchIndexAndErrorMessage()
                        .setBatchIndex(error.batchIndex)
                        .setBatchIndexErrorMessage(error.message))
                .toList();
        return new PartitionProduceResponse()
                .setIndex(id.partition())
                .setErrorCode(outcome.error.code())
                .setErrorMessage(outcome.errorMessage)
                .setBaseOffset(outcome.baseOffset)
                .setLogAppendTimeMs(outcome.logAppendTime)
                .setLogStartOffset(outcome.logStartOffset)
                .setRecordErrors(recordErrors);
    }
}
