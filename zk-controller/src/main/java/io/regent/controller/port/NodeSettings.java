package io.regent.controller.port;

import io.regent.controller.core.Controller;
import io.regent.controller.core.decision.ControllerSettings;
import io.regent.controller.core.decision.Term;
import java.util.Map;
import java.util.OptionalInt;

/**
 * The settings of the node that the loop needs.
 *
 * @param nodeId {@code broker.id}
 * @param candidacy whether the node may become the controller
 * @param controllerOnly whether the node has only the controller role, and so no registration under
 *     {@code /brokers/ids}
 * @param protections a controller-only node's own values, with an empty text for a key that is not set; none on a
 *     broker
 * @param controller settings of the core
 * @param autoRebalance {@code auto.leader.rebalance.enable}
 * @param imbalanceCheckIntervalMs {@code leader.imbalance.check.interval.seconds}, in milliseconds
 * @param unsafeFailover {@code regent.failure.unsafe.failover.enable}
 * @param onlyObserves whether the verdicts of this node's detector are only recorded
 */
public record NodeSettings(
        int nodeId,
        Candidacy candidacy,
        boolean controllerOnly,
        Map<Protection, String> protections,
        ControllerSettings controller,
        boolean autoRebalance,
        long imbalanceCheckIntervalMs,
        boolean unsafeFailover,
        boolean onlyObserves) {

    /** The delay between the election and the first preferred leader election, as in Kafka. */
    public static final long FIRST_REBALANCE_MS = 5_000;

    public Controller newController(Term term) {
        OptionalInt unregistered = controllerOnly ? OptionalInt.of(nodeId) : OptionalInt.empty();
        return new Controller(controller, term, unregistered);
    }
}
