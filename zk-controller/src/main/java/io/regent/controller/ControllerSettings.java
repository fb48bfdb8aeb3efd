package io.regent.controller;

import io.regent.metadata.FinalizedFeatures;

/**
 * The controller's settings in a node's own configuration. Immutable.
 *
 * @param uncleanElection {@code unclean.leader.election.enable}: the default of topics without an override
 * @param defaultPartitions {@code num.partitions}: for a new topic without a number of its own
 * @param defaultReplicationFactor {@code default.replication.factor}: for a new topic without a number of its own
 * @param topicDeletion {@code delete.topic.enable}
 * @param imbalancePercentage {@code leader.imbalance.per.broker.percentage}: above it, an automatic preferred election
 *     moves leaders back
 * @param features what {@code /feature} holds under {@code inter.broker.protocol.version} where no feature is finalized
 * @param recoveryTimeoutMs {@code regent.leader.recovery.timeout.ms}: how long an election by the longest log waits for a replica
 */
public record ControllerSettings(
        boolean uncleanElection,
        int defaultPartitions,
        short defaultReplicationFactor,
        boolean topicDeletion,
        int imbalancePercentage,
        FinalizedFeatures features,
        long recoveryTimeoutMs) {

    /** Long enough for a broker to restart, and for the session of a Kafka broker to end before that. */
    public static final long DEFAULT_RECOVERY_TIMEOUT_MS = 30_000;

    /** Kafka's settings, and the default of Regent's own. */
    public ControllerSettings(
            boolean uncleanElection,
            int defaultPartitions,
            short defaultReplicationFactor,
            boolean topicDeletion,
            int imbalancePercentage,
            FinalizedFeatures features) {
        this(
                uncleanElection,
                defaultPartitions,
                defaultReplicationFactor,
                topicDeletion,
                imbalancePercentage,
                features,
                DEFAULT_RECOVERY_TIMEOUT_MS);
    }

    /** Kafka's own defaults. */
    public static final ControllerSettings DEFAULTS = new ControllerSettings(
            false, 1, (short) 1, true, 10, FinalizedFeatures.none(FinalizedFeatures.CURRENT_FORMAT, true));
}
