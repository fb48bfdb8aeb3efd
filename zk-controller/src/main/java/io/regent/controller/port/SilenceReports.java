package io.regent.controller.port;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * What all nodes report about nodes that are silent to them. Immutable and pure.
 *
 * <p>A report is about a node, whatever its broker epoch, so a new registration does not end it.
 *
 * @param byWitness for each node that reports silence, the nodes that are silent to it
 */
public record SilenceReports(Map<Integer, Set<PeerWatch.Silent>> byWitness) {

    /** Nobody reports anything. */
    public static final SilenceReports NONE = new SilenceReports(Map.of());

    /** One witness alone may have lost its own connection. */
    public static final int MIN_REPORTERS = 2;

    public SilenceReports {
        byWitness = Map.copyOf(byWitness);
    }

    /** Whether most witnesses report the node, and also find that its host accepts connections. */
    public boolean hangsForMost(int nodeId) {
        PeerWatch.Silent hanging = new PeerWatch.Silent(nodeId, true);
        return areMost(witnesses(nodeId, silent -> silent.contains(hanging)), nodeId);
    }

    /** The witnesses that report this node, in order. */
    private Set<Integer> reportersOf(int nodeId) {
        PeerWatch.Silent hanging = new PeerWatch.Silent(nodeId, true);
        PeerWatch.Silent unreachable = new PeerWatch.Silent(nodeId, false);
        return witnesses(nodeId, silent -> silent.contains(hanging) || silent.contains(unreachable));
    }

    /**
     * The witnesses on which a verdict against the node rests; empty if there is none. A verdict begins with a majority. It outlasts
     * that majority as long as none of its witnesses withdraws the report: a change of witnesses does not show that the node responds.
     *
     * @param before the result for the previous reports
     */
    public Set<Integer> verdict(int nodeId, Set<Integer> before) {
        Set<Integer> reporters = reportersOf(nodeId);
        if (areMost(reporters, nodeId)) {
            return reporters;
        }
        Set<Integer> remaining = new HashSet<>(before);
        remaining.retainAll(byWitness.keySet());
        return reporters.containsAll(remaining) ? remaining : Set.of();
    }

    private Set<Integer> witnesses(int nodeId, Predicate<Set<PeerWatch.Silent>> reports) {
        Set<Integer> found = new TreeSet<>();
        byWitness.forEach((witness, silent) -> {
            if (witness != nodeId && reports.test(silent)) {
                found.add(witness);
            }
        });
        return found;
    }

    /** More than half of the other witnesses, and at least two. */
    private boolean areMost(Set<Integer> reporters, int nodeId) {
        int others = byWitness.size() - (byWitness.containsKey(nodeId) ? 1 : 0);
        return reporters.size() >= MIN_REPORTERS && 2 * reporters.size() > others;
    }
}
