package io.regent.controller.search;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Tries every history of a setup, breadth first, so that the first history to violate a property is a shortest one. A state that was
 * reached before with no more faults is not explored again. Used by one thread.
 */
final class Search {

    /**
     * @param faults the most faults in a history; steps that are no faults are not limited
     * @param records the most records, with the one that all replicas have at first
     * @param kinds the kinds of faults
     */
    record Bounds(int faults, int records, Set<Step.Kind> kinds) {}

    /** A history that violates a property. */
    record Violation(Setup setup, String what, List<Step> steps) {

        /** The steps, each with what Regent's cluster and Kafka's look like afterwards. */
        @Override
        public String toString() {
            StringBuilder text = new StringBuilder(what + "\nwith " + setup + "\n");
            List<Trial> trials = List.of(Trial.first(setup));
            for (Step step : steps) {
                text.append("  ").append(step).append('\n');
                try {
                    trials = trials.stream()
                            .flatMap(trial -> trial.checked().after(step).stream())
                            .toList();
                } catch (IllegalStateException e) {
                    break;
                }
                trials.forEach(trial -> text.append("      Regent: " + trial.regent() + "\n"));
                trials.getFirst().kafka().clusters().forEach(kafka -> text.append("      Kafka:  " + kafka + "\n"));
            }
            return text.toString();
        }
    }

    private static final List<Property> PROPERTIES = List.of(Property.values());

    private final Setup setup;
    private final Bounds bounds;
    private final List<Step> steps;

    /** The fewest faults with which each state was reached, by its fingerprint. */
    private final Map<Long, Integer> fewestFaults = new HashMap<>();

    private final List<Violation> violations = new ArrayList<>();

    Search(Setup setup, Bounds bounds) {
        this.setup = setup;
        this.bounds = bounds;
        this.steps = Stream.of(Step.Kind.values())
                .filter(kind -> !kind.isFault() || bounds.kinds().contains(kind))
                .flatMap(kind -> kind.concernsOneNode()
                        ? Stream.iterate(1, id -> id <= setup.nodes().size(), id -> id + 1)
                                .map(id -> new Step(kind, id))
                        : Stream.of(new Step(kind, 0)))
                .toList();
    }

    /**
     * Explores all states. A history ends at its first violation.
     *
     * @return the violations, the shortest first
     */
    List<Violation> run() {
        List<Trial> level = List.of(Trial.first(setup));
        while (!level.isEmpty()) {
            List<Trial> next = new ArrayList<>();
            for (Trial trial : level) {
                for (Step step : steps) {
                    boolean isWithinBounds =
                            !step.kind().isFault() || trial.history().faults() < bounds.faults();
                    if (isWithinBounds && trial.allows(step, bounds.records())) {
                        explore(trial, step, next);
                    }
                }
            }
            level = next;
        }
        return violations;
    }

    private void explore(Trial trial, Step step, List<Trial> next) {
        try {
            for (Trial after : trial.after(step)) {
                long fingerprint = after.fingerprint();
                if (!isNew(fingerprint, after)) {
                    continue;
                }
                Optional<Property> violated = PROPERTIES.stream()
                        .filter(property -> property.isViolated(after))
                        .findFirst();
                if (violated.isPresent()) {
                    violations.add(new Violation(
                            setup, violated.get().violation(), after.history().steps()));
                } else {
                    Trial checked = after.checked();
                    if (!checked.regent().isHealthy()
                            || checked.fingerprint() == fingerprint
                            || isNew(checked.fingerprint(), checked)) {
                        next.add(checked);
                    }
                }
            }
        } catch (IllegalStateException e) {
            violations.add(new Violation(
                    setup, e.getMessage(), trial.history().then(step).steps()));
        }
    }

    private boolean isNew(long fingerprint, Trial trial) {
        int faults = trial.history().faults();
        boolean isNew = faults < fewestFaults.getOrDefault(fingerprint, Integer.MAX_VALUE);
        if (isNew) {
            fewestFaults.put(fingerprint, faults);
        }
        return isNew;
    }

    /** How many different states it has reached. */
    int states() {
        return fewestFaults.size();
    }
}
