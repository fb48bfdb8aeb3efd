package io.regent.lab.compare;

import io.regent.lab.drill.DrillStep;
import io.regent.lab.drill.fault.Faults;
import io.regent.lab.drill.fault.Need;
import io.regent.lab.drill.fault.Victim;
import java.util.OptionalLong;

/** The drills that fit all systems, in the order in which they run. Programs read the keys: they stay. */
enum Scenario {
    CONTROLLER_KILLED("controller-killed", "The controller is killed", "kill", new Victim.Controller()),
    LEADER_KILLED("leader-killed", "A leader is killed", "kill", new Victim.Follower()),
    SHUTDOWN("shutdown", "The controller shuts down gracefully", "stop", new Victim.Controller()),
    HANG("hang", "The controller hangs", "hang", new Victim.Controller()),
    POWER_CUT(
            "power-cut", "The controller is killed, loses unflushed data, restarts", "power", new Victim.Controller());

    /** As in any drill: the last victim's JVM compiles its code meanwhile. */
    private static final long PAUSE_MS = 5_000;

    final String title;
    private final String key;
    private final String fault;

    @SuppressWarnings("ImmutableEnumChecker") // Each kind is a record of values.
    private final Victim victim;

    Scenario(String key, String title, String fault, Victim victim) {
        this.key = key;
        this.title = title;
        this.fault = fault;
        this.victim = victim;
    }

    DrillStep step(int rounds) {
        return new DrillStep(Faults.named(fault), victim, rounds, PAUSE_MS, OptionalLong.empty(), false);
    }

    boolean needsOwnCluster() {
        return Faults.named(fault).needs().contains(Need.OWN_CLUSTER);
    }

    /** The key on the command line and in JSON. */
    @Override
    public String toString() {
        return key;
    }
}
