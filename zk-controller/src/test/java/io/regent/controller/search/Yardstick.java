package io.regent.controller.search;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * The states in which a cluster of Apache Kafka can be after a history. There are several where Kafka decides arbitrarily. Many trials
 * share one yardstick, so each is made once, and remembers where the steps lead. Used by one thread.
 */
final class Yardstick {

    /** All yardsticks of a search, by fingerprint. */
    private final Map<Long, Yardstick> all;

    private final List<Cluster> clusters;
    private final long fingerprint;
    private final Map<Step, Yardstick> successors = new HashMap<>();
    private final Map<Step, Yardstick> successorsWithoutJoining = new HashMap<>();
    private final List<Cluster> recovered = new ArrayList<>(1);

    private Yardstick(Map<Long, Yardstick> all, List<Cluster> clusters, long fingerprint) {
        this.all = all;
        this.clusters = clusters;
        this.fingerprint = fingerprint;
    }

    static Yardstick first(Setup setup) {
        return of(new HashMap<>(), Choices.outcomes(choices -> new Cluster(setup.withoutRegent(), choices)));
    }

    private static Yardstick of(Map<Long, Yardstick> all, List<Cluster> clusters) {
        SortedMap<Long, Cluster> different = new TreeMap<>();
        clusters.forEach(cluster -> different.putIfAbsent(cluster.fingerprint(), cluster));
        Fingerprint print = new Fingerprint();
        different.keySet().forEach(print::add);
        return all.computeIfAbsent(print.value(), value -> new Yardstick(all, List.copyOf(different.values()), value));
    }

    Yardstick after(Step step) {
        return successors.computeIfAbsent(step, same -> after((copy, choices) -> copy.apply(step, choices)));
    }

    Yardstick afterWithoutJoining(Step step) {
        return successorsWithoutJoining.computeIfAbsent(
                step, same -> after((copy, choices) -> copy.applyWithoutJoining(step, choices)));
    }

    private Yardstick after(BiConsumer<Cluster, Choices> action) {
        List<Cluster> next = new ArrayList<>();
        clusters.forEach(cluster -> next.addAll(cluster.outcomes(action)));
        return of(all, next);
    }

    /** Adds a cluster of Kafka that has the sessions, the logs and the ISR of this one. */
    Yardstick with(Cluster regent) {
        List<Cluster> more = new ArrayList<>(clusters);
        more.add(regent.withoutRegent());
        return of(all, more);
    }

    /** The yardstick with nothing but such a cluster. */
    Yardstick only(Cluster regent) {
        return of(all, List.of(regent.withoutRegent()));
    }

    List<Cluster> clusters() {
        return clusters;
    }

    /** The states after {@link Cluster#recover}. */
    List<Cluster> recovered() {
        if (recovered.isEmpty()) {
            clusters.forEach(cluster -> recovered.addAll(cluster.outcomes(Cluster::recover)));
        }
        return recovered;
    }

    /** Whether Kafka has elected a replica that may lack acknowledged records, will when the sessions have ended, or trusts one. */
    boolean canLose() {
        return clusters.stream().anyMatch(Cluster::hasMissedDamage)
                || after(new Step(Step.Kind.WAIT, 0)).clusters.stream().anyMatch(Cluster::mayHaveLost);
    }

    long fingerprint() {
        return fingerprint;
    }
}
