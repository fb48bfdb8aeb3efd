package io.regent.metadata;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * How long one node has waited for responses to its heartbeats on one day. Immutable.
 *
 * @param truncated whether silences were dropped, because there were more than {@link #MAX_SILENCES}
 */
public record SilenceDay(Map<Integer, Peer> peers, List<Silence> silences, boolean truncated) {
    public static final SilenceDay EMPTY = new SilenceDay(Map.of(), List.of(), false);

    /** A shorter wait only counts for {@link Peer#longestMs}. */
    public static final long MIN_SILENCE_MS = 1_000;

    /** With 100 peers, this keeps a day's znode below 20 KB. */
    public static final int MAX_SILENCES = 100;

    public record Peer(long watchedMs, long longestMs) {
        public Peer plus(Peer other) {
            return new Peer(watchedMs + other.watchedMs, Math.max(longestMs, other.longestMs));
        }
    }

    /**
     * @param startMs the wall-clock time of the first heartbeat without a response
     * @param reportedMs the longest timeout with which the node would have reported the peer; 0 if there is none
     * @param witnesses how many nodes could vote on the peer
     * @param returned whether the peer has responded again under the same registration
     */
    public record Silence(int peer, long startMs, long lengthMs, long reportedMs, int witnesses, boolean returned) {
        public long endMs() {
            return startMs + lengthMs;
        }

        public Silence withWitnesses(int count) {
            return new Silence(peer, startMs, lengthMs, reportedMs, count, returned);
        }
    }

    public SilenceDay {
        peers = Map.copyOf(peers);
        silences = List.copyOf(silences);
    }

    /** Adds later measurements. A silence that both have is replaced. */
    public SilenceDay plus(SilenceDay later) {
        Map<Integer, Peer> sum = new HashMap<>(peers);
        later.peers.forEach((id, peer) -> sum.merge(id, peer, Peer::plus));
        List<Silence> kept = new ArrayList<>(silences);
        boolean dropped = truncated || later.truncated;
        for (Silence added : later.silences) {
            kept.removeIf(known -> known.peer == added.peer && known.startMs == added.startMs);
            kept.add(added);
            if (kept.size() > MAX_SILENCES) {
                kept.remove(leastImportant(kept));
                dropped = true;
            }
        }
        return new SilenceDay(sum, kept, dropped);
    }

    /** Neither a fault of this node's own network nor a peer that hangs repeatedly may push out the other silences. */
    private static Silence leastImportant(List<Silence> all) {
        Map<Integer, Long> counts = all.stream().collect(Collectors.groupingBy(Silence::peer, Collectors.counting()));
        return Collections.min(
                all,
                Comparator.comparing((Silence each) -> each.reportedMs > 0)
                        .thenComparingLong(each -> -counts.get(each.peer))
                        .thenComparingLong(Silence::lengthMs));
    }
}
