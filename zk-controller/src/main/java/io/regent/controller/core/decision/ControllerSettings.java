package io.regent.controller.core.decision;

import io.regent.metadata.ProtocolLevel;

/**
 * The controller's settings in a node's own configuration. Immutable.
 *
 * @param uncleanElection {@code unclean.leader.election.enable}: the default of topics without an override
 * @param defaultPartitions {@code num.partitions}: for a new topic without a number of its own
 * @param defaultReplicationFactor {@code default.replication.factor}: for a new topic without a number of its own
 * @param topicDeletion {@code delete.topic.enable}
 * @param imbalancePercentage {@code leader.imbalance.per.broker.percentage}: above it, an automatic preferred election
 *     moves leaders back
 * @param protocol that of {@code inter.broker.protocol.version}: the highest that the controller uses, whatever the
 *     brokers have
 * @param recoveryTimeoutMs {@code regent.leader.recovery.timeout.ms}: how long a comparison of logs waits for a replica
 * @param handoverStep how many partitions change their roles in one step of a planned move
 */
public record ControllerSettings(
        boolean uncleanElection,
        int defaultPartitions,
        short defaultReplicationFactor,
        boolean topicDeletion,
        int imbalancePercentage,
        ProtocolLevel protocol,
        long recoveryTimeoutMs,
        int handoverStep) {
    /** Smaller steps spend their time on round trips. Larger ones outlast the back-off of a refused client. */
    public static final int DEFAULT_HANDOVER_STEP = 128;

    /** Long enough for a broker to restart, and for the session of a Kafka broker to end before that. */
    public static final long DEFAULT_RECOVERY_TIMEOUT_MS = 30_000;
}
