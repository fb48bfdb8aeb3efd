package io.regent.controller.loop;

import io.regent.controller.port.PeerWatch;
import io.regent.controller.port.Timers;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Remembers the last terms of this node and the last deaths that it noticed, for people who look at the cluster. Written by the loop;
 * any thread may read it. Times are those of the loop's {@link Timers}.
 */
final class TermHistory {

    /** As many as people look at. */
    static final int KEPT = 50;

    private volatile List<PastTerm> terms = List.of();
    private volatile List<NoticedDeath> deaths = List.of();

    /** The terms of this node, oldest first. */
    List<PastTerm> terms() {
        return terms;
    }

    /** Oldest first. */
    List<NoticedDeath> deaths() {
        return deaths;
    }

    void elected(int epoch, long nowMs, long tookMs) {
        terms = with(terms, new PastTerm(epoch, nowMs, Map.of("elected", tookMs)));
    }

    /** The newest term has come through a stage. Only the first time counts. */
    void reached(String stage, long tookMs) {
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

    void died(PeerWatch.Dead dead, long nowMs) {
        deaths = with(deaths, new NoticedDeath(dead.brokerId(), nowMs, dead.evidence()));
    }

    private static <T> List<T> with(List<T> list, T newest) {
        List<T> longer = new ArrayList<>(list.subList(Math.max(0, list.size() + 1 - KEPT), list.size()));
        longer.add(newest);
        return List.copyOf(longer);
    }
}
