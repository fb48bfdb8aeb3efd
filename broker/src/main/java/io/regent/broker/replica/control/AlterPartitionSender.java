package io.regent.broker.replica.control;

import com.google.common.collect.ImmutableSet;
import com.google.common.primitives.Ints;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.regent.broker.client.ControllerChannel;
import io.regent.broker.replica.AlterPartitionChannel;
import io.regent.broker.replica.ConditionTags;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.OperationNotAttemptedException;
import org.apache.kafka.common.message.AlterPartitionRequestData;
import org.apache.kafka.common.message.AlterPartitionRequestData.BrokerState;
import org.apache.kafka.common.message.AlterPartitionResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AlterPartitionRequest;
import org.apache.kafka.common.requests.AlterPartitionResponse;
import org.apache.kafka.common.utils.ExponentialBackoff;
import org.apache.kafka.common.utils.Time;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Sends ISR changes to the controller: one request at a time, with all changes that were proposed while the previous
 * one was in flight. Any thread may propose; it never blocks. A proposal stays until a controller has responded to it,
 * or a newer one of the same partition takes its place, so there is at most one waiting for each partition led here.
 */
public final class AlterPartitionSender implements AlterPartitionChannel {
    private static final Logger LOG = LoggerFactory.getLogger(AlterPartitionSender.class);

    /** Keeps a request well below socket.request.max.bytes; the rest goes with the next. */
    private static final int MAX_PARTITIONS_PER_REQUEST = 10_000;

    /** The back-off after the controller rejected a whole request, or left partitions out of its response. */
    private static final ExponentialBackoff RETRY_BACKOFF = new ExponentialBackoff(50, 2, 1_000, 0);

    private final int brokerId;
    private final LongSupplier brokerEpoch;
    private final ControllerChannel channel;
    private final Time time;

    /** When the request was sent that awaits a response; {@link Long#MAX_VALUE} if there is none. */
    private volatile long sentMs = Long.MAX_VALUE;

    @GuardedBy("this")
    private final Map<TopicPartition, Item> waiting = new LinkedHashMap<>();

    @GuardedBy("this")
    private boolean inFlight;
    /** Consecutive requests of which a part had to be sent again. */
    private final AtomicInteger failures = new AtomicInteger();

    private record Item(Proposal proposal, CompletableFuture<Confirmed> result) {
        TopicPartition partition() {
            return proposal.partition().topicPartition();
        }
    }

    /** @param channel used for nothing else: a slow request of another kind must not delay ISR changes */
    public AlterPartitionSender(int brokerId, LongSupplier brokerEpoch, ControllerChannel channel, Time time) {
        this.brokerId = brokerId;
        this.brokerEpoch = brokerEpoch;
        this.channel = channel;
        this.time = time;
    }

    @Override
    public long unansweredMs() {
        long nowMs = time.hiResClockMs();
        return nowMs - Math.min(sentMs, nowMs);
    }

    @Override
    public CompletableFuture<Confirmed> alter(Proposal proposal) {
        Item item = new Item(proposal, new CompletableFuture<>());
        Item replaced;
        synchronized (this) {
            replaced = waiting.put(item.partition(), item);
        }
        if (replaced != null) {
            replaced.result.completeExceptionally(
                    new OperationNotAttemptedException("Superseded by a newer ISR change of " + item.partition()));
        }
        sendNext();
        return item.result;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // onResponse() handles every outcome
    private void sendNext() {
        List<Item> batch;
        synchronized (this) {
            if (inFlight || waiting.isEmpty()) {
                return;
            }
            inFlight = true;
            batch = waiting.values().stream().limit(MAX_PARTITIONS_PER_REQUEST).toList();
            batch.forEach(item -> waiting.remove(item.partition()));
        }
        retryOnError(batch, () -> {
            Map<Uuid, String> names = new HashMap<>();
            AlterPartitionRequest.Builder request = request(batch, names);
            sentMs = time.hiResClockMs();
            channel.send(request, Long.MAX_VALUE)
                    .whenComplete((response, failure) ->
                            retryOnError(batch, () -> onResponse(batch, names, response, failure)));
        });
    }

    /** After any error, such as a malformed response, changes without a result are sent again. */
    private void retryOnError(List<Item> batch, Runnable step) {
        try {
            step.run();
        } catch (Throwable e) {
            LOG.error("AlterPartition for {} partitions failed; retrying", batch.size(), e);
            retry(batch);
        }
    }

    /** Sends the changes of a batch that have no result yet again, after a pause. */
    private void retry(List<Item> batch) {
        putBack(batch.stream().filter(item -> !item.result.isDone()).toList());
        long pauseMs = RETRY_BACKOFF.backoff(failures.getAndIncrement());
        CompletableFuture.delayedExecutor(pauseMs, TimeUnit.MILLISECONDS).execute(this::proceed);
    }

    private AlterPartitionRequest.Builder request(List<Item> batch, Map<Uuid, String> names) {
        // With the id: a change of a deleted topic must not be sent as one of its successor with the same name.
        record Topic(String name, Uuid id) {}
        Map<Topic, AlterPartitionRequestData.TopicData> topics = new LinkedHashMap<>();
        boolean allHaveIds = true;
        for (Item item : batch) {
            String name = item.partition().topic();
            Uuid id = item.proposal.partition().topicId();
            allHaveIds &= !id.equals(Uuid.ZERO_UUID);
            names.put(id, name);
            topics.computeIfAbsent(
                            new Topic(name, id),
                            key -> new AlterPartitionRequestData.TopicData()
                                    .setTopicName(name)
                                    .setTopicId(id))
                    .partitions()
                    .add(partitionData(item.proposal));
        }
        AlterPartitionRequestData data = new AlterPartitionRequestData()
                .setBrokerId(brokerId)
                .setBrokerEpoch(brokerEpoch.getAsLong())
                .setTopics(new ArrayList<>(topics.values()));
        return new AlterPartitionRequest.Builder(data, allHaveIds);
    }

    private static AlterPartitionRequestData.PartitionData partitionData(Proposal proposal) {
        var data = new AlterPartitionRequestData.PartitionData()
                .setPartitionIndex(proposal.partition().partition())
                .setLeaderEpoch(proposal.leaderEpoch())
                .setPartitionEpoch(proposal.partitionEpoch())
                .setNewIsrWithEpochs(proposal.isr().stream()
                        .map(member ->
                                new BrokerState().setBrokerId(member.brokerId()).setBrokerEpoch(member.brokerEpoch()))
                        .toList());
        return ConditionTags.SUCCESSORS.addIf(
                !proposal.successors().isEmpty(), data, Ints.toArray(proposal.successors()));
    }

    private void onResponse(List<Item> batch, Map<Uuid, String> names, ClientResponse response, Throwable failure) {
        sentMs = Long.MAX_VALUE;
        if (failure != null) {
            batch.forEach(item -> item.result.completeExceptionally(failure));
            proceed();
            return;
        }
        AlterPartitionResponseData data = ((AlterPartitionResponse) response.responseBody()).data();
        Errors error = Errors.forCode(data.errorCode());
        if (error != Errors.NONE) {
            LOG.atLevel(failures.get() == 0 ? Level.WARN : Level.DEBUG)
                    .log(
                            "The controller rejected AlterPartition for {} partitions: {}. Retrying.",
                            batch.size(),
                            error);
            retry(batch);
            return;
        }
        settle(batch, byPartition(data, names, response.requestHeader().apiVersion()));
        if (batch.stream().allMatch(item -> item.result.isDone())) {
            failures.set(0);
            proceed();
        } else {
            retry(batch);
        }
    }

    private static Map<TopicPartition, AlterPartitionResponseData.PartitionData> byPartition(
            AlterPartitionResponseData data, Map<Uuid, String> names, short version) {
        Map<TopicPartition, AlterPartitionResponseData.PartitionData> all = new HashMap<>();
        for (AlterPartitionResponseData.TopicData topic : data.topics()) {
            String name = version > 1 ? names.get(topic.topicId()) : topic.topicName();
            topic.partitions()
                    .forEach(partition ->
                            all.put(new TopicPartition(String.valueOf(name), partition.partitionIndex()), partition));
        }
        return all;
    }

    private void settle(List<Item> batch, Map<TopicPartition, AlterPartitionResponseData.PartitionData> results) {
        for (Item item : batch) {
            AlterPartitionResponseData.PartitionData result = results.get(item.partition());
            if (result == null) {
                LOG.warn("The AlterPartition response omits {}; retrying its ISR change", item.partition());
            } else if (result.errorCode() != Errors.NONE.code()) {
                item.result.completeExceptionally(
                        Errors.forCode(result.errorCode()).exception());
            } else {
                item.result.complete(new Confirmed(
                        result.leaderId(),
                        result.leaderEpoch(),
                        result.partitionEpoch(),
                        ImmutableSet.copyOf(result.isr())));
            }
        }
    }

    private synchronized void putBack(List<Item> items) {
        for (Item item : items) {
            Item newer = waiting.putIfAbsent(item.partition(), item);
            if (newer != null) {
                item.result.completeExceptionally(
                        new OperationNotAttemptedException("Superseded by a newer ISR change of " + item.partition()));
            }
        }
    }

    private void proceed() {
        synchronized (this) {
            inFlight = false;
        }
        sendNext();
    }
}
