package io.regent.controller.search;

import io.regent.metadata.Replicas;
import java.util.List;

/**
 * The cluster that a search begins with. Its nodes have the ids from 1 on. The first of them hold the replicas of the
 * one partition, which node 1 leads, and the last node is the controller.
 *
 * @param replicaCount 2 or 3
 * @param minIsr the first value of {@code min.insync.replicas}
 * @param unclean whether unclean elections are allowed
 */
record Setup(List<BrokerRules> nodes, int replicaCount, int minIsr, boolean unclean, Variant variant) {

    private static final Replicas TWO_REPLICAS = Replicas.of(1, 2);
    private static final Replicas THREE_REPLICAS = Replicas.of(1, 2, 3);

    /** What is unusual about the cluster. */
    enum Variant {
        USUAL(""),
        NO_WITNESSES(", too few witnesses for a verdict of silence"),
        LATE_OBJECTIONS(", a node behind a cut is accused and objects too late"),
        BROKER_ROLE_ONLY(", node 1 cannot be the controller"),
        NO_RIGHTS(", the controller may not describe topics or settings");

        private final String text;

        Variant(String text) {
            this.text = text;
        }
    }

    Replicas replicas() {
        return replicaCount == 2 ? TWO_REPLICAS : THREE_REPLICAS;
    }

    /** The replicas as bits by id. */
    int replicaBits() {
        return ((1 << replicaCount) - 1) << 1;
    }

    BrokerRules rulesOf(int id) {
        return nodes.get(id - 1);
    }

    boolean hasWitnesses() {
        return variant != Variant.NO_WITNESSES && variant != Variant.LATE_OBJECTIONS;
    }

    boolean hasRights() {
        return variant != Variant.NO_RIGHTS;
    }

    boolean mayBeController(int id) {
        return variant != Variant.BROKER_ROLE_ONLY || id != 1;
    }

    /** A Regent node without a replica beside Kafka's brokers has only the role of a controller. */
    boolean isControllerOnly(int id) {
        return id > replicaCount && !rulesOf(id).isKafka() && rulesOf(1).isKafka();
    }

    @Override
    public String toString() {
        return "nodes " + nodes + ", replicas " + replicas() + ", min.insync.replicas=" + minIsr
                + (unclean ? ", unclean elections" : "") + variant.text;
    }
}
