package io.regent.testkit;

import io.regent.testkit.internal.ClusterPlan;
import io.regent.testkit.internal.RunEnd;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Starts a cluster when it is first needed, and knows which test classes and tests use it. Thread-safe. */
final class ClusterHolder {
    private static final Map<ClusterPlan, ClusterHolder> SHARED = new ConcurrentHashMap<>();

    private final Supplier<ClusterPlan> plan;
    private final boolean shared;
    private final Set<String> users = new HashSet<>();
    private Optional<RegentCluster> current = Optional.empty();

    private ClusterHolder(Supplier<ClusterPlan> plan, boolean shared) {
        this.plan = plan;
        this.shared = shared;
    }

    /** Creates a holder whose cluster stops when the last test or class that uses it has finished. */
    static ClusterHolder own(Supplier<ClusterPlan> plan) {
        return new ClusterHolder(plan, false);
    }

    /** Tests with equal settings share one cluster, which stops at the end of the JUnit run. */
    static ClusterHolder shared(ClusterPlan plan) {
        return SHARED.computeIfAbsent(plan, key -> new ClusterHolder(() -> key, true));
    }

    synchronized RegentCluster cluster() {
        if (current.isEmpty()) {
            current = Optional.of(new RegentCluster(plan.get(), shared));
            if (shared) {
                RunEnd.add(this::end);
            }
        }
        return current.orElseThrow();
    }

    /** @param user JUnit's id of a class or a test */
    synchronized void enter(String user) {
        // Restore only a cluster that is not in use: a running test may have stopped a broker on purpose.
        boolean mayRestore = shared && users.isEmpty() && current.isPresent();
        users.add(user);
        RegentCluster cluster = cluster();
        if (mayRestore) {
            cluster.restore();
        }
    }

    synchronized void leave(String user) {
        if (users.remove(user) && users.isEmpty() && !shared) {
            end();
        }
    }

    private synchronized void end() {
        Optional<RegentCluster> ending = current;
        current = Optional.empty();
        ending.ifPresent(RegentCluster::end);
    }
}
