package io.regent.metadata;

/**
 * What a partition's ISR does not say about who may lead it. Most partitions have {@link #NONE}. Immutable.
 *
 * @param eligible replicas that left the ISR while it was below {@code min.insync.replicas}. They have every record that was
 *     acknowledged with acks=all (KIP-966)
 * @param recent those of {@code eligible} that left on suspicion, and that Apache Kafka would still have in the ISR
 * @param doubtful replicas that were in the ISR or recent, and may lack records now, usually after a restart without a clean
 *     stop. They lead only after logs were compared. A partition with a leader has none of them in its ISR
 */
public record LeaderClaims(Replicas eligible, Replicas recent, Replicas doubtful) {

    /** The ISR says everything. */
    public static final LeaderClaims NONE = new LeaderClaims(Replicas.NONE, Replicas.NONE, Replicas.NONE);

    /** Drops from {@code recent} what is not eligible. */
    public LeaderClaims {
        recent = recent.filter(eligible::contains);
    }

    public boolean isEmpty() {
        return eligible.isEmpty() && doubtful.isEmpty();
    }

    /** The claims with only these replicas eligible. */
    public LeaderClaims withEligible(Replicas replicas) {
        return new LeaderClaims(replicas, recent, doubtful);
    }
}
