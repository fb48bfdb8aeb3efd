package io.regent.controller.detect.verdict;

import io.regent.controller.loop.port.LoopPorts;
import io.regent.controller.loop.port.PeerWatch;
import io.regent.controller.loop.port.StoreEvent;
import io.regent.controller.loop.state.CurrentPhase;
import io.regent.controller.loop.state.NodeSettings;
import io.regent.metadata.Incident.Stage;

/**
 * Reaches the verdicts of a node with {@code regent.failure.detection=observe}, and only reports them. Used by the loop
 * only.
 *
 * <p>It applies the usual rules to a {@link Peers} of its own. The rest of the loop has no detector, as with
 * {@code session}, so nothing there can act on these verdicts. The node's reports of silence are marked as an
 * observer's, and count only for other observers.
 */
public final class ObservedVerdicts implements DeathReports.Listener, SilentNodes.Listener {
    public interface Listener {
        void verdict(Stage stage, PeerWatch.Dead dead);

        void verdictEnded(int nodeId);
    }

    private final Peers peers;
    private final DeathReports deaths;
    private final SilentNodes silentNodes;
    private final Listener listener;

    public ObservedVerdicts(NodeSettings settings, LoopPorts ports, CurrentPhase phase, Listener listener) {
        RollCalls rollCalls = new RollCalls(settings.nodeId(), ports.peers(), phase::afterInAnyPhase);
        this.peers = new Peers(ports.peers(), rollCalls, nodes -> {});
        this.deaths = new DeathReports(ports, phase, peers, rollCalls, this);
        this.silentNodes = new SilentNodes(settings, ports, peers, this);
        this.listener = listener;
    }

    public void start() {
        silentNodes.start();
    }

    public void reported(PeerWatch.Report report) {
        switch (report) {
            case PeerWatch.Dead dead -> deaths.died(dead);
            case PeerWatch.Revived revived -> deaths.revived(revived);
            case PeerWatch.Silence silence -> silentNodes.silent(silence);
            case PeerWatch.Answered answer -> deaths.answered(answer);
        }
    }

    public void observed(StoreEvent event) {
        if (event instanceof StoreEvent.BrokersObserved brokers) {
            peers.brokersObserved(brokers);
            silentNodes.registrationsChanged();
        } else if (event instanceof StoreEvent.ControllerOnlyNodesObserved nodes) {
            peers.controllerOnlyNodesObserved(nodes.controllers());
            silentNodes.registrationsChanged();
        } else if (event instanceof StoreEvent.SilenceObserved silence) {
            silentNodes.observed(silence.withObservers());
        }
    }

    public boolean hasVerdict(int nodeId) {
        return peers.hasVerdict(nodeId);
    }

    @Override
    public void died(PeerWatch.Dead dead) {
        listener.verdict(Stage.WOULD_ACT, dead);
    }

    @Override
    public void unreachable(PeerWatch.Dead dead) {
        listener.verdict(Stage.UNREACHABLE, dead);
    }

    @Override
    public void reachable(int nodeId) {
        listener.verdictEnded(nodeId);
    }

    @Override
    public void revived(int brokerId, String reason) {
        listener.verdictEnded(brokerId);
    }

    /** The other nodes record a verdict against this one. */
    @Override
    public void ownVerdictChanged(boolean suspected) {}
}
