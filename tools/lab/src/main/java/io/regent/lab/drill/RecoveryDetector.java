package io.regent.lab.drill;

import io.regent.admin.common.Units;
import io.regent.admin.connect.ActiveController;
import io.regent.lab.drill.fault.Expectation;
import io.regent.lab.drill.fault.Expectation.Controller;
import io.regent.lab.drill.fault.Fault.Effect;
import io.regent.lab.drill.fault.Stage;
import io.regent.lab.drill.load.PartitionLedger;
import io.regent.lab.drill.observe.BrokerView;
import io.regent.lab.drill.system.BrokerAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Detects how far a cluster has recovered from one fault, and marks each stage on the timeline. Used by the drill's
 * thread.
 */
final class RecoveryDetector {

    /** How many partition numbers fit on one line of a timeline. */
    private static final int MAX_LISTED_PARTITIONS = 24;

    /** By then the connection to a dead process has closed. The connection to a lost host may never close. */
    private static final long NOTICE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final DrillContext context;
    private final FailoverTimeline timeline;
    private final Effect effect;
    private final Expectation expected;
    private final List<BrokerAddress> victims;
    private final List<Integer> victimIds;
    private final ActiveController controllerBefore;
    private final List<Integer> interrupted;
    private final Set<Integer> markedWritable = new HashSet<>();

    /** A detector is created once the fault is complete. A user's command may need seconds until it kills. */
    private final long injectedNanos = System.nanoTime();

    /** @param interrupted the partitions that the victims led */
    RecoveryDetector(
            DrillContext context,
            FailoverTimeline timeline,
            Effect effect,
            Expectation expected,
            List<BrokerAddress> victims,
            ActiveController controllerBefore,
            List<Integer> interrupted) {
        this.context = context;
        this.timeline = timeline;
        this.effect = effect;
        this.expected = expected;
        this.victims = victims;
        this.victimIds = victims.stream().map(BrokerAddress::id).toList();
        this.controllerBefore = controllerBefore;
        this.interrupted = interrupted;
    }

    /**
     * Marks what has happened since the last call, and returns whether the cluster has recovered.
     *
     * @param show displays the new marks; runs before the recovery is marked, so that the recovery is displayed last
     */
    boolean poll(Runnable show) {
        Optional<BrokerView> seen = context.observer().observeWithout(victims);
        long now = System.nanoTime();
        seen.ifPresent(metadata -> markMetadataChanges(metadata, now));
        boolean writable = switch (effect) {
            // A dying process may still acknowledge a write or two.
            case DEATH ->
                (timeline.reached(Stage.NOTICED) || now - injectedNanos > NOTICE_NANOS)
                        && markWritable(seen.orElse(null));
            case SILENCE -> {
                seen.ifPresent(this::writeToNewLeaders);
                yield markWritable(seen.orElse(null));
            }
            case NONE -> context.ledger().partitions().stream().allMatch(this::takesWrites);
        };
        show.run();
        return writable
                && (!expected.otherLeaders() || timeline.reached(Stage.LEADERS_MOVED))
                && (expected.controller() != Controller.ELECTED || timeline.reached(Stage.ELECTED))
                && timeline.markOnce(
                        Stage.RECOVERED,
                        effect == Effect.NONE ? now : lastWritableNanos(),
                        "all " + context.workload().partitions() + " partitions accept writes");
    }

    private boolean takesWrites(PartitionLedger partition) {
        return partition.writableAgainNanos() != 0;
    }

    /**
     * The producer still waits for the silent broker, so a direct write tests whether the new leaders accept writes.
     */
    private void writeToNewLeaders(BrokerView metadata) {
        Map<BrokerAddress, List<PartitionLedger>> byLeader = new HashMap<>();
        for (PartitionLedger ledger : context.ledger().partitions()) {
            BrokerView.PartitionView view = metadata.partitions().get(ledger.partition());
            if (view != null
                    && Collections.disjoint(view.isr(), victimIds)
                    && metadata.live().containsKey(view.leader())
                    && !takesWrites(ledger)) {
                byLeader.computeIfAbsent(metadata.live().get(view.leader()), leader -> new ArrayList<>())
                        .add(ledger);
            }
        }
        context.writer().write(byLeader);
    }

    private void markMetadataChanges(BrokerView metadata, long now) {
        ActiveController controller = metadata.controller();
        boolean watched = context.controllerWatch().isPresent();
        if (!watched
                && victimIds.contains(controllerBefore.brokerId())
                && controller.exists()
                && !victimIds.contains(controller.brokerId())
                && !timeline.reached(Stage.ELECTED)) {
            timeline.mark(Stage.ELECTED, now, controller.brokerId(), TermMarks.text(controllerBefore, controller));
        }
        if (expected.otherLeaders()
                && victimIds.stream()
                        .allMatch(
                                id -> metadata.ledWithout(id, context.workload().partitions()))) {
            timeline.markOnce(
                    Stage.LEADERS_MOVED,
                    now,
                    Units.count(interrupted.size(), "partition") + ", according to broker "
                            + metadata.source().id());
        }
    }

    /**
     * Marks the partitions that have accepted a write since the last call, grouped by leader. Returns whether all of
     * them have. Partitions that the victim only followed count as well: their writes wait until the victim leaves the
     * ISR.
     */
    private boolean markWritable(BrokerView metadata) {
        SortedMap<Integer, List<PartitionLedger>> newByLeader = new TreeMap<>();
        for (PartitionLedger partition : context.ledger().partitions()) {
            if (partition.writableAgainNanos() != 0 && markedWritable.add(partition.partition())) {
                newByLeader
                        .computeIfAbsent(leaderOf(metadata, partition.partition()), leader -> new ArrayList<>())
                        .add(partition);
            }
        }
        newByLeader.forEach(this::markWritable);
        return markedWritable.size() == context.workload().partitions();
    }

    private void markWritable(int leader, List<PartitionLedger> partitions) {
        long last = partitions.stream()
                .mapToLong(PartitionLedger::writableAgainNanos)
                .max()
                .orElseThrow();
        String numbers = partitions.stream()
                .limit(MAX_LISTED_PARTITIONS)
                .map(partition -> Integer.toString(partition.partition()))
                .collect(Collectors.joining(", "));
        int rest = partitions.size() - MAX_LISTED_PARTITIONS;
        timeline.mark(
                Stage.WRITABLE,
                last,
                (partitions.size() == 1 ? "partition " : "partitions ")
                        + numbers
                        + (rest > 0 ? " and " + rest + " more" : "")
                        + (leader < 0 ? "" : ", led by broker " + leader));
    }

    private static int leaderOf(BrokerView metadata, int partition) {
        BrokerView.PartitionView led =
                metadata == null ? null : metadata.partitions().get(partition);
        return led == null ? ActiveController.NO_BROKER : led.leader();
    }

    private long lastWritableNanos() {
        return context.ledger().partitions().stream()
                .mapToLong(PartitionLedger::writableAgainNanos)
                .max()
                .orElse(timeline.killedNanos());
    }
}
