package io.regent.lab.drill;

import static io.regent.admin.common.CommandFailure.requireWithin;

import io.regent.admin.common.CommandFailure;
import io.regent.cli.common.UnitOptions;
import io.regent.lab.drill.fault.Fault;
import io.regent.lab.drill.fault.Faults;
import io.regent.lab.drill.fault.LostSite;
import io.regent.lab.drill.fault.Means;
import io.regent.lab.drill.fault.Need;
import io.regent.lab.drill.fault.PowerCut;
import io.regent.lab.drill.fault.RollingRestart;
import io.regent.lab.drill.fault.TwoKills;
import io.regent.lab.drill.fault.Victim;
import java.time.Duration;
import java.util.Iterator;
import java.util.OptionalLong;
import picocli.CommandLine.Option;

/**
 * The options that describe one fault, on the command line and in a line of a {@link DrillFile}.
 *
 * <p>Filled by the command line; one thread.
 */
final class FaultOptions {
    /** The longest time of any option: a drill counts milliseconds in 32 bits. */
    static final Duration MAX_TIME = Duration.ofMillis(Integer.MAX_VALUE);

    private static final Duration DEFAULT_PAUSE = Duration.ofSeconds(5);
    private static final int MAX_ROUNDS = 10_000;

    @Option(
            names = "--fault",
            paramLabel = "FAULT",
            completionCandidates = FaultNames.class,
            description = "kill (kill -9), second-kill (kill the controller and, while it is down, its successor),"
                    + " double-kill (kill the controller and another broker together),"
                    + " stop (controlled shutdown), hang (SIGSTOP), cut (drop all of the broker's"
                    + " packets), cut-zookeeper (drop those to and from ZooKeeper), znode (delete /controller), session"
                    + " (expire the controller's session), zookeeper (kill ZooKeeper servers), slow-zookeeper (kill"
                    + " while each disk sync of ZooKeeper takes 2 s), restart (rolling"
                    + " restart), reassign (kill during a reassignment), disk (fill a log directory), stall (block all writes to a broker's disk), power (kill,"
                    + " discard unflushed data, restart immediately as after a reboot), drain (drain a broker, and kill the controller twice meanwhile),"
                    + " host (lose a broker with its ZooKeeper server) or zone (lose one of three racks)"
                    + " (default: kill).")
    private String fault;

    @Option(
            names = "--victim",
            paramLabel = "BROKER",
            completionCandidates = VictimNames.class,
            description =
                    "controller, leader (of partition 0), follower (the broker other than the controller that leads the most partitions), each (these three in turn), coordinator (of the drill's group) or a broker id (default: controller)."
                            + " With --fault host or zone, you can also choose zookeeper-leader, neither (not the"
                            + " controller and not ZooKeeper's leader) or both. There, 'each' takes controller,"
                            + " zookeeper-leader and neither in turn.")
    private String victim;

    @Option(
            names = "--by",
            paramLabel = "MEANS",
            description =
                    "For --fault host and zone: kill (kill -9 its processes) or cut (drop its packets) (default: kill)."
                            + " For --fault restart: election (wait until all replicas are in sync, and elect the preferred leaders), probe (wait only"
                            + " for the in-sync probe) or maintenance (use regent maintenance) (default: election).")
    private Means means;

    @Option(
            names = "--victims",
            paramLabel = "N",
            description = "For --fault power: how many brokers fail; --victim fails last (default: 1).")
    private Integer victims;

    @Option(
            names = "--stagger",
            paramLabel = "TIME",
            converter = UnitOptions.MillisecondsConverter.class,
            description = "For --fault power: the delay between two kills (default: 0, all at once)."
                    + UnitOptions.MILLISECONDS_HELP)
    private Duration stagger;

    @Option(
            names = "--damaged",
            paramLabel = "N",
            description =
                    "For --fault power: how many victims lose unflushed data, counted from the last (default: all).")
    private Integer damaged;

    @Option(
            names = "--pause",
            paramLabel = "TIME",
            converter = UnitOptions.SecondsConverter.class,
            description =
                    "How long to wait before each fault, after the cluster is healthy (default: 5s; 45s with eight or more brokers for each core)."
                            + UnitOptions.SECONDS_HELP)
    private Duration pause;

    @Option(
            names = "--expect",
            paramLabel = "TIME",
            converter = UnitOptions.MillisecondsConverter.class,
            description =
                    "The longest acceptable write outage of a partition (default: derived from the cluster's settings)."
                            + UnitOptions.MILLISECONDS_HELP)
    private Duration expected;

    private String defaultVictim = "controller";
    private Duration defaultPause = DEFAULT_PAUSE;

    void setDefaultVictim(String name) {
        defaultVictim = name;
    }

    void setDefaultPause(Duration time) {
        defaultPause = time;
    }

    /**
     * @param rounds how often, or null for the fault's own number
     * @param common the options for all faults of a file, or these same ones
     * @throws CommandFailure naming the wrong option
     */
    DrillStep step(Integer rounds, FaultOptions common) {
        Fault kind = fault(common);
        if (victim != null && !kind.needs().contains(Need.VICTIM)) {
            throw new CommandFailure(
                    "--fault " + kind.name() + " chooses its own victim and cannot be used with --victim");
        }
        int times = rounds == null ? kind.rounds() : rounds;
        Duration wait = first(pause, common.pause, common.defaultPause);
        Duration outage = first(expected, common.expected, null);
        requireWithin("--kills", times, 1, MAX_ROUNDS);
        requireWithin("--pause", wait, Duration.ZERO, MAX_TIME);
        if (outage != null) {
            requireWithin("--expect", outage, Duration.ofMillis(1), MAX_TIME);
        }
        Victim whom = kind.needs().contains(Need.VICTIM)
                ? Victim.parse(first(victim, common.victim, common.defaultVictim))
                : new Victim.Controller();
        if (whom instanceof Victim.Roles && !(kind instanceof LostSite)) {
            throw new CommandFailure("--victim " + first(victim, common.victim, "")
                    + " requires --fault host or zone, not " + kind.name());
        }
        return new DrillStep(
                kind,
                whom,
                times,
                wait.toMillis(),
                outage == null ? OptionalLong.empty() : OptionalLong.of(outage.toMillis()),
                false);
    }

    private Fault fault(FaultOptions common) {
        Fault kind = Faults.named(first(fault, common.fault, "kill"));
        if (means != null && !means.faults().contains(kind.name())) {
            throw new CommandFailure("--by " + means + " requires --fault " + String.join(" or ", means.faults())
                    + ", not " + kind.name());
        }
        if (kind instanceof PowerCut) {
            return powerCut(common);
        }
        if (victims != null || stagger != null || damaged != null) {
            throw new CommandFailure("--victims, --stagger and --damaged require --fault power, not " + kind.name()
                    + (kind.equals(TwoKills.KILL)
                            ? "; to kill two brokers, use --fault double-kill or second-kill"
                            : ""));
        }
        Means shared = common.means != null && common.means.faults().contains(kind.name()) ? common.means : null;
        return switch (kind) {
            case LostSite site -> new LostSite(site.extent(), first(means, shared, site.means()));
            case RollingRestart restart -> new RollingRestart(first(means, shared, restart.means()));
            default -> kind;
        };
    }

    private PowerCut powerCut(FaultOptions common) {
        int failing = first(victims, common.victims, 1);
        Duration apart = first(stagger, common.stagger, Duration.ZERO);
        int losing = first(damaged, common.damaged, failing);
        requireWithin("--victims", failing, 1, DrillOptions.MAX_BROKERS);
        requireWithin("--stagger", apart, Duration.ZERO, MAX_TIME);
        requireWithin("--damaged", losing, 0, failing);
        return new PowerCut(failing, (int) apart.toMillis(), losing);
    }

    private static <T> T first(T own, T common, T otherwise) {
        return own != null ? own : common != null ? common : otherwise;
    }

    static final class FaultNames implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return Faults.names().iterator();
        }
    }

    static final class VictimNames implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return Victim.NAMES.iterator();
        }
    }
}
