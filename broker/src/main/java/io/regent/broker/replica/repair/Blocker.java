package io.regent.broker.replica.repair;

import io.regent.broker.config.DynamicKeys;
import io.regent.broker.log.repair.UnrepairableException;
import io.regent.common.HealthFinding;
import io.regent.metadata.Abandonment;
import io.regent.metadata.Replicas;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import org.apache.kafka.common.errors.TopicAuthorizationException;

/** Why a replica has not supplied a range. Of several reasons, the first one in this order decides the remedy. */
enum Blocker {
    /** The attempt has failed for a passing reason, such as a full disk on this broker. */
    LOCAL,
    /** The replica runs Kafka or Regent 1.3.0, which ask for a consumer's rights. */
    DENIED,
    /** The replica's batches differ from those that this log had. */
    UNFIT,
    /** The replica has not responded, or is outside the ISR. */
    AWAITED,
    /** The replica can read only some of these records. */
    PARTIAL,
    /** The replica cannot read these records either. */
    LACKING;

    private static final HealthFinding.Kind BLOCKED =
            new HealthFinding.Kind("repair-blocked", "broker {} cannot repair {}: {}");

    /** Classifies the refusal of a repair. */
    static Blocker of(UnrepairableException refusal) {
        if (refusal.getCause() instanceof TopicAuthorizationException) {
            return DENIED;
        }
        return refusal.isUnfit() ? UNFIT : LACKING;
    }

    /**
     * Tells the operator what ends the wait.
     *
     * @param ranges those of one segment, which can be discarded only together, such as {@code orders-0:1470-1479}
     * @param found the reason for each other replica, by its broker
     */
    static HealthFinding finding(
            int brokerId, Collection<String> ranges, Map<Integer, Blocker> found, IntPredicate isDown) {
        Blocker first = found.values().stream().min(Blocker::compareTo).orElse(LACKING);
        List<Integer> brokers = found.keySet().stream()
                .filter(broker -> found.get(broker) == first)
                .sorted()
                .toList();
        Replicas down = Replicas.of(brokers).filter(isDown);
        String named = String.join(",", ranges);
        String discard = "regent config set --broker " + brokerId + " " + DynamicKeys.LOG_DISCARD_RANGES + "=" + named
                + " --execute";
        String remedy = switch (first) {
            case LOCAL -> "it keeps trying, and its log has the reason";
            case DENIED ->
                "broker " + brokers.getFirst() + " denies it access; grant the brokers' principal READ on the topic";
            case UNFIT ->
                "the records of broker " + brokers.getFirst()
                        + " do not fit into this log; see \"Copy the replica again\" in docs/guide/damage.md"
                        + ", and keep the old directory, which may have the last copy of other records";
            case AWAITED ->
                "it waits for the brokers " + brokers
                        + ", which may have the records" + (down.isEmpty() ? "" : "; " + Abandonment.advice(down))
                        + "; if they never supply them, discard the records with: "
                        + discard;
            case PARTIAL ->
                "the brokers " + brokers + " have only some of the records, perhaps their last copy; save the"
                        + " partition's directory there, and then discard the whole range here with: " + discard;
            case LACKING -> "no replica can supply the records; to discard them, run: " + discard;
        };
        return BLOCKED.of(brokerId, named, remedy);
    }
}
