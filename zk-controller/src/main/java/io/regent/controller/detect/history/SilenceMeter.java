package io.regent.controller.detect.history;

import com.google.common.collect.EvictingQueue;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.regent.controller.port.PeerWatch;
import io.regent.controller.port.WitnessRing;
import io.regent.metadata.SilenceDay;
import io.regent.metadata.SilenceDay.Peer;
import io.regent.metadata.SilenceDay.Silence;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;

/**
 * Turns the failure detector's ticks into silences. It sees the very waits that the detector compares with its timeout,
 * so this node's own pauses and slow logins are left out in the same way. Thread-safe.
 */
public final class SilenceMeter {

    /**
     * A peer at one tick.
     *
     * @param responses how often it has responded under this broker epoch
     * @param waitedMs for how long a response has been missing
     */
    public record Sample(long epoch, long responses, long waitedMs) {}

    /**
     * What was measured since the last reading. The silences have no number of witnesses yet.
     *
     * @param nodes the peers that have a session, dead or alive
     * @param disturbed whether a failover may have begun
     */
    public record Reading(
            Map<Integer, Peer> peers,
            List<Silence> ended,
            List<Silence> lasting,
            Set<Integer> nodes,
            boolean disturbed) {}

    private final int nodeId;
    private final long restMs;
    private final Map<Integer, Peer> peers = new HashMap<>();
    private final Map<Integer, Silence> lasting = new HashMap<>();
    private final Queue<Silence> ended = EvictingQueue.create(10 * SilenceDay.MAX_SILENCES);
    private Map<Integer, Sample> last = Map.of();
    private Set<Integer> nodes = Set.of();
    private boolean disturbed;
    private boolean hasRing;

    public SilenceMeter(int nodeId, long restMs) {
        this.nodeId = nodeId;
        this.restMs = restMs;
    }

    /** The time from a response to the next heartbeat. */
    public long restMs() {
        return restMs;
    }

    /** Notes which peers have a session. */
    public synchronized void watching(Set<Integer> ids) {
        nodes = Set.copyOf(ids);
        disturbed = true;
    }

    public synchronized void setHasRing(boolean now) {
        hasRing = now;
    }

    public synchronized boolean hasRing() {
        return hasRing;
    }

    /** How many witnesses a peer has, if so many other nodes measure silences. */
    public synchronized int witnessesAmong(int others) {
        return hasRing ? Math.min(others, WitnessRing.ASSIGNED) : others;
    }

    /** Notes that a failover may begin. */
    public synchronized void disturb() {
        disturbed = true;
    }

    /**
     * @param elapsedMs the time since the last tick; 0 if this node was paused
     * @param samples all peers but those whose closed sockets prove their death
     */
    public synchronized void tick(long timeOfDayMs, long elapsedMs, Map<Integer, Sample> samples) {
        for (Silence silence : List.copyOf(lasting.values())) {
            Sample before = last.get(silence.peer());
            Sample now = samples.get(silence.peer());
            boolean isSame = now != null && now.epoch == before.epoch;
            if (!isSame || now.responses != before.responses) {
                lasting.remove(silence.peer());
                ended.add(new Silence(
                        silence.peer(), silence.startMs(), silence.lengthMs(), silence.reportedMs(), 0, isSame));
            }
        }
        last = samples;
        samples.forEach((id, sample) -> {
            // A peer that has never responded is still starting.
            if (sample.responses > 0) {
                peers.merge(id, new Peer(elapsedMs, sample.waitedMs), Peer::plus);
                if (sample.waitedMs >= SilenceDay.MIN_SILENCE_MS) {
                    prolong(id, sample.waitedMs, timeOfDayMs);
                }
            }
        });
    }

    private void prolong(int id, long waitedMs, long timeOfDayMs) {
        Silence known = lasting.getOrDefault(id, new Silence(id, timeOfDayMs - waitedMs, 0, 0, 0, false));
        long reportedMs = Math.max(known.reportedMs(), wouldReport(waitedMs) ? waitedMs : 0);
        lasting.put(id, new Silence(id, known.startMs(), Math.max(known.lengthMs(), waitedMs), reportedMs, 0, false));
    }

    /**
     * The waits for peers that vanished together differ by up to the time between heartbeats. In a ring, most of them
     * begin another round later.
     */
    private boolean wouldReport(long timeoutMs) {
        long missingMs = Math.max(1, timeoutMs - Math.max(restMs, timeoutMs / 4) - (hasRing ? restMs : 0));
        Set<Integer> missing = Set.copyOf(
                Maps.filterValues(last, peer -> peer.waitedMs >= missingMs).keySet());
        return PeerWatch.Silence.outnumbers(
                Sets.union(Set.of(nodeId), Sets.difference(last.keySet(), missing)), missing);
    }

    public synchronized Reading take() {
        Reading reading =
                new Reading(Map.copyOf(peers), List.copyOf(ended), List.copyOf(lasting.values()), nodes, disturbed);
        peers.clear();
        ended.clear();
        disturbed = false;
        return reading;
    }
}
