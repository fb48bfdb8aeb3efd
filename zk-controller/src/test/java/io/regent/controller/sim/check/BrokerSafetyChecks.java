package io.regent.controller.sim.check;

import io.regent.controller.core.event.ErrorCode;
import io.regent.controller.sim.runtime.SimClock;
import io.regent.metadata.PartitionId;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.apache.kafka.common.message.UpdateMetadataRequestData.UpdateMetadataPartitionState;
import org.apache.kafka.common.requests.LeaderAndIsrRequest;
import org.slf4j.helpers.MessageFormatter;

/**
 * Checks how controllers treat brokers: old leaders are notified, live brokers stay registered, and none has to retry
 * endlessly.
 */
public final class BrokerSafetyChecks {

    /**
     * How long an old leader may go on that the controller can reach. The records that it acknowledges meanwhile with
     * acks=1 are lost, as in Apache Kafka. Enough for a few requests that time out and are sent again.
     */
    private static final long HANDOVER_MS = 15_000;

    /** A leader checks its partitions more often than this, unless it was paused. */
    private static final long PAUSED_MS = 1_000;

    /**
     * The session of a dead broker ends in this time, also if ZooKeeper was away meanwhile. A broker that is still
     * registered then is alive, whatever was reported before.
     */
    private static final long DEAD_FOR_SURE_MS = 20_000;

    /** How often a second an error may make a leader retry the same request: each retry costs a write transaction. */
    private static final int MAX_RETRIES_PER_SECOND = 50;

    /**
     * How long a Regent broker may take to notice a suspicion: its ZooKeeper server may lag, and a read may be
     * repeated.
     */
    private static final long FENCING_MS = 5_000;

    private final SafetyChecks safetyChecks;
    private final SimClock clock;
    private final Consumer<String> onViolation;
    /** Old leaders that the controller can reach. */
    private final Map<Leader, OldLeader> oldLeaders = new HashMap<>();
    /** When a failure detector last reported a broker epoch dead, in ms. */
    private final Map<Long, Long> deathReportsMs = new HashMap<>();
    /** How often a leader retried at once, within one second. */
    private final Map<Leader, Retries> retriesAtOnce = new HashMap<>();

    /** By leader, since when and when last it accepted writes although it could know of a suspicion. */
    private final Map<Leader, Unfenced> unfenced = new HashMap<>();

    private record Unfenced(long sinceMs, long seenMs) {}

    private record Leader(int broker, PartitionId partition) {}

    private record OldLeader(int controllerEpoch, long sinceMs, long seenMs) {}

    private record Retries(long sinceMs, int count) {}

    public BrokerSafetyChecks(SafetyChecks safetyChecks, SimClock clock, Consumer<String> onViolation) {
        this.safetyChecks = safetyChecks;
        this.clock = clock;
        this.onViolation = onViolation;
    }

    private void check(boolean holds, String what, Object... about) {
        if (!holds) {
            onViolation.accept(MessageFormatter.arrayFormat(what, about).getMessage());
        }
    }

    /**
     * A leader acknowledges a record to a client with acks=1.
     *
     * @param isOld whether the cluster has another leader, and the active controller reaches this one
     */
    public void acknowledgedAlone(int broker, PartitionId partition, boolean isOld) {
        Leader leader = new Leader(broker, partition);
        OldLeader old = oldLeaders.get(leader);
        long nowMs = clock.nowMs();
        int term = safetyChecks.controllerEpoch();
        if (!isOld) {
            oldLeaders.remove(leader);
        } else if (old == null || old.controllerEpoch() != term || nowMs - old.seenMs() > PAUSED_MS) {
            oldLeaders.put(leader, new OldLeader(term, nowMs, nowMs));
        } else {
            oldLeaders.put(leader, new OldLeader(term, old.sinceMs(), nowMs));
            check(
                    nowMs - old.sinceMs() <= HANDOVER_MS,
                    "records of {} are lost: broker {} acknowledges them, and for {} ms no controller has sent it {}",
                    partition,
                    broker,
                    nowMs - old.sinceMs(),
                    safetyChecks.states().get(partition));
        }
    }

    /**
     * @param isSuspected whether this Regent broker has been replaced, reaches ZooKeeper, and is reported there or has
     *     lost its registration
     */
    public void acceptedWrite(int broker, PartitionId partition, boolean isSuspected) {
        Leader leader = new Leader(broker, partition);
        Unfenced before = unfenced.remove(leader);
        long nowMs = clock.nowMs();
        if (isSuspected) {
            long sinceMs = before == null || nowMs - before.seenMs() > PAUSED_MS ? nowMs : before.sinceMs();
            unfenced.put(leader, new Unfenced(sinceMs, nowMs));
            check(
                    nowMs - sinceMs <= FENCING_MS,
                    "suspected broker {} has accepted writes to {} for {} ms",
                    broker,
                    partition,
                    nowMs - sinceMs);
        }
    }

    /** A failure detector reports this broker epoch dead. */
    public void reportedDead(long brokerEpoch) {
        deathReportsMs.put(brokerEpoch, clock.nowMs());
    }

    /** A node removes the registration of a live broker. Silence is no reason for that. */
    public void deregistered(int broker, long brokerEpoch) {
        check(
                isRecent(deathReportsMs.getOrDefault(brokerEpoch, Long.MIN_VALUE / 2)),
                "live broker {} is deregistered although no recent report says that it is dead",
                broker);
    }

    private boolean isRecent(long ms) {
        return clock.nowMs() - ms <= DEAD_FOR_SURE_MS;
    }

    /** A leader gets an error after which it retries at once. */
    public void retriedAtOnce(int broker, PartitionId partition, ErrorCode fault) {
        Leader leader = new Leader(broker, partition);
        long nowMs = clock.nowMs();
        Retries retries = retriesAtOnce.getOrDefault(leader, new Retries(nowMs, 0));
        Retries more = nowMs - retries.sinceMs() < 1_000
                ? new Retries(retries.sinceMs(), retries.count() + 1)
                : new Retries(nowMs, 1);
        retriesAtOnce.put(leader, more);
        check(
                more.count() <= MAX_RETRIES_PER_SECOND,
                "broker {} requests the ISR of {} {} times within {} ms, and the error is {}",
                broker,
                partition,
                more.count(),
                nowMs - more.sinceMs(),
                fault);
    }

    /**
     * A broker of Apache Kafka handles its first LeaderAndIsr after a start. That request must name all of its
     * replicas: the broker resets the high watermarks of the others to 0, and its transaction coordinator treats
     * partitions that are missing and not new as deleted. A controller that was elected after the broker registered
     * assumes that the broker knows its replicas, as Kafka's does; it is not checked.
     */
    public void firstLeaderAndIsr(
            int broker,
            long brokerEpoch,
            LeaderAndIsrRequest request,
            Map<PartitionId, UpdateMetadataPartitionState> metadata) {
        if (brokerEpoch < safetyChecks.termBegan()) {
            return;
        }
        Set<PartitionId> named = new TreeSet<>();
        Set<PartitionId> known = new TreeSet<>();
        request.partitionStates().forEach(state -> {
            PartitionId partition = new PartitionId(state.topicName(), state.partitionIndex());
            named.add(partition);
            // One that is not in its metadata counts as deleted, which is right only if its deletion has begun.
            if (state.isNew() || metadata.containsKey(partition) || safetyChecks.isGoing(partition.topic())) {
                known.add(partition);
            }
        });
        metadata.forEach((partition, state) -> {
            if (state.replicas().contains(broker) && !state.offlineReplicas().contains(broker)) {
                known.add(partition);
            }
        });
        // Partitions that were moved away since, or whose topic is gone and may have a successor of the same name.
        known.removeIf(partition -> !named.contains(partition)
                && (!safetyChecks.isToHold(broker, partition) || safetyChecks.wasRemovedByHand(partition.topic())));
        check(
                named.equals(known),
                "the first LeaderAndIsr of broker {} names {}, and the metadata before it {}",
                broker,
                named,
                known);
    }
}
