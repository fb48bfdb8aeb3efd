package io.regent.controller.sim;

import io.regent.controller.loop.PeerWatch;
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

    private PeerWatch.Silence reported = new PeerWatch.Silence(Set.of());
    private long lastMs;

    private record Answers(long brokerEpoch, long lastMs, boolean isSilent) {}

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
                Answers before = answers.getOrDefault(id, new Answers(epoch, nowMs, false));
                boolean isFirst = before.brokerEpoch() != epoch;
                answers.put(id, next(id, isFirst ? new Answers(epoch, nowMs, false) : before, nowMs, wasPaused));
            }
        });
        report(nowMs);
        process.after(INTERVAL_MS, this::start);
    }

    private void report(long nowMs) {
        Set<PeerWatch.Silent> silent = new HashSet<>();
        answers.forEach((id, last) -> {
            if (last.isSilent()) {
                silent.add(new PeerWatch.Silent(id, last.brokerEpoch()));
            }
        });
        long missing = answers.values().stream()
                .filter(last -> nowMs - last.lastMs() >= world.silenceTimeoutMs() - INTERVAL_MS)
                .count();
        // Repeats the rule of Silence.of, so that a fault there fails the check.
        if (2 * missing <= answers.size()) {
            silent.forEach(other -> world.brokerSafetyChecks().silent(node.id(), other.brokerEpoch()));
        }
        PeerWatch.Silence now = PeerWatch.Silence.of(silent, missing, answers.size());
        if (!now.equals(reported)) {
            reported = now;
            peers.report(now);
        }
    }

    private Answers next(int id, Answers before, long nowMs, boolean wasPaused) {
        SimNode other = world.nodes().get(id);
        boolean isAnswering = other.isRunning() && !world.network().isCut(node, other);
        if (isAnswering || wasPaused) {
            return new Answers(before.brokerEpoch(), nowMs, before.isSilent() && !isAnswering);
        }
        return new Answers(before.brokerEpoch(), before.lastMs(), nowMs - before.lastMs() >= world.silenceTimeoutMs());
    }
}
