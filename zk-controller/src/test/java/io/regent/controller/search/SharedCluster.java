package io.regent.controller.search;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * A state of a cluster that no longer changes. Many trials of a search reach the same one, so it exists once, and remembers where each
 * action leads. Used by one thread.
 */
final class SharedCluster {

    /** Something that happens to a copy of a cluster. Equal actions must do the same. */
    interface Action extends BiConsumer<Cluster, Choices> {}

    private record Forget() implements Action {
        @Override
        public void accept(Cluster cluster, Choices choices) {
            cluster.forgetChecked();
        }
    }

    private static final Action RECOVER = Cluster::recover;
    private static final Action FORGET = new Forget();

    /** All states of a search, by fingerprint. */
    private final Map<Long, SharedCluster> all;

    private final Cluster cluster;
    private final long fingerprint;
    private final Map<Action, List<SharedCluster>> successors = new HashMap<>(4);

    private SharedCluster(Map<Long, SharedCluster> all, Cluster cluster, long fingerprint) {
        this.all = all;
        this.cluster = cluster;
        this.fingerprint = fingerprint;
    }

    static SharedCluster first(Setup setup) {
        return of(
                new HashMap<>(),
                Choices.outcomes(choices -> new Cluster(setup, choices)).getFirst());
    }

    private static SharedCluster of(Map<Long, SharedCluster> all, Cluster cluster) {
        return all.computeIfAbsent(cluster.fingerprint(), print -> new SharedCluster(all, cluster, print));
    }

    /** The states that an action can lead to. */
    List<SharedCluster> after(Action action) {
        return successors.computeIfAbsent(action, same -> {
            List<SharedCluster> next = new ArrayList<>();
            cluster.outcomes(action).forEach(outcome -> next.add(of(all, outcome)));
            return next.stream().distinct().toList();
        });
    }

    /** The states after {@link Cluster#recover}. */
    List<SharedCluster> recovered() {
        return after(RECOVER);
    }

    /** The state after {@link Cluster#forgetChecked}. */
    SharedCluster checked() {
        return after(FORGET).getFirst();
    }

    /** The same state with Kafka's brokers in the places of Regent's. */
    List<SharedCluster> withoutRegent() {
        return Choices.outcomes(choices -> of(all, cluster.withoutRegent(choices)));
    }

    /** Callers only read it. */
    Cluster cluster() {
        return cluster;
    }

    long fingerprint() {
        return fingerprint;
    }
}
