package io.regent.lab.drill.fault;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.Nearest;
import java.util.List;

/** All faults, by their names. Immutable; any thread. */
public final class Faults {
    private static final List<Fault> ALL = List.of(
            new Kill(),
            new Stop(),
            new Hang(),
            new Cut(false),
            new Cut(true),
            new DeletedZnode(),
            new ExpiredSession(),
            new LostZooKeeper(),
            new SlowZooKeeper(),
            new RollingRestart(Means.election),
            new KillDuringMoves(),
            new FullDisk(),
            new StalledDisk(),
            new PowerCut(1, 0, 1),
            new Drain(),
            new LostSite(LostSite.Extent.host, Means.kill),
            new LostSite(LostSite.Extent.zone, Means.kill),
            new TwoKills(false),
            new TwoKills(true));

    private Faults() {}

    public static List<Fault> all() {
        return ALL;
    }

    public static List<String> names() {
        return ALL.stream().map(Fault::name).toList();
    }

    /** @throws CommandFailure when there is no such fault */
    public static Fault named(String name) {
        return ALL.stream()
                .filter(fault -> fault.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new CommandFailure("--fault must be one of " + String.join(", ", names()) + ", not: "
                        + name + Nearest.hint(name, names())));
    }
}
