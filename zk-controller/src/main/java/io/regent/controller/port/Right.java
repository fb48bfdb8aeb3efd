package io.regent.controller.port;

import java.util.Optional;

/** A right that the controller needs for a query to the brokers, and what follows if a broker denies it. */
public enum Right {
    DESCRIBE_CONFIGS(
            "DESCRIBE_CONFIGS on the cluster",
            "Where ZooKeeper holds no min.insync.replicas, the controller does not know it: a dead follower stays in the"
                    + " ISR until its session ends, as in Kafka, and moves of replicas are not checked against it."),
    DESCRIBE_TOPICS(
            "DESCRIBE on topics",
            "The controller cannot read where their logs end: after crashes it compares no logs, and elects as Kafka"
                    + " does, even a replica that has lost records."),
    READ_TOPICS(
            "READ on topics",
            "The controller cannot read the leader epochs of their logs: after crashes it cannot tell whether one log"
                    + " contains another, and may elect a replica that has lost records, as Kafka does."),
    DESCRIBE_CLUSTER(
            "DESCRIBE on the cluster",
            "The controller cannot read sizes and free space: plans and healing may fill a disk.");

    private final String description;
    private final String consequence;

    Right(String description, String consequence) {
        this.description = description;
        this.consequence = consequence;
    }

    /** The operation and the resource, in the words of an ACL. */
    public String description() {
        return description;
    }

    /** One sentence. */
    public String consequence() {
        return consequence;
    }

    /** One sentence. */
    public String remedy(Optional<String> principal) {
        return remedy(description, principal);
    }

    public static String remedy(String right, Optional<String> principal) {
        return "Allow this node's principal"
                + principal.map(name -> " (" + name + ")").orElse("") + " " + right
                + ", or add it to the brokers' super.users.";
    }
}
