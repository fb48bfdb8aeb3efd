package io.regent.controller.membership;

import io.regent.controller.port.Connections;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** One call of {@link Membership#step}: what holds during it, and the state and the effects that it has made so far. */
final class MembershipStep {
    private final long nowMs;
    private final Connections connections;
    private final List<MembershipEffect> effects = new ArrayList<>();
    private Peers peers;

    MembershipStep(Peers peers, long nowMs, Connections connections) {
        this.peers = peers;
        this.nowMs = nowMs;
        this.connections = connections;
    }

    long nowMs() {
        return nowMs;
    }

    Connections connections() {
        return connections;
    }

    Peers peers() {
        return peers;
    }

    List<MembershipEffect> effects() {
        return List.copyOf(effects);
    }

    void update(Peers next) {
        peers = next;
    }

    /** Changes the state of a node, unless it is gone. */
    void update(int nodeId, UnaryOperator<Peer> change) {
        peers = peers.peer(nodeId).map(change).map(peers::withPeer).orElse(peers);
    }

    void add(MembershipEffect effect) {
        effects.add(effect);
    }

    void after(long delayMs, MembershipEvent event) {
        add(new MembershipEffect.SetTimer(delayMs, event));
    }
}
