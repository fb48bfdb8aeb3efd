package io.regent.broker.txn;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.utils.ProducerIdAndEpoch;
import org.apache.kafka.common.utils.Utils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Coordinates the transactional ids of the partitions that this broker leads: has {@link TransactionOperation} decide,
 * writes what was decided, acts on it when it is replicated, and sends markers.
 *
 * <p>Confined to one thread, which tells it what happened, then calls {@link #endTurn}: all that was decided for one
 * partition in a turn is one batch. Nothing is answered, sent or decided anew on grounds of what may still be lost.
 */
final class TransactionStateMachine {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionStateMachine.class);

    /**
     * How long a request waits for the end of what is in its way. Clients that are refused ask again after 20 to 100 ms,
     * and most transactions have ended before that.
     */
    private static final long PATIENCE_MS = 50;
    /** Before the end of a transaction that could not be noted is written again. */
    private static final long RETRY_MS = 100;

    private static final long CHECK_WRITES_MS = 1_000;
    private static final long FIRST_RELOAD_MS = 500;
    /** So the longest pause between two loads is 32 s. */
    private static final int MAX_RELOAD_DOUBLINGS = 6;

    /**
     * @param partitions of {@code __transaction_state}
     * @param writeTimeoutMs how long a client waits for a write (request.timeout.ms)
     * @param idExpirationMs transactional.id.expiration.ms
     */
    record Settings(
            int partitions, long writeTimeoutMs, long idExpirationMs, long abortIntervalMs, long expiryIntervalMs) {}

    /**
     * What is around the coordinator.
     *
     * @param producerIds gives ids that nobody had
     * @param wallClockMs for the timestamps that are stored
     * @param monotonicMs for all intervals
     * @param thread runs a task in the coordinator's thread
     */
    record Environment(
            StateLog log,
            PartitionLeaders leaders,
            MarkerSender markers,
            Supplier<CompletableFuture<Long>> producerIds,
            LongSupplier wallClockMs,
            LongSupplier monotonicMs,
            Executor thread) {}

    /** What is known of an id, or why nothing can be said. */
    record Found(Errors error, Optional<TransactionMetadata> metadata) {}

    private final Settings settings;
    private final StateLog log;
    private final Supplier<CompletableFuture<Long>> producerIds;
    private final LongSupplier wallClockMs;
    private final TaskQueue turns;
    private final MarkerOutbox markers;
    private final Map<Integer, StatePartition> led = new TreeMap<>();
    private boolean checksWrites;
    private volatile int openTransactions;
    private volatile int unwrittenMarkers;

    TransactionStateMachine(Settings settings, Environment environment) {
        this.settings = settings;
        this.log = environment.log();
        this.producerIds = environment.producerIds();
        this.wallClockMs = environment.wallClockMs();
        this.turns = new TaskQueue(environment.monotonicMs(), environment.thread());
        this.markers = new MarkerOutbox(environment.leaders(), environment.markers(), turns, this::complete);
        turns.after(settings.abortIntervalMs(), this::abortOverdue);
        turns.after(settings.expiryIntervalMs(), this::expireIds);
    }

    int partitionFor(String id) {
        return Utils.abs(id.hashCode()) % settings.partitions();
    }

    /** This broker leads a partition in a new leader epoch. */
    void elected(int partition, int leaderEpoch) {
        StatePartition current = led.get(partition);
        if (current != null) {
            current.raiseEpoch(leaderEpoch);
            return;
        }
        StatePartition elected = new StatePartition(partition, leaderEpoch);
        led.put(partition, elected);
        load(elected, 0);
    }

    private void load(StatePartition partition, int failures) {
        turns.when(log.load(partition.number()), (loaded, failure) -> {
            if (partition.isResigned()) {
                return;
            }
            if (failure == null) {
                partition.loaded(loaded, wallClockMs.getAsLong(), turns.nowMs());
                return;
            }
            long pauseMs = FIRST_RELOAD_MS << Math.min(failures, MAX_RELOAD_DOUBLINGS);
            LOG.error(
                    "Could not load the transactions of partition {}, trying again in {} ms",
                    partition.number(),
                    pauseMs,
                    failure);
            turns.after(pauseMs, () -> {
                if (!partition.isResigned()) {
                    load(partition, failures + 1);
                }
            });
        });
    }

    /**
     * Another broker leads the partition.
     *
     * @param leaderEpoch empty if the replica is gone from this broker
     */
    void resigned(int partition, OptionalInt leaderEpoch) {
        StatePartition current = led.get(partition);
        if (current == null || (leaderEpoch.isPresent() && leaderEpoch.getAsInt() <= current.leaderEpoch())) {
            return;
        }
        led.remove(partition);
        current.resign();
        markers.leadersChanged();
        current.unreplicated().forEach(write -> write.attempt().refuse(Errors.NOT_COORDINATOR));
        current.ids().forEach(id -> id.takeWaiting().forEach(attempt -> attempt.refuse(Errors.NOT_COORDINATOR)));
    }

    /** Leaders of partitions may have changed. */
    void metadataChanged() {
        markers.leadersChanged();
    }

    /** How many transactions were open at the last look for overdue ones. Any thread may ask. */
    int openTransactions() {
        return openTransactions;
    }

    /** How many partitions of ended transactions have no marker yet. Any thread may ask. */
    int unwrittenMarkers() {
        return unwrittenMarkers;
    }

    /** @param reply is called once, in a later turn at the latest */
    void request(String id, TransactionOperation request, Consumer<PendingOperation.Outcome> reply) {
        attempt(new PendingOperation(id, request, reply));
    }

    private void attempt(PendingOperation attempt) {
        if (attempt.isAnswered()) {
            return;
        }
        try {
            decide(attempt);
        } catch (RuntimeException e) {
            LOG.error("Could not decide on {} of transactional id {}", attempt.request(), attempt.id(), e);
            attempt.refuse(Errors.UNKNOWN_SERVER_ERROR);
        }
    }

    private void decide(PendingOperation attempt) {
        StatePartition partition = led.get(partitionFor(attempt.id()));
        Errors unavailable = unavailable(partition);
        if (unavailable != Errors.NONE) {
            attempt.refuse(unavailable);
            return;
        }
        Optional<TransactionalId> id = partition.find(attempt.id());
        Optional<TransactionMetadata> known = id.flatMap(TransactionalId::current);
        if (id.isPresent() && id.get().isBeingWritten()) {
            attempt.request().refusal(known).ifPresentOrElse(attempt::refuse, () -> await(attempt, id.get()));
            return;
        }
        switch (attempt.request().decide(known, wallClockMs.getAsLong())) {
            case TransactionDecision.Answer answer
            when answer.error() == Errors.CONCURRENT_TRANSACTIONS -> await(attempt, id.orElseThrow());
            case TransactionDecision.Answer answer -> attempt.answer(outcome(answer.error(), known));
            case TransactionDecision.Write write -> write(partition, write.next(), attempt);
            case TransactionDecision.AbortFirst first -> {
                PendingOperation abort = new PendingOperation(attempt.id(), attempt.request(), done -> {});
                write(partition, Optional.of(first.aborted()), abort);
                await(attempt, id.orElseThrow());
            }
            case TransactionDecision.NeedProducerId need ->
                turns.when(producerIds.get(), (producerId, failure) -> {
                    if (failure == null) {
                        attempt.changeTo(need.next().apply(producerId));
                        attempt(attempt);
                    } else {
                        attempt.refuse(Errors.forException(failure));
                    }
                });
        }
    }

    private static PendingOperation.Outcome outcome(Errors error, Optional<TransactionMetadata> state) {
        return new PendingOperation.Outcome(
                error, state.map(TransactionMetadata::producer).orElse(ProducerIdAndEpoch.NONE));
    }

    private Errors unavailable(StatePartition partition) {
        if (partition == null || !partition.isStillLed(log)) {
            return Errors.NOT_COORDINATOR;
        }
        return partition.isServing() ? Errors.NONE : Errors.COORDINATOR_LOAD_IN_PROGRESS;
    }

    private void await(PendingOperation attempt, TransactionalId id) {
        id.await(attempt);
        if (attempt.beginsToWait()) {
            turns.after(PATIENCE_MS, attempt::endWait);
        }
    }

    private void write(StatePartition partition, Optional<TransactionMetadata> next, PendingOperation attempt) {
        TransactionalId id = partition.findOrAdd(attempt.id());
        requireValid(id, next);
        id.beginWrite();
        attempt.beginsToBeWritten();
        if (!checksWrites) {
            checksWrites = true;
            turns.after(CHECK_WRITES_MS, this::answerOverdue);
        }
        partition.decide(new StatePartition.Write(
                id,
                next,
                attempt,
                turns.nowMs() + settings.writeTimeoutMs(),
                StateRecords.record(id.name(), next, wallClockMs.getAsLong())));
    }

    /** A decision that breaks these rules would be in the log for ever, and mislead every later coordinator. */
    private static void requireValid(TransactionalId id, Optional<TransactionMetadata> next) {
        if (id.current().isEmpty() || next.isEmpty()) {
            return;
        }
        TransactionMetadata before = id.current().get();
        TransactionMetadata after = next.get();
        boolean epochFalls = after.producer().producerId == before.producer().producerId
                && after.producer().epoch < before.producer().epoch;
        if (epochFalls || !after.state().mayFollow(before.state())) {
            throw new IllegalStateException(
                    "transactional id " + id.name() + " cannot go from " + before + " to " + after);
        }
    }

    /** Writes what was decided in this turn, acts on what is replicated by now, and sends markers. */
    void endTurn() {
        turns.runDue();
        boolean changed = true;
        while (changed) {
            changed = false;
            for (StatePartition partition : led.values()) {
                append(partition);
                changed |= advance(partition);
            }
        }
        markers.send();
        unwrittenMarkers = markers.size();
    }

    /** How long nothing is due. */
    long pauseMs() {
        return turns.pauseMs();
    }

    private void append(StatePartition partition) {
        if (!partition.hasDecided()) {
            return;
        }
        int maxBytes = log.maxBatchBytes(partition.number());
        for (List<StatePartition.Write> batch = partition.nextBatch(maxBytes);
                !batch.isEmpty();
                batch = partition.nextBatch(maxBytes)) {
            if (!partition.isStillLed(log)) {
                batch.forEach(write -> notWritten(partition, write, Errors.NOT_COORDINATOR));
                continue;
            }
            SimpleRecord[] records =
                    batch.stream().map(StatePartition.Write::record).toArray(SimpleRecord[]::new);
            try {
                partition.appended(
                        batch, log.append(partition.number(), MemoryRecords.withRecords(Compression.NONE, records)));
            } catch (RuntimeException refused) {
                LOG.debug("Transactions of partition {} could not be written", partition.number(), refused);
                Errors error = errorOf(refused);
                batch.forEach(write -> notWritten(partition, write, error));
            }
        }
    }

    private static Errors errorOf(RuntimeException refused) {
        Errors error = Errors.forException(refused);
        return switch (error) {
            case UNKNOWN_TOPIC_OR_PARTITION, NOT_ENOUGH_REPLICAS -> Errors.COORDINATOR_NOT_AVAILABLE;
            case NOT_LEADER_OR_FOLLOWER, KAFKA_STORAGE_ERROR -> Errors.NOT_COORDINATOR;
            case MESSAGE_TOO_LARGE, RECORD_LIST_TOO_LARGE -> Errors.UNKNOWN_SERVER_ERROR;
            default -> error;
        };
    }

    /** Nothing of it is in the log, so the id stays as it is. */
    private static void notWritten(StatePartition partition, StatePartition.Write write, Errors error) {
        TransactionalId id = write.id();
        id.cancelWrite();
        partition.removeIfUnknown(id);
        write.attempt().refuse(error);
        id.takeWaiting().forEach(attempt -> attempt.refuse(error));
    }

    /** Acts on what is replicated. @return whether anything is */
    private boolean advance(StatePartition partition) {
        if (partition.mayServe(log)) {
            partition.serve();
            LOG.info(
                    "Coordinating {} transactional ids of partition {} in epoch {}",
                    partition.ids().size(),
                    partition.number(),
                    partition.leaderEpoch());
            partition.ids().forEach(id -> sendMarkers(partition, id));
            return true;
        }
        List<StatePartition.Write> replicated = partition.takeReplicated(log);
        replicated.forEach(write -> replicated(partition, write));
        return !replicated.isEmpty();
    }

    private void replicated(StatePartition partition, StatePartition.Write write) {
        TransactionalId id = write.id();
        id.endWrite(write.next(), turns.nowMs());
        partition.removeIfUnknown(id);
        write.attempt().answer(outcome(Errors.NONE, write.next()));
        sendMarkers(partition, id);
        id.takeWaiting().forEach(this::attempt);
    }

    private void sendMarkers(StatePartition partition, TransactionalId id) {
        id.current()
                .filter(state -> state.state().isPrepared())
                .ifPresent(outcome -> markers.add(partition, id.name(), outcome));
    }

    private void complete(StatePartition partition, String id, TransactionMetadata prepared) {
        if (partition.isResigned()) {
            return;
        }
        request(id, new TransactionOperation.Complete(prepared), done -> {
            if (done.error() != Errors.NONE) {
                turns.after(RETRY_MS, () -> complete(partition, id, prepared));
            }
        });
    }

    private void abortOverdue() {
        turns.after(settings.abortIntervalMs(), this::abortOverdue);
        long nowMs = turns.nowMs();
        openTransactions = idsThat(TransactionalId::isOngoing).size();
        idsThat(id -> id.isOverdue(nowMs)).forEach(this::abort);
    }

    private void abort(String id, TransactionMetadata overdue) {
        request(id, new TransactionOperation.AbortOverdue(overdue), done -> {
            if (done.error() != Errors.NONE) {
                LOG.debug("Could not abort the transaction of {} yet: {}", id, done.error());
            } else if (!done.producer().equals(overdue.producer())) {
                LOG.info("Aborted the transaction of {}, which took longer than its timeout", id);
            }
        });
    }

    private void expireIds() {
        turns.after(settings.expiryIntervalMs(), this::expireIds);
        long nowMs = turns.nowMs();
        idsThat(id -> id.isUnusedFor(settings.idExpirationMs(), nowMs))
                .forEach((id, unused) -> request(
                        id,
                        new TransactionOperation.Expire(unused),
                        done -> LOG.debug("Expiry of transactional id {}: {}", id, done.error())));
    }

    private Map<String, TransactionMetadata> idsThat(Predicate<TransactionalId> condition) {
        Map<String, TransactionMetadata> states = new LinkedHashMap<>();
        for (StatePartition partition : led.values()) {
            if (partition.isServing()) {
                partition.ids().stream()
                        .filter(condition)
                        .forEach(id -> id.current().ifPresent(state -> states.put(id.name(), state)));
            }
        }
        return states;
    }

    /** The writes stay: they may still be replicated, and until that is clear nothing else is decided for their ids. */
    private void answerOverdue() {
        checksWrites = led.values().stream()
                .anyMatch(partition -> !partition.unreplicated().isEmpty());
        if (checksWrites) {
            turns.after(CHECK_WRITES_MS, this::answerOverdue);
        }
        for (StatePartition partition : led.values()) {
            partition.overdue(turns.nowMs()).forEach(write -> write.attempt().refuse(Errors.COORDINATOR_NOT_AVAILABLE));
        }
    }

    /** What is replicated of an id. */
    Found find(String id) {
        StatePartition partition = led.get(partitionFor(id));
        Errors unavailable = unavailable(partition);
        return unavailable == Errors.NONE
                ? new Found(Errors.NONE, partition.find(id).flatMap(TransactionalId::current))
                : new Found(unavailable, Optional.empty());
    }

    /** Whether the ids of some partition are not known yet. */
    boolean isLoading() {
        return led.values().stream().anyMatch(partition -> !partition.isServing());
    }

    /** What is replicated of all ids. */
    Map<String, TransactionMetadata> all() {
        Map<String, TransactionMetadata> all = new HashMap<>();
        led.values()
                .forEach(partition ->
                        partition.ids().forEach(id -> id.current().ifPresent(state -> all.put(id.name(), state))));
        return all;
    }

    /** Answers all that wait. */
    void close() {
        for (int partition : List.copyOf(led.keySet())) {
            resigned(partition, OptionalInt.empty());
        }
    }
}
