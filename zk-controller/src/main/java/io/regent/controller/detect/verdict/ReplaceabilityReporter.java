package io.regent.controller.detect.verdict;

import io.regent.controller.loop.port.Replaceability;
import io.regent.controller.loop.port.Replaceability.ControllerKind;
import io.regent.metadata.BrokerRegistration;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Derives this node's {@link Replaceability} from what the loop has read, and passes each change to a listener. Used by
 * the loop only, except for {@link #isControllerKafka}.
 */
public final class ReplaceabilityReporter {

    private final int nodeId;
    private final Peers peers;
    private final SilentNodes silentNodes;

    private Consumer<Replaceability> listener = replaceability -> {};
    private volatile Replaceability last = Replaceability.UNKNOWN;
    private int controllerId = Replaceability.NO_CONTROLLER;

    public ReplaceabilityReporter(int nodeId, Peers peers, SilentNodes silentNodes) {
        this.nodeId = nodeId;
        this.peers = peers;
        this.silentNodes = silentNodes;
    }

    public void setListener(Consumer<Replaceability> newListener) {
        listener = newListener;
    }

    /** @param owner the node that holds {@code /controller}, or {@link Replaceability#NO_CONTROLLER} */
    public void controllerObserved(int owner) {
        controllerId = owner;
        update();
    }

    /** Called after the registrations or the witnesses' reports have changed. */
    public void update() {
        Replaceability now =
                new Replaceability(silentNodes.isThisNodeSuspected(), controllerKind(), otherLiveBrokers());
        if (!now.equals(last)) {
            last = now;
            listener.accept(now);
        }
    }

    /** Whether a broker of Apache Kafka holds {@code /controller}. Any thread may call it. */
    public boolean isControllerKafka() {
        return last.controller() == ControllerKind.KAFKA;
    }

    private ControllerKind controllerKind() {
        if (controllerId == nodeId) {
            return ControllerKind.THIS_NODE;
        }
        if (peers.registered().stream()
                .anyMatch(broker -> broker.id() == controllerId && broker.tag().isEmpty())) {
            return ControllerKind.KAFKA;
        }
        return peers.isWatched(controllerId) ? ControllerKind.OTHER_REGENT_NODE : ControllerKind.UNKNOWN;
    }

    /**
     * Deaths that only this node has found do not count: behind a cut, it misses brokers that the controller can elect.
     */
    private Set<Integer> otherLiveBrokers() {
        return peers.registered().stream()
                .map(BrokerRegistration::id)
                .filter(id -> id != nodeId && !peers.isSuspectedForSilence(id) && !peers.isUnreachable(id))
                .collect(Collectors.toSet());
    }
}
