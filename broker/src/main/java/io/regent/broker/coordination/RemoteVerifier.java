package io.regent.broker.coordination;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.regent.broker.client.AsyncSender;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopicCollection;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransactionCollection;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.AddPartitionsToTxnRequest;
import org.apache.kafka.common.requests.AddPartitionsToTxnResponse;
import org.apache.kafka.common.utils.ProducerIdAndEpoch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks other brokers, as coordinators, whether partitions are in open transactions. One request per broker is in
 * flight; verifications that arrive meanwhile are batched into the next.
 *
 * <p>Any thread may call it. Futures complete on the thread that receives the response.
 */
final class RemoteVerifier {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteVerifier.class);

    /**
     * The most verifications that may wait for one coordinator. A client's connection has one verification at a time,
     * so only a coordinator that hangs while clients reconnect reaches this limit. Further verifications get an error
     * that clients retry.
     */
    static final int MAX_WAITING = 10_000;

    private record Verification(
            String transactionalId,
            ProducerIdAndEpoch producer,
            Set<TopicPartition> partitions,
            CompletableFuture<Map<TopicPartition, Errors>> result) {

        void completeAll(Errors error) {
            result.complete(partitions.stream().collect(Collectors.toMap(partition -> partition, partition -> error)));
        }
    }

    /** The request in flight to a coordinator, and what waits for the next one. Guarded by {@code backlogs}. */
    private static final class Backlog {
        final List<Verification> waiting = new ArrayList<>();
        List<Verification> sent = List.of();
        CompletableFuture<AbstractResponse> response = CompletableFuture.completedFuture(null);
    }

    /** Sends a request to another broker, as {@link AsyncSender#send}. */
    @FunctionalInterface
    interface Sender {
        CompletableFuture<AbstractResponse> send(Node to, AddPartitionsToTxnRequest.Builder request);
    }

    private final Sender sender;
    /** The backlog of each coordinator that has a request in flight. */
    @GuardedBy("backlogs")
    private final Map<Node, Backlog> backlogs = new HashMap<>();

    RemoteVerifier(Sender sender) {
        this.sender = sender;
    }

    /** @return the error of each partition; NONE for all if the coordinator cannot verify. The future never fails */
    CompletableFuture<Map<TopicPartition, Errors>> verify(
            Node coordinator, String transactionalId, ProducerIdAndEpoch producer, Set<TopicPartition> partitions) {
        Verification verification = new Verification(transactionalId, producer, partitions, new CompletableFuture<>());
        synchronized (backlogs) {
            Backlog backlog = backlogs.computeIfAbsent(coordinator, idle -> new Backlog());
            if (backlog.waiting.size() >= MAX_WAITING) {
                verification.completeAll(Errors.COORDINATOR_NOT_AVAILABLE);
                return verification.result;
            }
            backlog.waiting.add(verification);
            if (!backlog.sent.isEmpty()) {
                return verification.result;
            }
            backlog.sent = takeRequest(backlog.waiting);
        }
        send(coordinator);
        return verification.result;
    }

    /**
     * Fails the verifications of ids whose coordinator has moved with NOT_COORDINATOR, since the former coordinator may
     * hang. A request that nobody waits for any more is cancelled.
     */
    void failMoved(Function<String, Optional<Node>> coordinatorOf) {
        List<Verification> moved = new ArrayList<>();
        List<CompletableFuture<AbstractResponse>> obsolete = new ArrayList<>();
        synchronized (backlogs) {
            backlogs.forEach((coordinator, backlog) -> {
                Predicate<Verification> hasMoved = verification ->
                        !coordinatorOf.apply(verification.transactionalId).equals(Optional.of(coordinator));
                backlog.waiting.removeIf(verification -> hasMoved.test(verification) && moved.add(verification));
                backlog.sent.stream().filter(hasMoved).forEach(moved::add);
                if (backlog.sent.stream().allMatch(hasMoved)) {
                    obsolete.add(backlog.response);
                }
            });
        }
        moved.forEach(verification -> verification.completeAll(Errors.NOT_COORDINATOR));
        obsolete.forEach(response -> response.cancel(false));
    }

    /**
     * Takes the verifications for the next request. It can name one producer per transactional id, so other producers
     * of that id wait.
     */
    private static List<Verification> takeRequest(List<Verification> waiting) {
        Map<String, ProducerIdAndEpoch> producers = new HashMap<>();
        List<Verification> taken = new ArrayList<>();
        waiting.removeIf(verification -> producers
                        .computeIfAbsent(verification.transactionalId, id -> verification.producer)
                        .equals(verification.producer)
                && taken.add(verification));
        return taken;
    }

    private void send(Node coordinator) {
        List<Verification> sent;
        CompletableFuture<AbstractResponse> pending;
        synchronized (backlogs) {
            Backlog backlog = backlogs.get(coordinator);
            sent = backlog.sent;
            pending = sender.send(coordinator, request(sent));
            backlog.response = pending;
        }
        var _ = pending.whenComplete((response, failure) -> {
            complete(sent, (AddPartitionsToTxnResponse) response, failure);
            sendNext(coordinator);
        });
    }

    private void sendNext(Node coordinator) {
        synchronized (backlogs) {
            Backlog backlog = backlogs.get(coordinator);
            backlog.sent = takeRequest(backlog.waiting);
            if (backlog.sent.isEmpty()) {
                backlogs.remove(coordinator);
                return;
            }
        }
        send(coordinator);
    }

    private static AddPartitionsToTxnRequest.Builder request(List<Verification> verifications) {
        Map<String, Set<TopicPartition>> partitions = new LinkedHashMap<>();
        Map<String, ProducerIdAndEpoch> producers = new HashMap<>();
        verifications.forEach(verification -> {
            producers.put(verification.transactionalId, verification.producer);
            partitions
                    .computeIfAbsent(verification.transactionalId, id -> new LinkedHashSet<>())
                    .addAll(verification.partitions);
        });
        AddPartitionsToTxnTransactionCollection transactions = new AddPartitionsToTxnTransactionCollection();
        partitions.forEach((id, all) -> transactions.add(new AddPartitionsToTxnTransaction()
                .setTransactionalId(id)
                .setProducerId(producers.get(id).producerId)
                .setProducerEpoch(producers.get(id).epoch)
                .setVerifyOnly(true)
                .setTopics(topics(all))));
        return AddPartitionsToTxnRequest.Builder.forBroker(transactions);
    }

    private static AddPartitionsToTxnTopicCollection topics(Set<TopicPartition> partitions) {
        AddPartitionsToTxnTopicCollection topics = new AddPartitionsToTxnTopicCollection();
        for (TopicPartition partition : partitions) {
            AddPartitionsToTxnTopic topic = topics.find(partition.topic());
            if (topic == null) {
                topic = new AddPartitionsToTxnTopic().setName(partition.topic()).setPartitions(new ArrayList<>());
                topics.add(topic);
            }
            topic.partitions().add(partition.partition());
        }
        return topics;
    }

    private static void complete(List<Verification> sent, AddPartitionsToTxnResponse response, Throwable failure) {
        if (failure instanceof UnsupportedVersionException) {
            LOG.debug(
                    "The coordinator does not support verification; accepting the records of {} transactions unverified",
                    sent.size());
            sent.forEach(verification -> verification.completeAll(Errors.NONE));
        } else if (failure != null) {
            LOG.debug("Failed to verify {} transactions; their producers will retry", sent.size(), failure);
            sent.forEach(verification -> verification.completeAll(Errors.NETWORK_EXCEPTION));
        } else if (response.data().errorCode() != Errors.NONE.code()) {
            sent.forEach(verification ->
                    verification.completeAll(Errors.forCode(response.data().errorCode())));
        } else {
            // Call errors() only once, since it converts the whole response.
            Map<String, Map<TopicPartition, Errors>> byId = response.errors();
            for (Verification verification : sent) {
                Map<TopicPartition, Errors> errors = byId.getOrDefault(verification.transactionalId, Map.of());
                verification.result.complete(verification.partitions.stream()
                        .collect(Collectors.toMap(
                                partition -> partition,
                                partition -> errors.getOrDefault(partition, Errors.NETWORK_EXCEPTION))));
            }
        }
    }
}
