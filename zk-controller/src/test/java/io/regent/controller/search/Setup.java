package io.regent.controller.search;

import io.regent.metadata.Replicas;
import java.util.ArrayList;
import java.util.List;

/**
 * The cluster that a search begins with. Its nodes have the ids from 1 on. The first of them hold the replicas of the one partition,
 * which node 1 leads, and the last node is the controller.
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
        BROKER_ROLE_ONLY(", node 1 cannot be the controller"),
        /**
         * When both brokers fail, Kafka has no controller that could shrink the ISR, which saves records. It also lets either broker lead
         * alone afterwards, unlike any controller that has lived, so service and unclean elections are compared in {@link #USUAL} only.
         */
        KAFKA_PAIR(", node 3 is no broker when Kafka runs alone"),
        NO_RIGHTS(", the controller may not describe topics or settings");

        private final String text;

        Variant(String text) {
            this.text = text;
        }
    }

    Replicas replicas() {
        return replicaCount == 2 ? TWO_REPLICAS : THREE_REPLICAS;
    }

    BrokerRules rulesOf(int id) {
        return nodes.get(id - 1);
    }

    boolean hasRegent() {
        return nodes.contains(BrokerRules.REGENT);
    }

    boolean mayBeController(int id) {
        return switch (variant) {
            case BROKER_ROLE_ONLY -> id != 1;
            case KAFKA_PAIR -> id <= replicaCount || hasRegent();
            default -> true;
        };
    }

    /** A Regent node without a replica beside Kafka's brokers has only the role of a controller. */
    boolean isControllerOnly(int id) {
        return id > replicaCount && !rulesOf(id).isKafka() && rulesOf(1).isKafka();
    }

    /** The yardstick: the same cluster with Kafka 3.9 in the place of each Regent node. */
    Setup withoutRegent() {
        List<BrokerRules> kafka = new ArrayList<>(nodes);
        kafka.replaceAll(rules -> rules.isKafka() ? rules : BrokerRules.KAFKA_3_9);
        return new Setup(kafka, replicaCount, minIsr, unclean, variant);
    }

    @Override
    public String toString() {
        return "nodes " + nodes + ", replicas " + replicas() + ", min.insync.replicas=" + minIsr
                + (unclean ? ", unclean elections" : "") + variant.text;
    }
}
