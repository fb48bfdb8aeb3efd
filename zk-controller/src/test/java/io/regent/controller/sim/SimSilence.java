package io.regent.controller.sim;

import io.regent.controller.loop.port.PeerWatch;
import io.regent.controller.sim.runtime.SimProcess;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeMap;

/** Simulated heartbeats of one node, which reports the nodes that do not answer it. */
final class SimSilence {

    private static final long INTERVAL_MS = 250;

    private final SimWorld world;
    private final SimNode node;
    private final SimProcess process;
    private final SimPeers peers;
    /** When each watched node answered last; by its id. */
    private final TreeMap<Integer, Answers> answers = new TreeMap<>();

    private PeerWatch.Silence reported = PeerWatch.Silence.NONE;
    private long lastMs;

    private record Answers(long lastMs, boolean isSilent, boolean hangs) {}

    SimSilence(SimWorld world, SimNode node, SimPeers peers) {
        this.world = world;
        this.node = node;
        this.process = node.process();
        this.peers = peers;
        this.lastMs = world.clock().nowMs();
    }

    /** Sends heartbeats until the process ends. */
    void start() {
        long nowMs = world.clock().nowMs();
        boolean wasPaused = nowMs - lastMs > 2 * INTERVAL_MS;
        lastMs = nowMs;
        answers.keySet().retainAll(peers.watched().keySet());
        peers.watched().forEach((id, epoch) -> {
            if (id != node.id()) {
                answers.put(id, next(id, answers.getOrDefault(id, new Answers(nowMs, false, false)), nowMs, wasPaused));
            }
        });
        report(nowMs);
        process.after(INTERVAL_MS, this::start);
    }

    private void report(long nowMs) {
        Set<PeerWatch.Silent> silent = new HashSet<>();
        Set<Integer> missing = new HashSet<>();
        Set<Integer> responding = new HashSet<>(Set.of(node.id()));
        answers.forEach((id, last) -> {
            if (last.isSilent()) {
                silent.add(new PeerWatch.Silent(id, last.hangs()));
            }
            boolean isMissing = last.isSilent() || nowMs - last.lastMs() >= world.silenceTimeoutMs() - INTERVAL_MS;
            (isMissing ? missing : responding).add(id);
        });
        PeerWatch.Silence now = reported.next(silent, missing, responding);
        boolean addsReport =
                now.nodes().stream().anyMatch(other -> !reported.nodes().contains(other));
        if (addsReport && missing.size() > responding.size()) {
            world.violate("node " + node.id() + " reports " + now.nodes() + " although it misses most nodes");
        }
        if (!now.equals(reported)) {
            reported = now;
            peers.report(now);
        }
    }

    private Answers next(int id, Answers before, long nowMs, boolean wasPaused) {
        SimNode other = world.nodes().get(id);
        boolean isCut = world.network().isCut(node, other);
        if (other.responds() && !isCut) {
            return new Answers(nowMs, false, false);
        }
        if (wasPaused) {
            return new Answers(nowMs, before.isSilent(), before.hangs());
        }
        boolean isSilent = before.isSilent() || nowMs - before.lastMs() >= world.silenceTimeoutMs();
        return new Answers(
                before.lastMs(), isSilent, before.hangs() || (isSilent && other.acceptsConnections() && !isCut));
    }
}
