package io.regent.controller.search;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Tries every history of a setup, those with fewer faults first, and explores each state once. Used by one thread. */
final class Search {

    /**
     * @param faults the most faults in a history; steps that are no faults are not limited
     * @param records the most records, with the one that all replicas have at first
     * @param kinds the kinds of faults
     */
    record Bounds(int faults, int records, Set<Step.Kind> kinds) {}

    /** A state, and how it was first reached. */
    private record History(Cluster cluster, Optional<Attempt> last) {
        @Override
        public String toString() {
            return last.map(Attempt::toString).orElse(cluster.setup() + "\n") + "      " + cluster + "\n";
        }
    }

    private record Attempt(History before, Step step) {
        @Override
        public String toString() {
            return before + "  " + step + "\n";
        }
    }

    private final Setup setup;
    private final Bounds bounds;
    private final Set<Long> reached = new HashSet<>();
    private final Queue<History> open = new ArrayDeque<>();
    private Optional<String> violation = Optional.empty();

    Search(Setup setup, Bounds bounds) {
        this.setup = setup;
        this.bounds = bounds;
    }

    /** Returns a history that violates a property with the fewest faults, if there is one. */
    Optional<String> run() {
        List<Step> faults = steps(bounds.kinds().stream().sorted().filter(Step.Kind::isFault));
        List<Step> others = steps(Stream.of(Step.Kind.values()).filter(kind -> !kind.isFault()));
        open.add(new History(Cluster.healthy(setup), Optional.empty()));
        for (int count = 0; count <= bounds.faults(); count++) {
            List<History> mayFailAgain = new ArrayList<>();
            while (!open.isEmpty()) {
                History history = open.remove();
                explore(history, others);
                if (count < bounds.faults()) {
                    mayFailAgain.add(history);
                }
            }
            mayFailAgain.forEach(history -> explore(history, faults));
        }
        return violation;
    }

    private List<Step> steps(Stream<Step.Kind> kinds) {
        return kinds.flatMap(kind -> kind.concernsOneNode()
                        ? IntStream.rangeClosed(1, setup.nodes().size()).mapToObj(id -> new Step(kind, id))
                        : Stream.of(new Step(kind, 0)))
                .toList();
    }

    private void explore(History history, List<Step> steps) {
        for (Step step : steps) {
            if (violation.isEmpty() && step.isPossibleIn(history.cluster(), bounds.records())) {
                explore(new Attempt(history, step));
            }
        }
    }

    private void explore(Attempt attempt) {
        try {
            for (Cluster next : attempt.before().cluster().after(attempt.step())) {
                if (reached.add(next.fingerprint(next.recordCount() < bounds.records()))) {
                    requireLeader(next);
                    open.add(new History(next, Optional.of(attempt)));
                }
            }
        } catch (IllegalStateException e) {
            violation = Optional.of(attempt + e.getMessage() + "\n");
        }
    }

    private void requireLeader(Cluster cluster) {
        if (cluster.leader().isEmpty()
                && cluster.state().isr().stream()
                        .mapToObj(cluster::node)
                        .allMatch(node -> node.runs() && !node.hasFailedDirectory)
                && cluster.nodes().stream().anyMatch(node -> node.runs() && setup.mayBeController(node.id))
                && cluster.nodes().stream().noneMatch(node -> node.isCut)) {
            for (Cluster later : cluster.after(new Step(Step.Kind.WAIT, 0))) {
                Property.GETS_A_LEADER.require(later.leader().isPresent(), later);
            }
        }
    }

    /** How many different states it has reached. */
    int states() {
        return reached.size();
    }
}
