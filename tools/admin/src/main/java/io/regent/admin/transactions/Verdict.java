package io.regent.admin.transactions;

import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * Whether a coordinator will end an open transaction. Pure.
 *
 * @param reason a clause that explains the status
 */
public record Verdict(OpenTransaction transaction, Optional<String> transactionalId, Status status, String reason) {
    public enum Status {
        LIVE,
        HANGING,
        UNKNOWN
    }

    /**
     * The transactional id that has a producer id.
     *
     * @param partitions those that its coordinator will send a marker to; empty if the coordinator did not say
     */
    record Owner(String transactionalId, Optional<Set<TopicPartition>> partitions) {}

    /**
     * @param areAllIdsKnown whether a missing owner proves that there is none
     * @param isIdle whether the producer has not written to the partition for the longest timeout of a transaction
     */
    static Verdict of(OpenTransaction open, Optional<Owner> owner, boolean areAllIdsKnown, boolean isIdle) {
        Optional<String> id = owner.map(Owner::transactionalId);
        if (owner.isEmpty() && !areAllIdsKnown) {
            return new Verdict(
                    open, id, Status.UNKNOWN, "it may belong to a transactional id that could not be listed");
        }
        if (owner.isPresent() && owner.get().partitions().isEmpty()) {
            return new Verdict(open, id, Status.UNKNOWN, "its coordinator did not describe it");
        }
        if (owner.flatMap(Owner::partitions).orElse(Set.of()).contains(open.partition())) {
            return new Verdict(open, id, Status.LIVE, "its coordinator will end it, at the latest after its timeout");
        }
        String reason = owner.isEmpty()
                ? "no coordinator knows its producer"
                : "its coordinator has no transaction on this partition";
        return isIdle
                ? new Verdict(open, id, Status.HANGING, reason)
                : new Verdict(
                        open,
                        id,
                        Status.UNKNOWN,
                        reason + ", but its last record is newer than --max-transaction-timeout");
    }
}
