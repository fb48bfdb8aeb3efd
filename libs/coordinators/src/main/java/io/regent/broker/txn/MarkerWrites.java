package io.regent.broker.txn;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest.TxnMarkerEntry;

/**
 * A leader's writes of markers whose outcome it has not reported yet. It decides which markers are appended, and when a
 * request gets its response. It has no thread or clock of its own, and any thread may call it.
 *
 * <p>A coordinator sends a broker no further markers until it has a response. So the response waits only briefly, and
 * has a retriable error for each marker that is not replicated by then. When the coordinator repeats such a marker, it
 * gets the outcome of the first write.
 *
 * <p>The markers of a producer's successive transactions can be equal, and a transaction hangs if its marker is taken
 * for a repetition. So a write stands for an equal marker only while it is the last thing that the producer has done in
 * the partition: no transaction has begun there since, and no other leader has written to the log. A write that has
 * failed stands for nothing. Forgetting a write is always safe, since it only causes a duplicate marker.
 *
 * <p>With Regent's coordinator, the markers of other transactions can wait for two such responses, which takes about a
 * second. Kafka's may queue a request for each transaction, so that they wait {@link #WAIT_MS} for each. A leader whose
 * own disk blocks the append still delays all markers.
 *
 * <p>A repeated marker is appended again if its first write has failed or timed out, if the leader or the coordinator
 * has changed, if the producer has begun another write to the partition, if a response was lost, or if the write has
 * been forgotten. A duplicate marker takes an offset. It also ends what the producer has written outside a transaction
 * meanwhile, which only {@code transaction.partition.verification.enable=false} allows.
 */
public final class MarkerWrites {
    /** The longest wait of a response for the markers that its request has appended. */
    static final long WAIT_MS = 500;
    /** The wait of a response that has only repeated markers, since Kafka's coordinator repeats without a pause. */
    static final long REPEAT_WAIT_MS = 50;
    /** The most writes that are remembered, which take about 5 MB. The one that was used longest ago is forgotten. */
    static final int MAX_WRITES = 20_000;

    /** A period in which this broker has led a partition without following another leader. */
    public record Leadership(Optional<Uuid> topicId, int sinceLeaderEpoch) {}

    /** The broker that writes the markers. */
    public interface Leader {
        /** Returns the present leadership, or empty if the broker does not lead the partition. */
        Optional<Leadership> leadership(TopicPartition partition);

        /** Whether the producer has a transaction in the partition that is open or is being verified. */
        boolean awaitsMarker(TopicPartition partition, long producerId);

        /** Appends the marker to each of the map's partitions, and completes its future once the write has ended. */
        void append(TxnMarkerEntry marker, Map<TopicPartition, CompletableFuture<Errors>> outcomes);

        /** Completes the future after the given time, unless it is complete by then, and returns it. */
        CompletableFuture<Void> limit(CompletableFuture<Void> wait, long timeoutMs);
    }

    private record Key(TopicPartition partition, long producerId) {}

    private record Content(short producerEpoch, int coordinatorEpoch, TransactionResult result) {}

    private record Write(Content content, Optional<Leadership> leadership, CompletableFuture<Errors> outcome) {}

    private final Leader leader;
    /** The latest write of each producer in each partition. It is entered before the append begins. */
    private final Map<Key, Write> unreported = Collections.synchronizedMap(new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Key, Write> eldest) {
            return size() > MAX_WRITES;
        }
    });

    public MarkerWrites(Leader leader) {
        this.leader = leader;
    }

    /**
     * Handles the markers of a coordinator's request.
     *
     * @return the error of each partition, by producer id. The future never fails
     */
    public CompletableFuture<Map<Long, Map<TopicPartition, Errors>>> write(List<TxnMarkerEntry> markers) {
        return write(markers, true);
    }

    /**
     * Appends the markers of an operator's abort, and responds when their writes have ended. Only a coordinator keeps
     * the producer from beginning its next transaction, which a repeated abort would end.
     */
    public CompletableFuture<Map<Long, Map<TopicPartition, Errors>>> writeAndWait(List<TxnMarkerEntry> markers) {
        return write(markers, false);
    }

    private CompletableFuture<Map<Long, Map<TopicPartition, Errors>>> write(
            List<TxnMarkerEntry> markers, boolean ofCoordinator) {
        Map<Key, Write> writes = new HashMap<>();
        List<CompletableFuture<Errors>> appended = new ArrayList<>();
        for (TxnMarkerEntry marker : markers) {
            Content content =
                    new Content(marker.producerEpoch(), marker.coordinatorEpoch(), marker.transactionResult());
            Map<TopicPartition, CompletableFuture<Errors>> outcomes = new LinkedHashMap<>();
            for (TopicPartition partition : marker.partitions()) {
                Key key = new Key(partition, marker.producerId());
                Write write = unreported.get(key);
                if (write == null || !ofCoordinator || !standsFor(write, key, content)) {
                    write = new Write(content, leader.leadership(partition), new CompletableFuture<>());
                    unreported.put(key, write);
                    outcomes.put(partition, write.outcome);
                }
                writes.put(key, write);
            }
            append(marker, outcomes);
            appended.addAll(outcomes.values());
        }
        boolean onlyRepeats = appended.isEmpty() && writes.values().stream().anyMatch(write -> !write.outcome.isDone());
        CompletableFuture<Void> wait = CompletableFuture.allOf(appended.toArray(CompletableFuture[]::new));
        if (ofCoordinator) {
            wait = onlyRepeats ? leader.limit(new CompletableFuture<>(), REPEAT_WAIT_MS) : leader.limit(wait, WAIT_MS);
        }
        return wait.thenApply(over -> report(markers, writes));
    }

    private boolean standsFor(Write write, Key key, Content content) {
        // Read the log first. The two later checks then show that no other marker has ended a transaction in it.
        return write.content.equals(content)
                && write.outcome.getNow(Errors.NONE) == Errors.NONE
                && !leader.awaitsMarker(key.partition, key.producerId)
                && write.leadership.isPresent()
                && write.leadership.equals(leader.leadership(key.partition))
                && write.equals(unreported.get(key));
    }

    private void append(TxnMarkerEntry marker, Map<TopicPartition, CompletableFuture<Errors>> outcomes) {
        try {
            leader.append(marker, outcomes);
        } catch (RuntimeException e) {
            outcomes.values().forEach(outcome -> outcome.complete(Errors.NOT_LEADER_OR_FOLLOWER));
            throw e;
        }
    }

    private Map<Long, Map<TopicPartition, Errors>> report(List<TxnMarkerEntry> markers, Map<Key, Write> writes) {
        Map<Long, Map<TopicPartition, Errors>> errors = new HashMap<>();
        markers.forEach(marker -> errors.put(marker.producerId(), new HashMap<>()));
        writes.forEach((key, write) -> {
            if (write.outcome.isDone()) {
                unreported.remove(key, write);
            }
            errors.get(key.producerId).put(key.partition, write.outcome.getNow(Errors.NOT_LEADER_OR_FOLLOWER));
        });
        return errors;
    }
}
