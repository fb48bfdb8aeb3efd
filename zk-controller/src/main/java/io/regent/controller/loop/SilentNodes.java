package io.regent.controller.loop;

import io.regent.metadata.BrokerRegistration;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Decides together with the other nodes whether a silent node is dead. Used by the loop only.
 *
 * <p>Each node reports to ZooKeeper which nodes do not answer it. A node that is silent to most others is dead.
 */
final class SilentNodes {

    private final int nodeId;
    private final LoopPorts ports;
    private final Peers peers;
    private final DeathReports deaths;

    private Set<PeerWatch.Silent> silentToThis = Set.of();
    private Set<PeerWatch.Silent> reported = Set.of();
    private List<PeerWatch.Silent> dead = List.of();

    private boolean suspected;
    private Consumer<Boolean> onSuspected = now -> {};

    SilentNodes(int nodeId, LoopPorts ports, Peers peers, DeathReports deaths) {
        this.nodeId = nodeId;
        this.ports = ports;
        this.peers = peers;
        this.deaths = deaths;
    }

    void onSuspected(Consumer<Boolean> listener) {
        onSuspected = listener;
    }

    /** Makes this node a witness, if it can be one. */
    void start() {
        if (ports.peers().reportsSilence()) {
            ports.store().reportSilent(reported);
        }
    }

    /** These nodes do not answer this one. */
    void silent(PeerWatch.Silence silence) {
        silentToThis = silence.nodes();
        report();
    }

    /** The registrations of nodes have changed. */
    void registrationsChanged() {
        report();
    }

    private Set<PeerWatch.Silent> registered() {
        return peers.nodes().stream().map(SilentNodes::registration).collect(Collectors.toSet());
    }

    private static PeerWatch.Silent registration(BrokerRegistration node) {
        return new PeerWatch.Silent(node.id(), node.epoch());
    }

    private void report() {
        Set<PeerWatch.Silent> registered = registered();
        Set<PeerWatch.Silent> now =
                silentToThis.stream().filter(registered::contains).collect(Collectors.toSet());
        if (!now.equals(reported)) {
            reported = now;
            ports.store().reportSilent(now);
        }
    }

    /** What all nodes report. */
    void observed(SilenceReports reports) {
        boolean suspectedNow = reports.reporters().keySet().stream()
                .anyMatch(node -> node.brokerId() == nodeId && reports.isSilentToMost(node));
        if (suspectedNow != suspected) {
            suspected = suspectedNow;
            onSuspected.accept(suspectedNow);
        }
        Set<PeerWatch.Silent> registered = registered();
        List<PeerWatch.Silent> before = dead;
        dead = reports.reporters().keySet().stream()
                .filter(node -> node.brokerId() != nodeId && registered.contains(node) && reports.isSilentToMost(node))
                .sorted(Comparator.comparing(PeerWatch.Silent::brokerId))
                .toList();
        dead.stream()
                .filter(node -> !before.contains(node))
                .forEach(node -> deaths.died(new PeerWatch.Dead(
                        node.brokerId(),
                        node.brokerEpoch(),
                        PeerWatch.Sign.SILENCE,
                        "it answers none of the nodes " + reports.reportersOf(node))));
        before.stream()
                .filter(node -> !dead.contains(node) && registered.contains(node))
                .forEach(node -> deaths.revived(new PeerWatch.Revived(node.brokerId(), node.brokerEpoch())));
    }
}
