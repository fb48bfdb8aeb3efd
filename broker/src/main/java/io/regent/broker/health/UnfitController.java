package io.regent.broker.health;

import io.regent.common.HealthFinding;
import io.regent.metadata.Finding;

/** The warning of a node that lets others be the controller, because it does not fit the brokers. */
public final class UnfitController {
    /** It is no problem, because that would stop a rolling change before it has reached this node. */
    public static final HealthFinding.Kind KIND = new HealthFinding.Kind(
            "controller-unfit", "{} cannot serve as controller ({}); run \"regent check\" on its host");

    private UnfitController() {}

    /** Names only the code and the key, since every client may read the warning. */
    public static HealthFinding warning(String node, Finding reason) {
        return KIND.of(
                node, reason.code() + reason.key().map(key -> ", key " + key).orElse(""));
    }
}
