package io.regent.lab.drill.fault;

import io.regent.admin.common.Units;
import io.regent.admin.connect.ZooKeeperView;
import io.regent.lab.drill.system.BrokerAddress;
import io.regent.metadata.PlanHead;
import io.regent.metadata.PlanStatus;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.admin.Admin;

/**
 * One round of {@link Drain}, from the ballast to the balanced cluster afterwards.
 *
 * <p>Only the drained broker has the ballast. So it sends from the start of the plan to its end, even while a victim is
 * down, and its rate should be the given one. Run once, by the drill's thread.
 */
final class DrainRun {
    /**
     * Moves to a killed broker wait for it, so the ballast must last longer than both restarts, also on a slow machine.
     */
    static final long BYTES_PER_SECOND = FillerTopic.BYTES / 45;

    /**
     * Each tenth of the ballast has the drill's timeout to itself, so a short timeout does not end a drain that
     * advances.
     */
    private static final int TENTHS = 10;

    /** Early, since the second kill waits until the first victim is in sync. */
    private static final List<Integer> KILL_AT_TENTHS = List.of(1, 4);

    /** Any of the brokers may win an election, the last controller too. */
    private static final int MAX_HANDOVERS = 10;

    private static final long POLL_MS = 100;

    private final Scene scene;
    private final Admin admin;
    private final ReplicaCommands commands;
    private final List<Integer> brokers;
    private final int drained;

    DrainRun(Scene scene, Admin admin) {
        this.scene = scene;
        this.admin = admin;
        this.commands = new ReplicaCommands(scene.cluster().nodes().directory(), scene.zooKeeperSession());
        this.brokers = scene.brokers().stream().map(BrokerAddress::id).toList();
        this.drained = brokers.stream()
                .filter(id -> id != scene.victim().id())
                .toList()
                .getLast();
    }

    void run() {
        FillerTopic ballast = new FillerTopic(scene.cluster().clients(), scene.topic() + "-ballast");
        ballast.create(admin, drained);
        DrainOutcome outcome;
        try (DrainWatch watch = new DrainWatch(admin, brokers)) {
            outcome = drain(watch);
        }
        scene.drained(outcome);
        if (outcome.finished()) {
            ballast.delete(admin);
            refill(ballast);
        }
    }

    private DrainOutcome drain(DrainWatch watch) {
        PlanHead plan = commands.start(Set.of(drained), BYTES_PER_SECOND);
        long startNanos = System.nanoTime();
        scene.begin();
        scene.mark(Stage.APPLIED, "a plan of " + Units.count(plan.moveCount(), "move") + " drains broker " + drained);
        // The drill's thread may be waiting for a broker when the plan ends.
        try (PlanEnd end = new PlanEnd(() -> commands.status(plan))) {
            int kills = follow(watch, end);
            boolean finished = end.nanos().isPresent() && commands.status(plan).phase() == PlanStatus.Phase.FINISHED;
            long ms = TimeUnit.NANOSECONDS.toMillis(end.nanos().orElseGet(System::nanoTime) - startNanos);
            DrainOutcome.Traffic busiest = finished ? watch.busiestAtEnd() : watch.busiest();
            if (finished) {
                // Brokers delete logs and apply settings a moment after the controller's decision.
                await(() -> watch.replicasOn(drained) == 0 && watch.throttles().isEmpty());
            }
            DrainOutcome outcome = new DrainOutcome(
                    drained,
                    kills,
                    finished,
                    watch.replicasOn(drained),
                    watch.throttles(),
                    BYTES_PER_SECOND,
                    busiest,
                    ms);
            scene.mark(
                    finished ? Stage.MOVED : Stage.GAVE_UP,
                    (finished ? "the plan has ended; " : "the plan has not finished; ") + outcome.rateText());
            return outcome;
        }
    }

    /**
     * Kills the controllers on the way, and returns how many. Returns when the plan has ended, or the cluster is stuck.
     */
    private int follow(DrainWatch watch, PlanEnd end) {
        int kills = 0;
        for (int tenth = 1; tenth < TENTHS; tenth++) {
            long bytes = FillerTopic.BYTES * tenth / TENTHS;
            if (!await(() -> end.nanos().isPresent() || watch.busiest().bytes() >= bytes)
                    || end.nanos().isPresent()) {
                return kills;
            }
            if (KILL_AT_TENTHS.contains(tenth)) {
                BrokerAddress controller = controllerOtherThanDrained();
                scene.mark(
                        Stage.KILLED,
                        controller,
                        scene.cluster().kill(controller) + ", the controller, after "
                                + 100 * watch.busiest().bytes() / FillerTopic.BYTES + " % of the copying");
                kills++;
                if (!scene.awaitDeclaredDead(controller) || !scene.startAgain(controller)) {
                    return kills;
                }
            }
        }
        await(() -> end.nanos().isPresent());
        return kills;
    }

    /** A dead broker sends nothing, so the rate would depend on how fast a JVM starts. */
    private BrokerAddress controllerOtherThanDrained() {
        for (int attempt = 0; attempt < MAX_HANDOVERS && scene.awaitController().id() == drained; attempt++) {
            scene.mark(
                    Stage.FAULT,
                    "broker " + drained + " sends the copies, so it is not killed: /controller is deleted instead");
            ZooKeeperView.call(
                    "delete " + DeletedZnode.CONTROLLER,
                    () -> scene.zooKeeperSession().delete().forPath(DeletedZnode.CONTROLLER));
        }
        return scene.awaitController();
    }

    /** Later faults need replicas on every broker. */
    private void refill(FillerTopic ballast) {
        commands.release(drained);
        await(() -> ballast.isGone(admin));
        PlanHead plan = commands.start(Set.of(), PlanHead.DEFAULT_BYTES_PER_SECOND);
        boolean ended = await(() -> commands.status(plan).phase().hasEnded());
        scene.mark(
                ended ? Stage.UNDONE : Stage.GAVE_UP,
                "broker " + drained + " is released, "
                        + (ended
                                ? "and a second plan has given it replicas again"
                                : "but the plan that gives it replicas again has not ended"));
    }

    /** The conditions are requests, which must not add to the load. */
    private boolean await(BooleanSupplier condition) {
        return scene.await(() -> {
            scene.sleep(POLL_MS);
            return condition.getAsBoolean();
        });
    }
}
