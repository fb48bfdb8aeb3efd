package io.regent.controller.core.decision;

import io.regent.controller.core.leadership.RestartCheck;
import io.regent.metadata.ProtocolLevel;

/** The controller's settings for tests. */
public final class TestSettings {
    /** Kafka's own defaults. */
    public static final ControllerSettings DEFAULTS = of(/* uncleanElection= */ false, ProtocolLevel.NEWEST);

    /** Every disk has room. */
    public static final RestartCheck.Space AMPLE_SPACE = (id, partition) -> false;

    private TestSettings() {}

    public static ControllerSettings of(boolean uncleanElection, ProtocolLevel protocol) {
        return new ControllerSettings(
                uncleanElection,
                1,
                (short) 1,
                true,
                10,
                protocol,
                ControllerSettings.DEFAULT_RECOVERY_TIMEOUT_MS,
                ControllerSettings.DEFAULT_HANDOVER_STEP);
    }
}
