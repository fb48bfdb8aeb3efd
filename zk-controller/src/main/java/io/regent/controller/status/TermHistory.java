package io.regent.controller.status;

import io.regent.controller.port.PeerWatch;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The last terms of this node and the last deaths that it noticed, for the admin endpoint. Written by the loop; any
 * thread may read it, and gets times in milliseconds since 1970.
 */
public final class TermHistory {

    /** The most entries of each kind. */
    public static final int KEPT = 50;

    private final long wallClockOffsetMs;
    private final Sightings sightings = new Sightings();
    private volatile List<PastTerm> terms = List.of();
    private volatile List<NoticedDeath> deaths = List.of();

    /** @param wallClockOffsetMs the wall-clock time minus the time of the loop's timers */
    public TermHistory(long wallClockOffsetMs) {
        this.wallClockOffsetMs = wallClockOffsetMs;
    }

    /** What is still to be added to the lasting record of incidents. */
    public Sightings sightings() {
        return sightings;
    }

    /** The terms of this node, oldest first. */
    public List<PastTerm> terms() {
        return terms;
    }

    /** Oldest first. */
    public List<NoticedDeath> deaths() {
        return deaths;
    }

    public void elected(int epoch, long nowMs, long tookMs) {
        sightings.elected(epoch, nowMs);
        terms = with(terms, new PastTerm(epoch, wallClockOffsetMs + nowMs, Map.of("elected", tookMs)));
    }

    /** The newest term has completed a stage. Only the first time counts. */
    public void reached(String stage, long tookMs) {
        if (terms.isEmpty() || terms.getLast().stagesMs().containsKey(stage)) {
            return;
        }
        PastTerm newest = terms.getLast();
        Map<String, Long> stages = new LinkedHashMap<>(newest.stagesMs());
        stages.put(stage, tookMs);
        List<PastTerm> changed = new ArrayList<>(terms);
        changed.set(changed.size() - 1, new PastTerm(newest.epoch(), newest.electedMs(), stages));
        terms = List.copyOf(changed);
    }

    public void died(PeerWatch.Dead dead, long nowMs) {
        deaths = with(deaths, new NoticedDeath(dead.brokerId(), wallClockOffsetMs + nowMs, dead.evidence()));
    }

    private static <T> List<T> with(List<T> list, T newest) {
        List<T> longer = new ArrayList<>(list.subList(Math.max(0, list.size() + 1 - KEPT), list.size()));
        longer.add(newest);
        return List.copyOf(longer);
    }
}
