package io.regent.controller.sim;

import io.regent.controller.port.PeerWatch;
import io.regent.metadata.BrokerRegistration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/** A failure detector whose reports the simulation decides. */
final class SimPeers implements PeerWatch {

    private final Map<Integer, Long> watched = new TreeMap<>();
    private final IntPredicate reached;
    private Consumer<Report> listener = sighting -> {};

    private final boolean reportsSilence;

    /**
     * @param reached whether a node can be reached
     * @param reportsSilence whether {@link SimSilence} reports silent nodes
     */
    SimPeers(IntPredicate reached, boolean reportsSilence) {
        this.reached = reached;
        this.reportsSilence = reportsSilence;
    }

    @Override
    public boolean reportsSilence() {
        return reportsSilence;
    }

    @Override
    public ConnectionState connectionState(int brokerId) {
        return reached.test(brokerId) ? ConnectionState.CONNECTED : ConnectionState.FAILED;
    }

    @Override
    public void start(Consumer<Report> newListener) {
        listener = newListener;
    }

    @Override
    public void watch(Collection<BrokerRegistration> peers) {
        watched.clear();
        peers.forEach(peer -> watched.put(peer.id(), peer.epoch()));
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
