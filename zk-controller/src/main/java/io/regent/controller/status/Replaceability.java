package io.regent.controller.status;

import java.util.Set;

/**
 * What a node reads in ZooKeeper about whether other brokers can lead in its place. Immutable.
 *
 * @param reported whether the witnesses' reports against this node have reached a verdict
 * @param controller what kind of node holds {@code /controller}
 * @param otherLiveBrokers the other brokers that are registered, and are not suspected for their silence
 */
public record Replaceability(boolean reported, ControllerKind controller, Set<Integer> otherLiveBrokers) {

    public static final int NO_CONTROLLER = -1;

    /** The value for a node that has read nothing yet. */
    public static final Replaceability UNKNOWN = new Replaceability(false, ControllerKind.UNKNOWN, Set.of());

    /** The kinds of nodes that can hold {@code /controller}. */
    public enum ControllerKind {
        /** There is no controller, or its registration has not been read yet. */
        UNKNOWN,
        THIS_NODE,
        OTHER_REGENT_NODE,
        KAFKA
    }

    public Replaceability {
        otherLiveBrokers = Set.copyOf(otherLiveBrokers);
    }
}
