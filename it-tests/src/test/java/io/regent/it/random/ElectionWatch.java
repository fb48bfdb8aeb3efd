package io.regent.it.random;

import io.regent.admin.connect.ActiveController;
import io.regent.controller.port.NodeSettings;
import io.regent.metadata.PartitionState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Tells whether a cluster has stopped electing leaders. It compares leader epochs, so it also notices an election that
 * is undone between two observations. One thread.
 */
final class ElectionWatch {
    private static final Duration REBALANCE_INTERVAL = Duration.ofSeconds(1);

    private static final Duration QUIET = REBALANCE_INTERVAL.multipliedBy(3);

    /** With these settings, the controller often tries to give every partition its preferred leader. */
    static final Map<String, String> SETTINGS = Map.of(
            "auto.leader.rebalance.enable", "true",
            "leader.imbalance.check.interval.seconds", Long.toString(REBALANCE_INTERVAL.toSeconds()),
            "leader.imbalance.per.broker.percentage", "0");

    private final Map<Placement, Integer> leaderEpochs = new HashMap<>();
    private final Map<Placement, Long> changedNs = new HashMap<>();
    private int controllerEpoch = ActiveController.UNKNOWN_EPOCH;
    private long firstRebalanceNs;

    /** Forgets how long the partitions have been quiet, because the situation has changed. */
    void restart() {
        leaderEpochs.clear();
    }

    /** Returns the partitions that have not yet kept their leader epoch through several rebalances. */
    List<String> observe(ActiveController controller, Map<Placement, PartitionState> states, long nowNs) {
        if (controller.epoch() != controllerEpoch) {
            controllerEpoch = controller.epoch();
            firstRebalanceNs = nowNs + TimeUnit.MILLISECONDS.toNanos(NodeSettings.FIRST_REBALANCE_MS);
        }
        List<String> unsteady = new ArrayList<>();
        states.forEach((partition, state) -> {
            if (!Objects.equals(leaderEpochs.put(partition, state.leaderEpoch()), state.leaderEpoch())) {
                changedNs.put(partition, nowNs);
            }
            if (nowNs - changedNs.get(partition) < QUIET.toNanos()
                    || nowNs - firstRebalanceNs < REBALANCE_INTERVAL.toNanos()) {
                unsteady.add(partition + " has " + state);
            }
        });
        return unsteady;
    }
}
