package io.regent.broker.txn;

import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest.TxnMarkerEntry;
import org.apache.kafka.common.utils.ProducerIdAndEpoch;
import org.apache.kafka.storage.internals.log.VerificationGuard;

/**
 * Three brokers with the real coordinator and the real rule for repeated markers, partitions with the real checks of
 * producers, a network that loses and delays, and leaders that move at any time. What happens follows from the seed.
 */
final class SimWorld {
    private static final int BUSY_MS = 3_000;
    private static final int QUIET_MS = 20_000;
    private static final int ANSWER_TIMEOUT_MS = 60;
    private static final int LOSS_PERCENT = 3;

    final SimEvents events;
    final SimBreak fault;
    private final List<SimBroker> brokers = new ArrayList<>();
    private final File dir;
    /** Those that exist now. */
    private final Map<TopicPartition, SimPartition> partitions = new LinkedHashMap<>();

    private final List<TopicPartition> partitionIds;
    private final List<SimProducer.Sent> transactions = new ArrayList<>();
    private final Set<Integer> isr = new TreeSet<>();
    private final List<String> violations = new ArrayList<>();
    private int leader;
    private int epoch;
    private long producerIds = 1_000;
    private boolean busy = true;

    private SimWorld(long seed, SimBreak fault, File dir) {
        this.events = new SimEvents(seed);
        this.fault = fault;
        this.dir = dir;
        for (int id = 0; id < 3; id++) {
            brokers.add(new SimBroker(id, this));
            isr.add(id);
        }
        for (int number = 0; number < 4; number++) {
            TopicPartition id = new TopicPartition(number == 0 ? Topic.GROUP_METADATA_TOPIC_NAME : "orders", number);
            partitions.put(id, new SimPartition(id, dir, number % brokers.size()));
        }
        partitionIds = List.copyOf(partitions.keySet());
    }

    /** Runs one cluster. @return what went wrong; empty if nothing did */
    static List<String> run(long seed, SimBreak fault, File dir) {
        return new SimWorld(seed, fault, dir).run();
    }

    private List<String> run() {
        brokers.forEach(SimBroker::start);
        elect(0);
        brokers.forEach(this::announce);
        brokers.forEach(this::replicate);
        for (int id = 0; id < 3; id++) {
            new SimProducer(this, "producer-" + id).start();
        }
        events.within(100, this::disturb);
        events.run(BUSY_MS);
        busy = false;
        brokers.stream().filter(broker -> !broker.isAlive()).forEach(this::restart);
        events.run(QUIET_MS);
        return violations();
    }

    boolean isBusy() {
        return busy;
    }

    long nextProducerId() {
        return producerIds++;
    }

    SimProducer.Sent newTransaction() {
        SimProducer.Sent sent = new SimProducer.Sent(transactions.size());
        transactions.add(sent);
        return sent;
    }

    List<TopicPartition> partitionIds() {
        return partitionIds;
    }

    boolean hasPartition(TopicPartition id) {
        return partitions.containsKey(id);
    }

    Optional<SimPartition> ledBy(int broker, TopicPartition id) {
        return Optional.ofNullable(partitions.get(id)).filter(partition -> partition.leader() == broker);
    }

    /** Sometimes moves a partition back to its former leader, or else to the next broker. */
    void mayMove(SimPartition partition) {
        if (busy && events.chance(15)) {
            int former = partition.formerLeader();
            move(partition, former != partition.leader() ? former : (former + 1) % brokers.size());
        }
    }

    /** Kills a broker, moves leaders, or deletes a topic, again and again. */
    private void disturb() {
        if (!busy) {
            return;
        }
        SimBroker victim = events.oneOf(brokers);
        switch (events.below(10)) {
            case 0, 1, 2 -> kill(victim);
            case 3, 4 -> moveState(victim.id);
            case 5, 6 -> {
                int before = leader;
                moveState(victim.id);
                events.within(15, () -> moveState(before));
            }
            case 7 -> delete(events.oneOf(partitionIds));
            default -> move(events.oneOf(List.copyOf(partitions.values())), victim.id);
        }
        events.within(200, this::disturb);
    }

    private void kill(SimBroker victim) {
        boolean othersTakeOver = isr.stream().anyMatch(member -> member != victim.id);
        if (!othersTakeOver || !brokers.stream().allMatch(SimBroker::isAlive)) {
            return;
        }
        victim.kill();
        isr.remove(victim.id);
        // The epoch rises for a leader that stays, too.
        elect(leader == victim.id ? events.oneOf(List.copyOf(isr)) : leader);
        for (SimPartition partition : partitions.values()) {
            if (partition.leader() == victim.id) {
                move(partition, events.oneOf(List.copyOf(isr)));
            }
        }
        events.within(300, () -> restart(victim));
    }

    private void restart(SimBroker broker) {
        if (!broker.isAlive()) {
            broker.start();
            tellRole(broker);
            // Partitions are announced after the roles, and may take their time.
            events.within(300, () -> announce(broker));
        }
    }

    private void moveState(int broker) {
        if (isr.contains(broker) && brokers.get(broker).isAlive()) {
            elect(broker);
        }
    }

    private void elect(int broker) {
        leader = broker;
        epoch++;
        brokers.forEach(this::tellRole);
    }

    private void tellRole(SimBroker broker) {
        int toldEpoch = epoch;
        boolean leads = leader == broker.id;
        events.within(20, () -> broker.takeRole(leads, toldEpoch));
    }

    private void move(SimPartition partition, int broker) {
        if (brokers.get(broker).isAlive()) {
            partition.moveTo(broker, events);
            brokers.forEach(each -> events.within(50, () -> announce(each)));
        }
    }

    /** Deletes a topic with all of its records, and creates it again. */
    private void delete(TopicPartition id) {
        if (partitions.size() == partitionIds.size()) {
            partitions.remove(id);
            brokers.forEach(each -> events.within(50, () -> announce(each)));
            events.within(300, () -> {
                partitions.put(id, new SimPartition(id, dir, events.below(brokers.size())));
                brokers.forEach(each -> events.within(50, () -> announce(each)));
            });
        }
    }

    private void announce(SimBroker broker) {
        if (broker.isAlive()) {
            broker.metadata.keySet().retainAll(partitions.keySet());
            partitions.values().forEach(partition -> broker.metadata.put(partition.id, partition.leader()));
            broker.run(TransactionStateMachine::metadataChanged);
        }
    }

    private void replicate(SimBroker follower) {
        events.within(8, () -> replicate(follower));
        SimStateReplica source = brokers.get(leader).replica;
        SimStateReplica own = follower.replica;
        boolean sourceLeads = brokers.get(leader).isAlive() && source.leads && source.epoch == epoch;
        if (!follower.isAlive() || !sourceLeads) {
            return;
        }
        if (follower.id != leader && !own.leads && own.epoch == epoch) {
            own.fetch(follower.id, source, 1 + events.below(4));
            if (own.log.size() == source.log.size()) {
                isr.add(follower.id);
            }
        }
        if (source.raiseHighWatermark(leader, isr)) {
            brokers.get(leader).wake();
        }
    }

    /** A client's request to the coordinator, answered once: with REQUEST_TIMED_OUT if a message is lost. */
    void toCoordinator(String id, TransactionOperation request, Consumer<PendingOperation.Outcome> reply) {
        Consumer<PendingOperation.Outcome> once =
                once(reply, PendingOperation.Outcome.refused(Errors.REQUEST_TIMED_OUT));
        Runnable serve = () -> brokers.get(leader)
                .run(owner -> owner.request(id, request, outcome -> send(() -> once.accept(outcome))));
        if (!isLost()) {
            events.within(5, serve);
        } else if (fault == SimBreak.LATE_REQUESTS) {
            events.within(400, serve);
        }
    }

    /** A record for a partition's leader, which has the transaction verified first. */
    void produce(
            TopicPartition to,
            String id,
            ProducerIdAndEpoch producer,
            int sequence,
            SimProducer.Sent transaction,
            Consumer<Errors> reply) {
        Consumer<Errors> once = once(reply, Errors.REQUEST_TIMED_OUT);
        SimPartition partition = partitions.get(to);
        if (partition == null) {
            send(() -> once.accept(Errors.UNKNOWN_TOPIC_OR_PARTITION));
            return;
        }
        int broker = partition.leader();
        send(() -> {
            if (partition.leader() != broker) {
                once.accept(Errors.NOT_LEADER_OR_FOLLOWER);
                return;
            }
            VerificationGuard guard = partition.producers().startVerification(producer, sequence);
            Consumer<Errors> append = verified -> partition.inTurn(events, () -> {
                boolean moved = partition.leader() != broker || partitions.get(to) != partition;
                Errors error = moved ? Errors.NOT_LEADER_OR_FOLLOWER : verified;
                Errors result =
                        error == Errors.NONE ? partition.write(producer, sequence, transaction.number, guard) : error;
                if (result == Errors.NONE) {
                    transaction.written.add(partition);
                }
                send(() -> once.accept(result));
            });
            if (guard.equals(VerificationGuard.SENTINEL)) {
                append.accept(Errors.NONE);
            } else {
                verify(id, producer, to, append);
            }
        });
    }

    private void verify(String id, ProducerIdAndEpoch producer, TopicPartition partition, Consumer<Errors> next) {
        Consumer<Errors> once = once(next, Errors.NOT_ENOUGH_REPLICAS);
        send(() -> brokers.get(leader).run(owner -> {
            TransactionStateMachine.Found found = owner.find(id);
            Errors error = found.error() == Errors.NONE
                    ? TransactionOperation.verify(producer, partition, found.metadata())
                    : Errors.NOT_ENOUGH_REPLICAS;
            Errors told = error == Errors.CONCURRENT_TRANSACTIONS ? Errors.NOT_ENOUGH_REPLICAS : error;
            send(() -> once.accept(told));
        }));
    }

    private void send(Runnable delivery) {
        if (!isLost()) {
            events.within(5, delivery);
        }
    }

    private boolean isLost() {
        return busy && events.chance(LOSS_PERCENT);
    }

    private <T> Consumer<T> once(Consumer<T> reply, T atTimeout) {
        boolean[] done = new boolean[1];
        Consumer<T> once = value -> {
            if (!done[0]) {
                done[0] = true;
                reply.accept(value);
            }
        };
        events.after(ANSWER_TIMEOUT_MS, () -> once.accept(atTimeout));
        return once;
    }

    /** The markers are carried out before the connection is seen to break, or never. */
    CompletableFuture<Map<Long, Map<TopicPartition, Errors>>> writeMarkers(int broker, List<TxnMarkerEntry> markers) {
        CompletableFuture<Map<Long, Map<TopicPartition, Errors>>> answer = new CompletableFuture<>();
        boolean lost = busy && events.chance(10);
        if (lost && fault == SimBreak.LATE_MARKERS) {
            events.within(400, () -> carryOut(broker, markers, errors -> {}));
        }
        events.within(10, () -> {
            if (lost || answer.isCancelled() || !brokers.get(broker).isAlive()) {
                answer.completeExceptionally(new IOException("the connection broke"));
                return;
            }
            carryOut(broker, markers, errors -> {
                if (busy && events.chance(20)) {
                    repeatConfirmed(broker, markers, errors);
                }
                boolean answerLost = !brokers.get(broker).isAlive() || (busy && events.chance(10));
                events.within(5, () -> {
                    if (answerLost) {
                        answer.completeExceptionally(new IOException("the connection broke before the response"));
                    } else {
                        answer.complete(errors);
                    }
                });
            });
        });
        return answer;
    }

    /**
     * Handles a copy of the confirmed markers, as from an earlier connection, before their producers can continue.
     * Nobody reads the response, so the leader may still remember these writes during the producers' next transactions.
     */
    private void repeatConfirmed(
            int broker, List<TxnMarkerEntry> markers, Map<Long, Map<TopicPartition, Errors>> errors) {
        for (TxnMarkerEntry marker : markers) {
            if (errors.get(marker.producerId()).values().stream().allMatch(Errors.NONE::equals)
                    && hasNotContinued(marker)) {
                carryOut(broker, List.of(marker), unread -> {});
            }
        }
    }

    /** Whether the producer has begun nothing in the marker's partitions since the marker. */
    private boolean hasNotContinued(TxnMarkerEntry marker) {
        return marker.partitions().stream()
                .allMatch(id ->
                        hasPartition(id) && !partitions.get(id).producers().awaitsMarker(marker.producerId()));
    }

    /** Passes a request to a leader, and checks that each marker that it confirms follows the producer's records. */
    private void carryOut(
            int broker, List<TxnMarkerEntry> markers, Consumer<Map<Long, Map<TopicPartition, Errors>>> reply) {
        List<Consumer<Map<Long, Map<TopicPartition, Errors>>>> checks = new ArrayList<>();
        for (TxnMarkerEntry marker : markers) {
            long producerId = marker.producerId();
            for (TopicPartition id : marker.partitions()) {
                ledBy(broker, id).ifPresent(partition -> {
                    int lastRecord = partition.lastRecordOf(producerId);
                    checks.add(errors -> {
                        if (errors.get(producerId).get(id) == Errors.NONE
                                && !partition.hasReplicatedMarkerAfter(lastRecord, producerId)) {
                            violations.add(
                                    id + " has confirmed a marker of " + producerId + " that it has not replicated");
                        }
                    });
                });
            }
        }
        var _ = brokers.get(broker)
                .markerWrites()
                .write(markers)
                .thenAccept(errors -> events.after(0, () -> {
                    checks.forEach(check -> check.accept(errors));
                    reply.accept(errors);
                }));
    }

    private List<String> violations() {
        Map<Integer, Set<TransactionResult>> outcomes = new HashMap<>();
        partitions
                .values()
                .forEach(partition -> partition.outcomes((transaction, outcome) -> {
                    outcomes.computeIfAbsent(transaction, number -> new HashSet<>());
                    outcome.ifPresentOrElse(
                            result -> outcomes.get(transaction).add(result),
                            () -> violations.add(
                                    "transaction " + transaction + " is open in " + partition.id + " for ever"));
                }));
        for (SimProducer.Sent sent : transactions) {
            Set<TransactionResult> outcome = outcomes.getOrDefault(sent.number, Set.of());
            if (outcome.size() > 1) {
                violations.add("transaction " + sent.number + " is committed in part");
            }
            if (outcome.contains(TransactionResult.COMMIT) && !sent.askedForCommit) {
                violations.add("transaction " + sent.number + " is committed, and its producer did not ask for that");
            }
            if (sent.committed.isPresent() && sent.written.stream().anyMatch(partitions::containsValue)) {
                TransactionResult told = sent.committed.get() ? TransactionResult.COMMIT : TransactionResult.ABORT;
                if (!outcome.equals(Set.of(told))) {
                    violations.add("transaction " + sent.number + " is " + outcome + ", its producer was told " + told);
                }
            }
        }
        checkState();
        return violations;
    }

    private void checkState() {
        Map<String, TransactionMetadata> before = new HashMap<>();
        for (SimStateReplica.Entry entry : brokers.get(leader).replica.log) {
            TransactionMetadata now = entry.state().orElseThrow();
            TransactionMetadata last = before.put(entry.id(), now);
            if (last != null
                    && last.producer().producerId == now.producer().producerId
                    && last.producer().epoch > now.producer().epoch) {
                violations.add("the epoch of " + entry.id() + " falls: " + last + ", then " + now);
            }
        }
        before.forEach((id, now) -> {
            if (now.state() == TransactionState.ONGOING || now.state().isPrepared()) {
                violations.add(id + " does not come to an end: " + now);
            }
        });
    }

    /** How many transactions were committed, to see that the simulation does something. */
    static long committed(long seed, File dir) {
        SimWorld world = new SimWorld(seed, SimBreak.NONE, dir);
        world.run();
        return world.transactions.stream()
                .filter(sent -> sent.committed.orElse(false))
                .count();
    }
}
