package io.regent.broker.replica.serving;

import io.regent.broker.log.batch.AppendFailure;
import io.regent.broker.replica.DelayedOperations;
import io.regent.broker.replica.Partition;
import io.regent.broker.replica.PartitionContext;
import io.regent.broker.replica.PartitionRegistry;
import io.regent.broker.replica.TopicTraffic;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.requests.ProduceResponse.PartitionResponse;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.LeaderHwChange;
import org.apache.kafka.storage.internals.log.LogAppendInfo;
import org.apache.kafka.storage.internals.log.RecordValidationException;
import org.apache.kafka.storage.internals.log.VerificationGuard;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends records to partitions that this broker leads, and responds as the producer's acks require: at once, or with
 * acks=all when the ISR has them (see {@link DelayedProduce}). Any thread may call it that holds no partition's lock.
 * It never blocks on other brokers.
 */
public final class Appends {
    private static final Logger LOG = LoggerFactory.getLogger(Appends.class);

    private static final short ACKS_ALL = -1;

    /** Kafka does not count these errors as failed requests, and returns them without the log start offset. */
    private static final Set<Errors> EXPECTED_ERRORS = Set.of(
            Errors.UNKNOWN_TOPIC_OR_PARTITION,
            Errors.NOT_LEADER_OR_FOLLOWER,
            Errors.MESSAGE_TOO_LARGE,
            Errors.RECORD_LIST_TOO_LARGE,
            Errors.CORRUPT_MESSAGE,
            Errors.KAFKA_STORAGE_ERROR,
            Errors.INVALID_TOPIC_EXCEPTION);

    private final PartitionRegistry partitions;
    private final DelayedOperations operations;
    private final TopicTraffic traffic;

    public Appends(PartitionRegistry partitions, PartitionContext context) {
        this.partitions = partitions;
        this.operations = context.operations();
        this.traffic = context.traffic();
    }

    /**
     * Completes when this broker knows its role in each of these partitions. The role is unknown while it follows a
     * leader that no longer serves the partition, since a new leader is about to be announced.
     */
    public CompletableFuture<Void> awaitRoles(Collection<TopicPartition> written) {
        List<Partition> awaited = written.stream()
                .flatMap(partition -> partitions.find(partition).stream())
                .filter(Partition::awaitsRole)
                .toList();
        if (awaited.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        AwaitedRole role = new AwaitedRole(awaited);
        operations.holdAppend(role);
        return role.result();
    }

    /** @return each partition's result, once acks are satisfied or the request's timeout has passed */
    public CompletableFuture<Map<TopicPartition, PartitionResponse>> append(AppendRequest request) {
        if (request.requiredAcks() < ACKS_ALL || request.requiredAcks() > 1) {
            Map<TopicPartition, PartitionResponse> refused = new HashMap<>();
            request.records()
                    .keySet()
                    .forEach(partition -> refused.put(partition, new PartitionResponse(Errors.INVALID_REQUIRED_ACKS)));
            return CompletableFuture.completedFuture(refused);
        }
        Map<TopicPartition, Outcome> outcomes = new HashMap<>();
        request.records()
                .forEach((partition, records) -> outcomes.put(partition, appendOne(request, partition, records)));
        outcomes.forEach((partition, outcome) -> {
            if (outcome.appended.isPresent()) {
                wakeReaders(partition, outcome.highWatermarkRose);
            }
        });
        CompletableFuture<Map<TopicPartition, PartitionResponse>> responses = awaitAcks(request, outcomes);
        for (Map.Entry<TopicPartition, Outcome> outcome : outcomes.entrySet()) {
            if (outcome.getValue().response.error == Errors.OUT_OF_ORDER_SEQUENCE_NUMBER) {
                responses = responses.thenCombine(
                        appendInSequence(
                                request.only(outcome.getKey(), request.records().get(outcome.getKey()))),
                        Appends::merged);
            }
        }
        return responses;
    }

    private CompletableFuture<Map<TopicPartition, PartitionResponse>> awaitAcks(
            AppendRequest request, Map<TopicPartition, Outcome> outcomes) {
        Map<TopicPartition, PartitionResponse> responses = new HashMap<>();
        Map<TopicPartition, DelayedProduce.Appended> appended = new HashMap<>();
        outcomes.forEach((partition, outcome) -> {
            responses.put(partition, outcome.response);
            outcome.appended.ifPresent(records -> appended.put(partition, records));
        });
        if (request.requiredAcks() != ACKS_ALL || appended.isEmpty()) {
            return CompletableFuture.completedFuture(responses);
        }
        DelayedProduce delayed = new DelayedProduce(request.timeoutMs(), partitions, responses, appended);
        operations.produce().tryCompleteElseWatch(delayed);
        return delayed.result();
    }

    /** @return the result if the preceding batches arrive in time; otherwise nothing, and the records stay rejected */
    private CompletableFuture<Map<TopicPartition, PartitionResponse>> appendInSequence(AppendRequest refused) {
        TopicPartition id = refused.records().keySet().iterator().next();
        CompletableFuture<Map<TopicPartition, PartitionResponse>> nothing = CompletableFuture.completedFuture(Map.of());
        return partitions
                .find(id)
                .filter(partition ->
                        EarlyBatch.isEarly(partition, refused.records().get(id).firstBatch()))
                .map(partition -> {
                    EarlyBatch early =
                            new EarlyBatch(partition, refused.records().get(id));
                    AppendRequest again = refused.only(id, early.records());
                    operations.holdAppend(early);
                    return early.result().thenCompose(inSequence -> inSequence ? append(again) : nothing);
                })
                .orElse(nothing);
    }

    private static Map<TopicPartition, PartitionResponse> merged(
            Map<TopicPartition, PartitionResponse> responses, Map<TopicPartition, PartitionResponse> newer) {
        Map<TopicPartition, PartitionResponse> all = new HashMap<>(responses);
        all.putAll(newer);
        return all;
    }

    /**
     * Appends records of a coordinator on this broker, which itself waits for the high watermark.
     *
     * @param requiredAcks -1 to refuse them while fewer replicas than min.insync.replicas are in sync
     * @throws ApiException when nothing is appended
     */
    public Partition.Appended appendOfCoordinator(
            TopicPartition topicPartition, MemoryRecords records, short requiredAcks, VerificationGuard guard) {
        return appendOfCoordinator(topicPartition, Integer.MAX_VALUE, records, requiredAcks, guard);
    }

    /**
     * The same, but refused with NOT_LEADER_OR_FOLLOWER if this broker has followed another leader since the given
     * leader epoch: the records were then derived from an outdated state.
     */
    public Partition.Appended appendOfCoordinator(
            TopicPartition topicPartition,
            int electedInEpoch,
            MemoryRecords records,
            short requiredAcks,
            VerificationGuard guard) {
        try {
            Partition partition = partitions.require(topicPartition);
            Partition.Appended appended = partition.underRead(() -> {
                if (partition.commitProgress().orElseThrow(partition::notLeader).ledSince() > electedInEpoch) {
                    throw partition.notLeader();
                }
                return partition.appendAsLeader(records, AppendOrigin.COORDINATOR, requiredAcks, guard);
            });
            traffic.produceRequested(topicPartition.topic());
            count(topicPartition.topic(), records, appended.info());
            wakeReaders(topicPartition, appended.info().leaderHwChange() == LeaderHwChange.INCREASED);
            return appended;
        } catch (RecordValidationException e) {
            throw e.invalidException();
        }
    }

    /** One partition's append; {@code appended} is empty when it was refused. */
    private record Outcome(
            PartitionResponse response, Optional<DelayedProduce.Appended> appended, boolean highWatermarkRose) {}

    private Outcome appendOne(AppendRequest request, TopicPartition topicPartition, MemoryRecords records) {
        try {
            if (exists(topicPartition)) {
                traffic.produceRequested(topicPartition.topic());
            }
            if (!request.internalTopicsAllowed() && Topic.isInternal(topicPartition.topic())) {
                throw new InvalidTopicException(
                        "Topic " + topicPartition.topic() + " is internal: clients may not write to it");
            }
            Partition partition = partitions.require(topicPartition);
            VerificationGuard guard = request.guards().getOrDefault(topicPartition, VerificationGuard.SENTINEL);
            Partition.Appended appended =
                    partition.appendAsLeader(records, request.origin(), request.requiredAcks(), guard);
            count(topicPartition.topic(), records, appended.info());
            return appended(partition, appended);
        } catch (ApiException | RecordValidationException e) {
            if (e instanceof RecordTooLargeException) {
                traffic.rejected(topicPartition.topic(), records.sizeInBytes());
            }
            return refused(topicPartition, e);
        } catch (RuntimeException e) {
            LOG.error("Failed to append to {}", topicPartition, e);
            return refused(topicPartition, e);
        }
    }

    /** Whether the partition is known in the cluster, with or without a replica here. */
    public boolean exists(TopicPartition partition) {
        return partitions.find(partition).isPresent()
                || partitions.missingError(partition) != Errors.UNKNOWN_TOPIC_OR_PARTITION;
    }

    private void count(String topic, MemoryRecords records, LogAppendInfo info) {
        traffic.appended(topic, records.sizeInBytes(), info.numMessages());
        int converted = info.recordValidationStats().numRecordsConverted();
        if (converted > 0) {
            traffic.convertedForLog(topic, converted);
        }
    }

    private static Outcome appended(Partition partition, Partition.Appended appended) {
        LogAppendInfo info = appended.info();
        PartitionResponse response = new PartitionResponse(
                Errors.NONE,
                info.firstOffset(),
                info.lastOffset(),
                info.logAppendTime(),
                info.logStartOffset(),
                List.of(),
                null);
        return new Outcome(
                response,
                Optional.of(new DelayedProduce.Appended(partition, info.lastOffset() + 1, appended.leaderEpoch())),
                info.leaderHwChange() == LeaderHwChange.INCREASED);
    }

    private Outcome refused(TopicPartition topicPartition, Throwable cause) {
        AppendFailure failure = AppendFailure.of(cause);
        if (EXPECTED_ERRORS.contains(failure.error())) {
            return new Outcome(new PartitionResponse(failure.error(), failure.message()), Optional.empty(), false);
        }
        traffic.produceFailed(topicPartition.topic());
        long logStart = partitions
                .find(topicPartition)
                .flatMap(Partition::log)
                .map(log -> log.logStartOffset())
                .orElse(ProduceResponse.INVALID_OFFSET);
        PartitionResponse response = new PartitionResponse(
                failure.error(),
                ProduceResponse.INVALID_OFFSET,
                ProduceResponse.INVALID_OFFSET,
                RecordBatch.NO_TIMESTAMP,
                logStart,
                failure.recordErrors(),
                failure.message());
        return new Outcome(response, Optional.empty(), false);
    }

    private void wakeReaders(TopicPartition partition, boolean highWatermarkRose) {
        if (highWatermarkRose) {
            operations.checkAndCompleteAll(partition);
        } else {
            operations.checkFetches(partition);
        }
    }
}
