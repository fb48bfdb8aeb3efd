package io.regent.controller.sim;

import io.regent.controller.loop.port.PeerWatch;
import io.regent.controller.sim.runtime.SimProcess;
import io.regent.metadata.BrokerRegistration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The failure detector of one process. It calls the roll itself, and the simulation decides its other reports. */
public final class SimPeers implements PeerWatch {

    /** After this time without an answer to the roll call, the next heartbeat is sent. */
    private static final long REPEAT_MS = 500;

    private final SimWorld world;
    private final SimNode node;
    private final SimProcess process;
    private final Map<Integer, Long> watched = new TreeMap<>();

    /** For each node, the last answer that was reported. */
    private final Map<Integer, Answered> answers = new HashMap<>();

    /** For each node, when the latest heartbeat was sent whose answer has arrived. */
    private final Map<Integer, Long> aliveMs = new HashMap<>();

    private Consumer<Report> listener = sighting -> {};
    private long rollCall;

    SimPeers(SimWorld world, SimNode node) {
        this.world = world;
        this.node = node;
        this.process = node.process();
    }

    @Override
    public boolean reportsSilence() {
        return world.reportsSilence();
    }

    @Override
    public ConnectionState connectionState(int brokerId) {
        boolean isReached = world.network().reaches(node, brokerId)
                && (!reportsSilence() || world.nodes().get(brokerId).responds());
        return isReached ? ConnectionState.CONNECTED : ConnectionState.FAILED;
    }

    @Override
    public void start(Consumer<Report> newListener) {
        listener = newListener;
    }

    @Override
    public void watch(Collection<BrokerRegistration> peers) {
        Map<Integer, Long> before = Map.copyOf(watched);
        watched.clear();
        peers.forEach(peer -> watched.put(peer.id(), peer.epoch()));
        before.keySet().stream()
                .filter(id -> !watched.containsKey(id))
                .forEach(id -> world.suspicions().revoked(this, id));
        watched.forEach((id, epoch) -> {
            if (rollCall > 0 && !epoch.equals(before.get(id))) {
                call(new Answered(id, epoch, rollCall));
            }
        });
    }

    @Override
    public void callRoll(long number) {
        rollCall = number;
        watched.forEach((id, epoch) -> call(new Answered(id, epoch, number)));
    }

    /** Sends heartbeats until the answer arrives. That may be after a later roll call, or its sender's death. */
    private void call(Answered awaited) {
        int id = awaited.brokerId();
        boolean isCurrent = awaited.number() == rollCall && watchedEpoch(id).equals(Optional.of(awaited.brokerEpoch()));
        if (id == node.id() || !isCurrent || awaited.equals(answers.get(id))) {
            return;
        }
        long sentMs = world.clock().nowMs();
        world.network().heartbeat(node, id, () -> process.run(() -> answered(awaited, sentMs)));
        process.after(REPEAT_MS, () -> call(awaited));
    }

    private void answered(Answered answer, long sentMs) {
        aliveMs.merge(answer.brokerId(), sentMs, Math::max);
        if (!answer.equals(answers.put(answer.brokerId(), answer))) {
            report(answer);
        }
    }

    /** Whether the node is this one, or has answered a heartbeat that was sent at this time or later. */
    public boolean hasAnsweredSince(int nodeId, long sinceMs) {
        return nodeId == node.id() || aliveMs.getOrDefault(nodeId, Long.MIN_VALUE) >= sinceMs;
    }

    /** The broker epochs of the watched nodes, by id. */
    Map<Integer, Long> watched() {
        return watched;
    }

    /** The broker epoch of this node that is watched, if any. */
    Optional<Long> watchedEpoch(int nodeId) {
        return Optional.ofNullable(watched.get(nodeId));
    }

    void report(Report sighting) {
        listener.accept(sighting);
    }

    @Override
    public void close() {}
}
