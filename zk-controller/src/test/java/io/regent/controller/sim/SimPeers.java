package io.regent.controller.sim;

import com.google.common.collect.Sets;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.EventLoop;
import io.regent.common.net.HostResolver;
import io.regent.common.net.Route;
import io.regent.controller.detect.SocketPeerWatch;
import io.regent.controller.link.transport.Connector;
import io.regent.controller.port.PeerWatch;
import io.regent.controller.sim.runtime.SimEventLoop;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.Endpoint;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The real failure detector of one process, over simulated sockets. The checks learn here what it hears and reports.
 */
public final class SimPeers implements PeerWatch {
    private final SimWorld world;
    private final SimNode node;
    private final SocketPeerWatch detector;
    private Set<Integer> watched = Set.of();

    /** For each other node, when the latest heartbeat was sent whose response has arrived. */
    private final Map<Integer, Long> aliveMs = new HashMap<>();

    private Set<Integer> silent = Set.of();
    private long responses;
    private long addedSilentMs = Long.MIN_VALUE;

    /** When this node last had at most one peer. */
    private long pairedUntilMs = Long.MAX_VALUE;

    SimPeers(SimWorld world, SimNode node) {
        this.world = world;
        this.node = node;
        this.detector = new SocketPeerWatch(
                node.id(), new SimConnector(), world.timeouts(), new SimEventLoop(node.process(), world::failed));
    }

    private final class SimConnector extends Connector {
        SimConnector() {
            super("PLAINTEXT", HostResolver.SYSTEM);
        }

        @Override
        public ChannelFuture reconnect(
                EventLoop loop,
                int brokerId,
                Endpoint endpoint,
                Optional<Route> earlier,
                long timeoutMs,
                ChannelHandler handler,
                Option<?>... options) {
            SimNode to = world.network().at(endpoint.port());
            return new SimSocket(world.network(), node, to, sentMs -> responded(brokerId, sentMs))
                    .connect(timeoutMs, handler);
        }
    }

    @Override
    public void start(Consumer<Report> listener) {
        detector.start(report -> {
            note(report);
            listener.accept(report);
        });
    }

    private void responded(int brokerId, long sentMs) {
        responses++;
        aliveMs.merge(brokerId, sentMs, Math::max);
    }

    /** How many heartbeats of this process have got a response. */
    long responses() {
        return responses;
    }

    private void note(Report report) {
        if (report instanceof Dead dead) {
            world.trace().add("node " + node.id() + " finds node " + dead.brokerId() + " dead");
            world.brokerSafetyChecks().reportedDead(dead.brokerEpoch());
            world.suspicions().reported(this, dead);
            if (dead.sign() == Sign.MISSED_HEARTBEATS) {
                world.counters().hungWasFound();
            }
        } else if (report instanceof Silence silence) {
            Set<Integer> before = silent;
            silent = silence.nodes().stream().map(Silent::brokerId).collect(Collectors.toSet());
            addedSilentMs =
                    before.containsAll(silent) ? addedSilentMs : world.clock().nowMs();
        } else if (report instanceof Revived revived) {
            world.suspicions().revoked(this, revived.brokerId());
        }
    }

    @Override
    public void watch(Collection<BrokerRegistration> peers) {
        Set<Integer> before = watched;
        watched = peers.stream()
                .map(BrokerRegistration::id)
                .filter(id -> id != node.id())
                .collect(Collectors.toSet());
        Sets.difference(before, watched).forEach(id -> world.suspicions().revoked(this, id));
        pairedUntilMs = watched.size() <= 1
                ? Long.MAX_VALUE
                : Math.min(pairedUntilMs, world.clock().nowMs());
        detector.watch(peers);
    }

    /** When the detector last added a node to its report of silence. */
    long addedSilentMs() {
        return addedSilentMs;
    }

    /** Whether the node is this one, or has answered a heartbeat that was sent at this time or later. */
    public boolean hasAnsweredSince(int nodeId, long sinceMs) {
        return nodeId == node.id() || aliveMs.getOrDefault(nodeId, Long.MIN_VALUE) >= sinceMs;
    }

    /** Whether another node has answered since then, or this node has found that its only peer hangs. */
    boolean isConfirmedSince(long sinceMs, boolean isHang) {
        return aliveMs.values().stream().anyMatch(sentMs -> sentMs >= sinceMs) || (isHang && pairedUntilMs >= sinceMs);
    }

    @Override
    public void callRoll(long number) {
        detector.callRoll(number);
    }

    @Override
    public void leaveToOthers(Set<Integer> nodeIds) {
        detector.leaveToOthers(nodeIds);
    }

    @Override
    public boolean reportsSilence() {
        return detector.reportsSilence();
    }

    @Override
    public ConnectionState connectionState(int brokerId) {
        return detector.connectionState(brokerId);
    }

    @Override
    public boolean mayHaveJustDied(int brokerId) {
        return detector.mayHaveJustDied(brokerId);
    }

    @Override
    public boolean hasRecentDisconnects() {
        return detector.hasRecentDisconnects();
    }

    @Override
    public long missingMs(long brokerEpoch) {
        return detector.missingMs(brokerEpoch);
    }

    @Override
    public long unseenSilenceMs() {
        return detector.unseenSilenceMs();
    }

    @Override
    public void close() {
        detector.close();
    }
}
