package io.regent.broker.txn;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest.TxnMarkerEntry;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the markers of ended transactions to all of their partitions. Each broker has one request at a time, with all
 * that waits for it. Confined to the coordinator's thread.
 *
 * <p>A marker that may have been written is sent again until a leader confirms it. A second one changes nothing, since
 * the producer's next transaction begins after the confirmation.
 *
 * <p>When a partition gets another leader, its markers go there at once, since the former leader may hang.
 */
final class MarkerOutbox {
    private static final Logger LOG = LoggerFactory.getLogger(MarkerOutbox.class);

    /** Before a partition without a leader, or one that refused, is tried again; an update of the metadata ends it. */
    private static final long PAUSE_MS = 100;
    /** Between two reads of ZooKeeper for a topic that has partitions without a leader. */
    private static final long LOOK_AGAIN_MS = 2_000;
    /** Keeps a request short: its answer comes when the last of its partitions has replicated the marker. */
    private static final int MAX_PARTITIONS_PER_REQUEST = 5_000;

    /** Is told that all partitions of an ended transaction have the marker. */
    @FunctionalInterface
    interface Listener {
        void onAllMarked(StatePartition owner, String id, TransactionMetadata outcome);
    }

    /** An ended transaction. Not a record: it is a key of maps, and hashing its partitions would cost their number. */
    private static final class Ending {
        final StatePartition owner;
        final String id;
        final TransactionMetadata outcome;
        /** How many of its partitions have no marker yet. */
        int unmarked;

        Ending(StatePartition owner, String id, TransactionMetadata outcome) {
            this.owner = owner;
            this.id = id;
            this.outcome = outcome;
            this.unmarked = outcome.partitions().size();
        }
    }

    /** A marker to be written. It is in one place at a time: ready, paused, or in a backlog. */
    private record Need(Ending ending, TopicPartition partition) {}

    /** The request in flight to a broker, and what waits for the next one. */
    private static final class Backlog {
        final Deque<Need> waiting = new ArrayDeque<>();
        final List<Need> sent = new ArrayList<>();
        /** Partitions of the request whose markers have gone to another leader since. */
        final Set<TopicPartition> redirected = new HashSet<>();

        CompletableFuture<?> response = CompletableFuture.completedFuture(null);
        /** How many requests were sent. */
        long requests;
    }

    private final PartitionLeaders leaders;
    private final MarkerSender link;
    private final TaskQueue turns;
    private final Listener listener;
    private final Deque<Need> ready = new ArrayDeque<>();
    /** By broker. */
    private final Map<Integer, Backlog> backlogs = new HashMap<>();
    /** Those whose leader is not known, or did not take the marker. */
    private final Set<Need> paused = new LinkedHashSet<>();

    /** Topics that are being read from ZooKeeper, or were a moment ago. */
    private final Set<String> lookedUp = new HashSet<>();

    private boolean leadersChanged;

    MarkerOutbox(PartitionLeaders leaders, MarkerSender link, TaskQueue turns, Listener listener) {
        this.leaders = leaders;
        this.link = link;
        this.turns = turns;
        this.listener = listener;
    }

    /** @param outcome the prepared commit or abort, which is replicated */
    void add(StatePartition owner, String id, TransactionMetadata outcome) {
        Ending ending = new Ending(owner, id, outcome);
        outcome.partitions().forEach(partition -> ready.add(new Need(ending, partition)));
        if (outcome.partitions().isEmpty()) {
            listener.onAllMarked(owner, id, outcome);
        }
    }

    /** How many markers are still to be written. */
    int size() {
        return ready.size()
                + paused.size()
                + backlogs.values().stream()
                        .mapToInt(backlog -> backlog.waiting.size() + backlog.sent.size())
                        .sum();
    }

    /** Leaders may have changed, of the markers' partitions or of their owners. The next {@link #send} acts on it. */
    void leadersChanged() {
        leadersChanged = true;
    }

    private void resume() {
        ready.addAll(paused);
        paused.clear();
    }

    /** Sends what can be sent. */
    void send() {
        if (leadersChanged) {
            leadersChanged = false;
            resume();
            backlogs.forEach(this::redirect);
        }
        Map<String, List<Need>> leaderless = new LinkedHashMap<>();
        for (Need need = ready.poll(); need != null; need = ready.poll()) {
            if (need.ending.owner.isResigned()) {
                continue;
            }
            OptionalInt leader = leaders.leaderOf(need.partition);
            if (leader.isPresent()) {
                backlogs.computeIfAbsent(leader.getAsInt(), broker -> new Backlog())
                        .waiting
                        .add(need);
            } else {
                pause(need);
                leaderless
                        .computeIfAbsent(need.partition.topic(), topic -> new ArrayList<>())
                        .add(need);
            }
        }
        leaderless.forEach(this::lookUp);
        backlogs.values().removeIf(backlog -> backlog.sent.isEmpty() && backlog.waiting.isEmpty());
        backlogs.forEach((broker, backlog) -> {
            if (backlog.sent.isEmpty()) {
                send(broker, backlog);
            }
        });
    }

    /**
     * Takes back the markers of partitions that the broker does not lead any more. Its request is cancelled when nothing
     * is left of it, and when the broker leads such a partition again: it must not write the marker into the producer's
     * next transaction. Otherwise the request stays, so that the broker does not handle two copies of a marker at once.
     */
    private void redirect(int broker, Backlog backlog) {
        ready.addAll(backlog.waiting);
        backlog.waiting.clear();
        Predicate<TopicPartition> isLed =
                partition -> leaders.leaderOf(partition).equals(OptionalInt.of(broker));
        boolean ledAgain = backlog.redirected.stream().anyMatch(isLed);
        List<Need> sent = List.copyOf(backlog.sent);
        backlog.sent.clear();
        for (Need need : sent) {
            if (!ledAgain && isLed.test(need.partition)) {
                backlog.sent.add(need);
            } else {
                backlog.redirected.add(need.partition);
                ready.add(need);
            }
        }
        if (backlog.sent.isEmpty()) {
            backlog.response.cancel(false);
        }
    }

    private void send(int broker, Backlog backlog) {
        Map<Ending, List<TopicPartition>> partitions = new LinkedHashMap<>();
        while (!backlog.waiting.isEmpty() && backlog.sent.size() < MAX_PARTITIONS_PER_REQUEST) {
            Need need = backlog.waiting.remove();
            backlog.sent.add(need);
            partitions.computeIfAbsent(need.ending, ending -> new ArrayList<>()).add(need.partition);
        }
        List<TxnMarkerEntry> markers = partitions.entrySet().stream()
                .map(entry -> marker(entry.getKey(), entry.getValue()))
                .toList();
        CompletableFuture<Map<Long, Map<TopicPartition, Errors>>> response = link.send(broker, markers);
        long number = ++backlog.requests;
        backlog.response = response;
        backlog.redirected.clear();
        turns.when(response, (errors, failure) -> {
            if (number != backlog.requests) {
                // It was cancelled, and the broker has a newer request.
                return;
            }
            List<Need> sent = List.copyOf(backlog.sent);
            backlog.sent.clear();
            if (failure == null) {
                sent.forEach(need -> answered(need, errors));
            } else {
                LOG.debug("Broker {} did not respond to markers; {} are sent again", broker, sent.size(), failure);
                sent.forEach(this::pause);
            }
        });
    }

    /** The epoch is the newest one, as a broker that led in between may have fenced the one of the decision. */
    private static TxnMarkerEntry marker(Ending ending, List<TopicPartition> partitions) {
        TransactionMetadata outcome = ending.outcome;
        return new TxnMarkerEntry(
                outcome.producer().producerId,
                outcome.producer().epoch,
                ending.owner.leaderEpoch(),
                outcome.state() == TransactionState.PREPARE_COMMIT ? TransactionResult.COMMIT : TransactionResult.ABORT,
                partitions);
    }

    private void answered(Need need, Map<Long, Map<TopicPartition, Errors>> errors) {
        long producerId = need.ending.outcome.producer().producerId;
        Errors error = errors.getOrDefault(producerId, Map.of()).get(need.partition);
        if (error == null) {
            pause(need);
            return;
        }
        switch (error) {
            case NONE, UNSUPPORTED_FOR_MESSAGE_FORMAT -> settle(need);
            case INVALID_PRODUCER_EPOCH -> {
                LOG.error(
                        "{} knows a later epoch of producer {} than {}, whose transaction has ended there",
                        need.partition,
                        producerId,
                        need.ending.outcome.producer().epoch);
                settle(need);
            }
            default -> {
                LOG.debug(
                        "The marker of producer {} is to be written to {} again: {}",
                        producerId,
                        need.partition,
                        error);
                pause(need);
            }
        }
    }

    private void settle(Need need) {
        Ending ending = need.ending;
        ending.unmarked--;
        if (ending.unmarked == 0 && !ending.owner.isResigned()) {
            listener.onAllMarked(ending.owner, ending.id, ending.outcome);
        }
    }

    private void pause(Need need) {
        if (paused.isEmpty()) {
            turns.after(PAUSE_MS, this::resume);
        }
        paused.add(need);
    }

    /**
     * Gives up the markers of deleted partitions. The result holds only for the given markers: a transaction that ends
     * later may have written to a new topic of the same name.
     */
    private void lookUp(String topic, List<Need> needs) {
        if (!lookedUp.add(topic)) {
            return;
        }
        Set<TopicPartition> partitions = needs.stream().map(Need::partition).collect(Collectors.toSet());
        turns.when(leaders.deletedAmong(topic, partitions), (deleted, failure) -> {
            turns.after(LOOK_AGAIN_MS, () -> lookedUp.remove(topic));
            if (failure != null) {
                LOG.debug("Cannot read whether topic {} is deleted; its markers keep waiting", topic, failure);
            } else if (!deleted.isEmpty()) {
                LOG.info("{} partitions of topic {} are deleted; their markers are dropped", deleted.size(), topic);
                for (Need need : needs) {
                    if (deleted.contains(need.partition) && paused.remove(need)) {
                        settle(need);
                    }
                }
            }
        });
    }
}
