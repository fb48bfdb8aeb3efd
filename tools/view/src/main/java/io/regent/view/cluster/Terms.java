package io.regent.view.cluster;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.regent.broker.cluster.insight.BrokerInsight.ControllerInsight;
import io.regent.controller.status.PastTerm;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Which node was the controller when, as this node learned it. {@link #refresh} is cheap and may be called often, by
 * any thread.
 *
 * <p>Its own terms come with their stages. Of others it knows what {@code /controller} said.
 */
final class Terms {
    /** How many terms are kept for display. */
    private static final int KEPT = 20;

    /**
     * One term.
     *
     * @param sinceMs when the node was elected, in milliseconds since 1970
     * @param stagesMs empty unless it is a term of this node
     */
    record Term(int controller, int epoch, long sinceMs, Map<String, Long> stagesMs) {}

    private final int nodeId;
    private final ControllerInsight controller;
    private final AtomicBoolean reading = new AtomicBoolean();

    @GuardedBy("this")
    private final TreeMap<Integer, Term> others = new TreeMap<>();

    Terms(int nodeId, ControllerInsight controller) {
        this.nodeId = nodeId;
        this.controller = controller;
    }

    /** Reads {@code /controller} if there is a term that is not known yet. */
    void refresh() {
        int epoch = controller.epoch();
        if (isKnown(epoch) || !reading.compareAndSet(false, true)) {
            return;
        }
        var _ = controller.active().whenComplete((found, failure) -> {
            // The epoch may have risen meanwhile. Then the znode may be of either term, and the next refresh reads it
            // again.
            if (failure == null && found.isPresent() && controller.epoch() == epoch) {
                add(new Term(found.get().brokerId(), epoch, found.get().timestampMs(), Map.of()));
            }
            reading.set(false);
        });
    }

    private synchronized boolean isKnown(int epoch) {
        return others.containsKey(epoch);
    }

    private synchronized void add(Term term) {
        others.put(term.epoch(), term);
        if (others.size() > KEPT) {
            others.pollFirstEntry();
        }
    }

    /** The newest first. */
    synchronized List<Term> all() {
        TreeMap<Integer, Term> all = new TreeMap<>(others);
        for (PastTerm own : controller.terms()) {
            all.put(own.epoch(), new Term(nodeId, own.epoch(), own.electedMs(), own.stagesMs()));
        }
        return new ArrayList<>(all.descendingMap().values())
                .stream().limit(KEPT).toList();
    }
}
