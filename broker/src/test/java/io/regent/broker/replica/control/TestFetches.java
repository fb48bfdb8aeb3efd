package io.regent.broker.replica.control;

import io.regent.broker.replica.serving.FetchSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.storage.internals.log.FetchParams;
import org.apache.kafka.storage.internals.log.FetchPartitionData;

/**
 * Fetches without a session, and without the checks of rights and metadata. A woken fetch is read by the thread that
 * woke it.
 */
public final class TestFetches {

    public static final FetchSet.Admission ALL = new FetchSet.Admission() {
        @Override
        public boolean isRestricted() {
            return false;
        }

        @Override
        public Predicate<String> readable(Set<String> topics) {
            return topic -> true;
        }

        @Override
        public boolean exists(TopicPartition partition) {
            return true;
        }
    };

    private static final short BY_NAME = 12;

    private TestFetches() {}

    public static CompletableFuture<Map<TopicIdPartition, FetchPartitionData>> fetch(
            TestBroker broker, FetchParams params, Map<TopicIdPartition, FetchRequest.PartitionData> wanted) {
        Map<TopicPartition, FetchRequest.PartitionData> byName = new LinkedHashMap<>();
        wanted.forEach((id, data) -> byName.put(id.topicPartition(), data));
        return fetch(
                        broker,
                        params,
                        FetchRequest.Builder.forConsumer(BY_NAME, 0, 0, byName).build(BY_NAME))
                .thenApply(topics -> {
                    Map<TopicIdPartition, FetchPartitionData> all = new LinkedHashMap<>();
                    topics.forEach(topic -> topic.partitions()
                            .forEach(data -> all.put(
                                    new TopicIdPartition(topic.topicId(), data.partitionIndex(), topic.topic()),
                                    parsed(data))));
                    return all;
                });
    }

    /** @param request gives only the partitions */
    public static CompletableFuture<List<FetchableTopicResponse>> fetch(
            TestBroker broker, FetchParams params, FetchRequest request) {
        CompletableFuture<List<FetchableTopicResponse>> result = new CompletableFuture<>();
        FetchSet set = broker.replicas.fetches().newSet();
        Runnable respond = () -> {
            List<FetchableTopicResponse> topics = set.send(params, false);
            set.close();
            result.complete(topics);
        };
        synchronized (set) {
            set.update(request);
            if (set.read(params, ALL)) {
                respond.run();
            } else {
                set.await(params, Runnable::run, ended -> {
                    synchronized (set) {
                        set.readAgain(params);
                        respond.run();
                    }
                });
            }
        }
        return result;
    }

    private static FetchPartitionData parsed(FetchResponseData.PartitionData data) {
        return new FetchPartitionData(
                Errors.forCode(data.errorCode()),
                data.highWatermark(),
                data.logStartOffset(),
                FetchResponse.recordsOrFail(data),
                FetchResponse.divergingEpoch(data),
                OptionalLong.of(data.lastStableOffset()),
                Optional.ofNullable(data.abortedTransactions()),
                FetchResponse.isPreferredReplica(data)
                        ? OptionalInt.of(data.preferredReadReplica())
                        : OptionalInt.empty(),
                false);
    }
}
