package io.regent.controller.search;

import com.google.common.collect.Lists;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The states in which a cluster of Apache Kafka can be after a history. There are several where Kafka decides arbitrarily. Immutable.
 *
 * @param states different ones, in the order of their fingerprints
 */
record Yardstick(List<SharedCluster> states) {

    private static final Step WAIT = new Step(Step.Kind.WAIT, 0);

    private record WithoutJoining(Step step) implements SharedCluster.Action {
        @Override
        public void accept(Cluster cluster, Choices choices) {
            cluster.applyWithoutJoining(step, choices);
        }
    }

    private record ControllerOn(int node) implements SharedCluster.Action {
        @Override
        public void accept(Cluster cluster, Choices choices) {
            cluster.ensureController(node, choices);
        }
    }

    /** The yardstick with nothing but a cluster of Kafka that has the sessions, the logs and the ISR of this one. */
    static Yardstick like(SharedCluster regent) {
        return of(new ArrayList<>(regent.withoutRegent()));
    }

    private static Yardstick of(List<SharedCluster> states) {
        states.sort(Comparator.comparingLong(SharedCluster::fingerprint));
        List<SharedCluster> different = new ArrayList<>(states.size());
        for (SharedCluster state : states) {
            if (different.isEmpty() || different.getLast().fingerprint() != state.fingerprint()) {
                different.add(state);
            }
        }
        return new Yardstick(List.copyOf(different));
    }

    Yardstick after(SharedCluster.Action action) {
        List<SharedCluster> next = new ArrayList<>();
        states.forEach(state -> next.addAll(state.after(action)));
        return of(next);
    }

    Yardstick afterWithoutJoining(Step step) {
        return after(new WithoutJoining(step));
    }

    Yardstick withControllerOn(int node) {
        return after(new ControllerOn(node));
    }

    /** Adds a cluster of Kafka that is {@link #like} this one. */
    Yardstick with(SharedCluster regent) {
        List<SharedCluster> more = new ArrayList<>(states);
        more.addAll(regent.withoutRegent());
        return of(more);
    }

    /** Adds the states after a step that may or may not happen. */
    Yardstick orAfter(Step step) {
        List<SharedCluster> more = new ArrayList<>(states);
        more.addAll(after(step).states);
        return of(more);
    }

    List<Cluster> clusters() {
        return Lists.transform(states, SharedCluster::cluster);
    }

    /** The states after {@link Cluster#recover}. */
    List<Cluster> recovered() {
        List<Cluster> recovered = new ArrayList<>();
        states.forEach(state -> state.recovered().forEach(each -> recovered.add(each.cluster())));
        return recovered;
    }

    /** Whether each run of Kafka has one of these records in its whole ISR after it has recovered. */
    boolean keepsAnyOf(int records) {
        return records != 0 && recovered().stream().allMatch(kafka -> (records & kafka.replicated()) != 0);
    }

    /** Whether Kafka has elected a replica that may lack acknowledged records, will when the sessions have ended, or trusts one. */
    boolean canLose() {
        return clusters().stream().anyMatch(Cluster::hasMissedDamage)
                || after(WAIT).clusters().stream().anyMatch(Cluster::mayHaveLost);
    }

    long fingerprint() {
        Fingerprint print = new Fingerprint();
        states.forEach(state -> print.add(state.fingerprint()));
        return print.value();
    }
}
