package io.regent.controller.sim;

import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import io.regent.metadata.znode.KnownBrokersZnode;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntPredicate;

/**
 * Knows the replicas that have lost committed records, and judges whether a leader may lack those records although another replica
 * has them. That needs two things: Apache Kafka could elect a damaged replica too, and Regent has no means to do better.
 */
final class DamagedLogs {

    private static final long LOOK_MS = 500;

    /** A connected controller sees the end of a session in this time, also through a server that lags. */
    private static final long SEEN_MS = 2_000;

    private static final long NEVER = Long.MAX_VALUE;

    private final SimWorld world;
    private final Map<PartitionId, History> histories = new HashMap<>();

    /** Since when an unbroken series of Regent's terms has kept its record of the registrations. */
    private long rememberedSinceMs = NEVER;

    private int lastEpoch;

    /** Until when a controller may act on an operator's request for unclean elections, which ends all waits. */
    private long waitsAreEndedUntilMs = -1;

    private static final class History {
        final Map<Integer, Damage> damages = new HashMap<>();

        /** The replicas that a controller took out of the ISR after the last commit, and when. */
        final Map<Integer, Long> removedMs = new HashMap<>();

        long leaderlessSinceMs = NEVER;
        long queryRefusedMs = -1;
    }

    private static final class Damage {
        final long atMs;

        /** Whether Kafka's controller would certainly have taken the replica out of the ISR by now. */
        boolean isOutOfKafkasIsr;

        Damage(long atMs) {
            this.atMs = atMs;
        }
    }

    DamagedLogs(SimWorld world) {
        this.world = world;
    }

    private History of(PartitionId partition) {
        return histories.computeIfAbsent(partition, any -> new History());
    }

    private long nowMs() {
        return world.clock().nowMs();
    }

    /**
     * The replica of this dead broker lacks committed records from now on.
     *
     * @param isComplete whether a replica has all committed records, at the time of the call to it
     */
    void add(PartitionId partition, SimNode broker, IntPredicate isComplete) {
        Damage damage = new Damage(nowMs());
        Damage earlier = of(partition).damages.put(broker.id(), damage);
        damage.isOutOfKafkasIsr = earlier != null && earlier.isOutOfKafkasIsr;
        afterSessionWasSeenToEnd(
                broker.registeredSession(), world.safetyChecks().terms(), SEEN_MS, () -> {
                    Replicas survivors = isrInKafka(partition)
                            .filter(id -> isComplete.test(id)
                                    && !world.nodes().get(id).wasGoneSince(damage.atMs));
                    damage.isOutOfKafkasIsr |= !survivors.isEmpty();
                });
    }

    /** Does nothing if the controller fails meanwhile: Kafka's next controller may then miss the restart. */
    private void afterSessionWasSeenToEnd(long session, int term, long remainingMs, Runnable action) {
        boolean isWatched = term == world.safetyChecks().terms()
                && world.controllerNode()
                        .filter(node -> node.isRunning() && node.session().isConnected())
                        .isPresent();
        if (isWatched && remainingMs < 0) {
            action.run();
        } else if (isWatched) {
            long nextMs = world.zooKeeper().isAlive(session) ? remainingMs : remainingMs - LOOK_MS;
            world.clock().after(LOOK_MS, () -> afterSessionWasSeenToEnd(session, term, nextMs, action));
        }
    }

    boolean isDamaged(PartitionId partition, int broker) {
        return of(partition).damages.containsKey(broker);
    }

    private Replicas isrInKafka(PartitionId partition) {
        return Optional.ofNullable(world.safetyChecks().states().get(partition))
                .map(PartitionState::isr)
                .orElse(Replicas.NONE)
                .union(removedOnSuspicion(partition));
    }

    /** The replicas that have left the ISR although their sessions last and they have missed no commit. Kafka would have kept them. */
    Replicas removedOnSuspicion(PartitionId partition) {
        Map<Integer, Long> removedMs = of(partition).removedMs;
        return world.safetyChecks()
                .assignment(partition)
                .replicas()
                .filter(id -> removedMs.containsKey(id)
                        && !world.nodes().get(id).wasGoneSince(removedMs.get(id) - RecordChecks.UNSEEN_MS));
    }

    /** The leader has committed its log, which all of its ISR have. */
    void committed(PartitionId partition, Replicas isr, boolean hasNewRecords) {
        History history = of(partition);
        history.damages.keySet().removeIf(isr::contains);
        if (hasNewRecords) {
            history.removedMs.clear();
        }
    }

    void stateChanged(PartitionId partition, PartitionState before, PartitionState after) {
        History history = of(partition);
        if (after.hasLeader() && hasWaited(history)) {
            world.counters().reach(Situation.LEADER_ELECTED_AFTER_THE_WAIT);
        }
        history.leaderlessSinceMs = after.hasLeader() ? NEVER : Math.min(history.leaderlessSinceMs, nowMs());
        if (after.leaderEpoch() > before.leaderEpoch()) {
            before.isr().without(after.isr()).stream().forEach(id -> history.removedMs.put(id, nowMs()));
        } else {
            // A leader's request may add a follower that has crashed since it caught up.
            after.isr().without(before.isr()).stream()
                    .filter(history.damages::containsKey)
                    .forEach(id -> history.damages.get(id).isOutOfKafkasIsr = false);
        }
        history.removedMs.keySet().removeIf(after.isr()::contains);
    }

    private boolean hasWaited(History history) {
        return history.leaderlessSinceMs <= nowMs() - SimController.RECOVERY_TIMEOUT_MS;
    }

    void uncleanElectionsWereRequested() {
        waitsAreEndedUntilMs = nowMs() + RecordChecks.UNSEEN_MS;
    }

    /** A broker has not reported to the controller where its log ends, or in which epoch. */
    void queryWasRefused(PartitionId partition) {
        of(partition).queryRefusedMs = nowMs();
    }

    /** A transaction was committed, and {@link SafetyChecks} has seen it. */
    void agreed(SimZooKeeper.Txn txn) {
        int epoch = world.safetyChecks().controllerEpoch();
        boolean isNextOfRegent = epoch == lastEpoch + 1
                && world.controllerNode().filter(SimNode::runsController).isPresent();
        boolean breaksSeries = epoch != lastEpoch && !isNextOfRegent;
        lastEpoch = epoch;
        if (breaksSeries) {
            rememberedSinceMs = NEVER;
        } else if (txn.changes().stream().anyMatch(change -> change.path().equals(KnownBrokersZnode.PATH))) {
            rememberedSinceMs = Math.min(rememberedSinceMs, nowMs());
        }
    }

    /** @param incomplete the members of the ISR, before the election if there is one, that lack committed records */
    boolean excusesLoss(PartitionId partition, Replicas incomplete) {
        History history = of(partition);
        return incomplete.stream()
                .filter(history.damages::containsKey)
                .mapToObj(history.damages::get)
                .filter(damage -> !damage.isOutOfKafkasIsr)
                .anyMatch(damage -> hasWaited(history)
                        || nowMs() <= waitsAreEndedUntilMs
                        || damage.atMs <= history.queryRefusedMs
                        || damage.atMs <= rememberedSinceMs);
    }
}
