package io.regent.controller.detect.verdict;

import io.regent.controller.loop.port.Standing;
import io.regent.controller.loop.port.Standing.ControllerKind;
import io.regent.metadata.BrokerRegistration;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Derives this node's {@link Standing} from what the loop has read, and passes each change to a listener. Used by the
 * loop only.
 */
public final class StandingReporter {

    private final int nodeId;
    private final Peers peers;
    private final SilentNodes silentNodes;

    private Consumer<Standing> listener = standing -> {};
    private Standing last = Standing.UNKNOWN;
    private int controllerId = Standing.NO_CONTROLLER;

    public StandingReporter(int nodeId, Peers peers, SilentNodes silentNodes) {
        this.nodeId = nodeId;
        this.peers = peers;
        this.silentNodes = silentNodes;
    }

    public void setListener(Consumer<Standing> newListener) {
        listener = newListener;
    }

    /** @param owner the node that holds {@code /controller}, or {@link Standing#NO_CONTROLLER} */
    public void controllerObserved(int owner) {
        controllerId = owner;
        update();
    }

    /** Called after the registrations or the witnesses' reports have changed. */
    public void update() {
        Standing now = new Standing(silentNodes.isThisNodeSuspected(), controllerKind(), otherLiveBrokers());
        if (!now.equals(last)) {
            last = now;
            listener.accept(now);
        }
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
