package io.regent.admin.health;

import io.regent.metadata.Incident;
import io.regent.metadata.Incident.Stage;
import io.regent.metadata.Incident.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/** The states of the nodes during an incident, for drawings. A node has no state where the record shows none. Pure. */
public final class IncidentLanes {
    public enum State {
        CONTROLLER,
        DOWN,
        RETURNING
    }

    /** @param fromMs since the incident began. The state lasts until {@code toMs}, or beyond the last step */
    public record Span(State state, long fromMs, OptionalLong toMs) {}

    private IncidentLanes() {}

    public static SortedMap<Integer, List<Span>> of(Incident incident) {
        SortedMap<Integer, List<Span>> lanes = new TreeMap<>();
        incident.steps().stream()
                .filter(step -> !step.stage().isOfZooKeeper())
                .forEach(step -> lanes.computeIfAbsent(step.node(), node -> spans(incident, node)));
        return lanes;
    }

    /** The times in which some partition had no working leader. They may overlap. */
    public static List<Span> withoutLeader(Incident incident) {
        long beganMs = incident.beganMs();
        return incident.outages().stream()
                .map(outage -> new Span(
                        State.DOWN,
                        outage.fromMs() - beganMs,
                        outage.toMs().stream().map(toMs -> toMs - beganMs).findFirst()))
                .toList();
    }

    public static List<Span> withoutZooKeeper(Incident incident) {
        List<Span> spans = new ArrayList<>();
        long lostMs = 0;
        for (Step step : incident.steps()) {
            long ms = step.atMs() - incident.beganMs();
            if (step.stage() == Stage.ZOOKEEPER_LOST) {
                lostMs = ms;
            } else if (step.stage() == Stage.ZOOKEEPER_BACK) {
                spans.add(new Span(State.DOWN, lostMs, OptionalLong.of(ms)));
            }
        }
        return spans;
    }

    private static List<Span> spans(Incident incident, int node) {
        List<Span> spans = new ArrayList<>();
        Optional<State> state = Optional.empty();
        for (Step step : incident.steps()) {
            Optional<State> next = after(step, node, state);
            if (!next.equals(state)) {
                long earliestMs = spans.isEmpty() ? 0 : spans.getLast().fromMs();
                long ms = Math.max(earliestMs, sinceMs(incident, step, spans.isEmpty()) - incident.beganMs());
                state.ifPresent(
                        ended -> spans.add(new Span(ended, spans.removeLast().fromMs(), OptionalLong.of(ms))));
                next.ifPresent(begun -> spans.add(new Span(begun, ms, OptionalLong.empty())));
            }
            state = next;
        }
        return spans;
    }

    /** A node is down since its fault. A controller that works without having been elected had the role all along. */
    private static long sinceMs(Incident incident, Step step, boolean isFirstOfNode) {
        boolean wasController = isFirstOfNode && !step.stage().isOfNode() && step.stage() != Stage.ELECTED;
        return wasController ? incident.beganMs() : incident.faultMs(step);
    }

    private static Optional<State> after(Step step, int node, Optional<State> state) {
        if (step.node() != node || step.stage().isOfZooKeeper()) {
            return switch (step.stage()) {
                case ELECTED -> state.filter(each -> each != State.CONTROLLER);
                case IN_SYNC -> state.filter(each -> each != State.RETURNING);
                default -> state;
            };
        }
        return Optional.of(
                switch (step.stage()) {
                    case RESPONDS, REGISTERED, UNCLEAN_START -> State.RETURNING;
                    case ELECTED -> State.CONTROLLER;
                    default ->
                        step.stage().isOfNode() || state.equals(Optional.of(State.DOWN))
                                ? State.DOWN
                                : State.CONTROLLER;
                });
    }
}
