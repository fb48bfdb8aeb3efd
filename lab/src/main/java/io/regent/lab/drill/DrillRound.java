package io.regent.lab.drill;

import io.regent.cli.common.CommandFailure;
import io.regent.cli.node.ActiveController;
import io.regent.lab.drill.fault.Expectation;
import io.regent.lab.drill.fault.Expectation.Controller;
import io.regent.lab.drill.fault.FailureRules;
import io.regent.lab.drill.fault.Fault;
import io.regent.lab.drill.fault.Fault.Effect;
import io.regent.lab.drill.fault.Scene;
import io.regent.lab.drill.fault.Situation;
import io.regent.lab.drill.fault.Stage;
import io.regent.lab.drill.load.Gap;
import io.regent.lab.drill.load.PartitionLedger;
import io.regent.lab.drill.observe.BrokerView;
import io.regent.lab.drill.observe.ConnectionWatch;
import io.regent.lab.drill.report.Moment;
import io.regent.lab.drill.report.RoundResult;
import io.regent.lab.drill.system.BrokerAddress;
import io.regent.lab.drill.system.ClusterUnderTest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.apache.zookeeper.ZooKeeper;

/**
 * One fault with its timeline, until it is undone and all replicas are in sync again.
 *
 * <p>Run once, by the drill's thread. The watches of the connection and of the controller add to the timeline from their own
 * threads.
 */
final class DrillRound implements Scene {
    /** How many partition numbers fit on one line of a timeline. */
    private static final int MAX_LISTED_PARTITIONS = 24;

    /** By then the connection to a dead process has closed. The connection to a lost host may never close. */
    private static final long NOTICE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Up to so many intervals between two records, a gap is the jitter of a healthy cluster. */
    private static final int USUAL_INTERVALS = 4;

    /** A Kafka broker exits after each start until its old session has ended, which takes a few starts. */
    private static final int MAX_STARTS = 30;

    private final DrillContext context;
    private final Step step;
    private final int number;
    private final BrokerView before;
    private final BrokerAddress victim;
    private final ActiveController controllerBefore;
    private final Expectation expected;
    private final List<Integer> interrupted;
    private final Set<Integer> markedWritable = new HashSet<>();
    private final Map<BrokerAddress, Integer> supervisedStarts = new LinkedHashMap<>();
    private FailoverTimeline timeline;
    private int shown;

    /**
     * @param number of the round within its step, from 1 on
     * @param before the cluster before the fault
     * @param rules how soon the cluster notices failures
     */
    DrillRound(
            DrillContext context,
            Step step,
            int number,
            BrokerView before,
            ActiveController controller,
            BrokerAddress victim,
            FailureRules rules) {
        this.context = context;
        this.step = step;
        this.number = number;
        this.before = before;
        this.victim = victim;
        this.controllerBefore = controller;
        this.expected = step.expected(new Situation(rules, victimWasController(), number));
        this.interrupted = before.partitions().entrySet().stream()
                .filter(partition -> partition.getValue().leader() == victim.id())
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    /** The heading of this round. */
    String title() {
        String epoch = controllerBefore.epoch() == ActiveController.UNKNOWN_EPOCH
                ? ""
                : " in epoch " + controllerBefore.epoch();
        String role = victimWasController() ? ", the controller" + epoch : "";
        return step.title(
                number,
                "broker " + victim.id() + role + ", leader of " + interrupted.size() + " of "
                        + context.workload().partitions() + " partitions");
    }

    /** What should happen, for people. */
    String expectation() {
        return "Expected: " + expected.text() + ", as " + expected.rule();
    }

    private boolean victimWasController() {
        return controllerBefore.brokerId() == victim.id();
    }

    RoundResult run() {
        Fault fault = step.fault();
        boolean recovered;
        try (ConnectionWatch witness = new ConnectionWatch(victim, this::connectionClosed)) {
            strike(fault);
            recovered = awaitRecovery();
        } catch (IOException e) {
            throw new CommandFailure(
                    "broker " + victim.id() + " at " + victim.address() + " accepts no connection: " + e.getMessage(),
                    e);
        }
        if (!recovered) {
            context.ledger().noteSilenceUntil(System.nanoTime());
        }
        List<List<Gap>> gapsUntilRecovery = longestGaps();
        context.waiter().sleep(fault.lastsMs());
        recovered &= fault.undo(this);
        context.controllerWatch().ifPresent(watch -> watch.listen(null));
        context.ledger().noteSilenceUntil(System.nanoTime());
        // The producer's requests to a silent broker wait until it answers again. That says nothing of the partition.
        return result(recovered, fault.effect() == Effect.SILENCE ? gapsUntilRecovery : longestGaps());
    }

    private List<List<Gap>> longestGaps() {
        return context.ledger().partitions().stream()
                .map(partition ->
                        partition.roundGaps(USUAL_INTERVALS * context.workload().intervalNanos()))
                .map(gaps -> gaps.stream()
                        .map(gap -> gap.since(timeline.killedNanos()))
                        .toList())
                .toList();
    }

    private RoundResult result(boolean recovered, List<List<Gap>> longestGaps) {
        return new RoundResult(
                step.fault().name(),
                title(),
                brokers().stream().map(BrokerAddress::id).toList(),
                expected,
                victim,
                controllerBefore,
                interrupted,
                timeline.all(),
                longestGaps,
                recovered);
    }

    /** The result of a round without a fault, because the cluster did not recover from a failed log directory. */
    RoundResult givenUp() {
        long now = System.nanoTime();
        timeline = new FailoverTimeline(now);
        timeline.mark(
                Stage.GAVE_UP,
                now,
                "no broker is killed, as the cluster did not recover from the failed log directory");
        show();
        return result(false, longestGaps());
    }

    private void strike(Fault fault) {
        begin();
        fault.strike(this);
        if (fault.effect() != Effect.DEATH) {
            // What was acknowledged until now does not show how the cluster does with the fault.
            context.ledger().died(System.nanoTime());
        }
    }

    @Override
    public ZooKeeper zooKeeperSession() {
        return context.controllerWatch().orElseThrow().client();
    }

    @Override
    public void begin() {
        long now = System.nanoTime();
        timeline = new FailoverTimeline(now);
        FailoverTimeline marks = timeline;
        context.controllerWatch().ifPresent(watch -> watch.listen(new TermMarks(marks, controllerBefore)));
        context.ledger().killed(now);
    }

    private void connectionClosed(long nanos) {
        FailoverTimeline marks = timeline;
        if (marks != null
                && marks.markOnce(
                        Stage.NOTICED, nanos, "a client, whose connection to broker " + victim.id() + " closed")
                && step.fault().effect() == Effect.DEATH) {
            context.ledger().died(nanos);
        }
    }

    private boolean awaitRecovery() {
        boolean recovered = await(this::lookForRecovery);
        if (!recovered) {
            timeline.mark(
                    Stage.GAVE_UP,
                    System.nanoTime(),
                    "not every partition takes writes again after "
                            + context.waiter().timeoutMs() / 1_000 + " s");
        }
        show();
        return recovered;
    }

    private boolean lookForRecovery() {
        Optional<BrokerView> seen = context.observer().observeWithout(victim);
        long now = System.nanoTime();
        seen.ifPresent(metadata -> markMetadataChanges(metadata, now));
        boolean writable = switch (step.fault().effect()) {
            // A dying process may still acknowledge a write or two.
            case DEATH ->
                (timeline.reached(Stage.NOTICED) || now - timeline.killedNanos() > NOTICE_NANOS)
                        && markWritable(seen.orElse(null));
            case SILENCE -> {
                seen.ifPresent(this::writeToNewLeaders);
                yield markWritable(seen.orElse(null));
            }
            case NONE -> context.ledger().partitions().stream().allMatch(this::takesWrites);
        };
        show();
        return writable
                && (!expected.otherLeaders() || timeline.reached(Stage.LEADERS_MOVED))
                && (expected.controller() != Controller.ELECTED || timeline.reached(Stage.ELECTED))
                && timeline.markOnce(
                        Stage.RECOVERED,
                        step.fault().effect() == Effect.NONE ? now : lastWritableNanos(),
                        "all " + context.workload().partitions() + " partitions take writes");
    }

    private boolean takesWrites(PartitionLedger partition) {
        return partition.writableAgainNanos() != 0;
    }

    /** The producer still waits for the silent broker, so somebody else has to find out that others take its writes. */
    private void writeToNewLeaders(BrokerView metadata) {
        for (int partition : interrupted) {
            BrokerView.PartitionView view = metadata.partitions().get(partition);
            PartitionLedger ledger = context.ledger().partition(partition);
            if (view != null
                    && view.leader() != victim.id()
                    && !view.isr().contains(victim.id())
                    && metadata.live().containsKey(view.leader())
                    && !takesWrites(ledger)) {
                context.writer().write(metadata.live().get(view.leader()), ledger);
            }
        }
    }

    private void markMetadataChanges(BrokerView metadata, long now) {
        ActiveController controller = metadata.controller();
        boolean watched = context.controllerWatch().isPresent();
        if (!watched
                && victimWasController()
                && controller.exists()
                && controller.brokerId() != victim.id()
                && !timeline.reached(Stage.ELECTED)) {
            timeline.mark(Stage.ELECTED, now, controller.brokerId(), TermMarks.text(controllerBefore, controller));
        }
        if (expected.otherLeaders()
                && metadata.ledWithout(victim.id(), context.workload().partitions())) {
            timeline.markOnce(
                    Stage.LEADERS_MOVED,
                    now,
                    interrupted.size() + " partitions, by the metadata of broker "
                            + metadata.source().id());
        }
    }

    /**
     * Marks the partitions that have taken a write since the last call, grouped by leader. Returns whether all of them have.
     * Partitions that the victim only followed count as well: their writes wait until the victim leaves the ISR.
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

    @Override
    public ClusterUnderTest cluster() {
        return context.cluster();
    }

    @Override
    public BrokerAddress victim() {
        return victim;
    }

    @Override
    public List<BrokerAddress> brokers() {
        return before.live().values().stream()
                .sorted(Comparator.comparing(BrokerAddress::id))
                .toList();
    }

    @Override
    public String topic() {
        return context.workload().topic();
    }

    @Override
    public int round() {
        return number;
    }

    @Override
    public void mark(Stage stage, String text) {
        timeline.mark(stage, markNanos(), text);
        show();
    }

    @Override
    public void mark(Stage stage, BrokerAddress broker, String text) {
        timeline.mark(stage, markNanos(), broker.id(), text);
        show();
    }

    /** The first mark is the fault itself, even if a watch has seen its effect before the call returned that caused it. */
    private long markNanos() {
        return shown == 0 ? timeline.killedNanos() : System.nanoTime();
    }

    @Override
    public void pause() {
        sleep(step.pauseMs());
    }

    @Override
    public void sleep(long ms) {
        context.waiter().sleep(ms);
    }

    @Override
    public void damageLogs(List<BrokerAddress> down, Runnable damage) {
        new DestroyedRecords(context, before, down).noteDuring(damage);
    }

    @Override
    public void startSupervised(BrokerAddress broker) {
        boolean again = supervisedStarts.merge(broker, 1, Integer::sum) > 1;
        mark(Stage.RESTARTED, broker, cluster().restart(broker) + (again ? ", after it had exited" : ""));
    }

    private void restartExitedBrokers() {
        supervisedStarts.keySet().stream()
                .filter(broker -> supervisedStarts.get(broker) < MAX_STARTS
                        && !cluster().nodes().runs(broker))
                .toList()
                .forEach(this::startSupervised);
    }

    @Override
    public boolean await(BooleanSupplier condition) {
        return context.waiter().await(() -> {
            restartExitedBrokers();
            return condition.getAsBoolean();
        });
    }

    @Override
    public boolean awaitInSync(BrokerAddress broker) {
        boolean inSync = await(() -> {
            boolean rejoined = witnessOf(broker)
                    .filter(metadata ->
                            metadata.inSync(broker.id(), context.workload().partitions()))
                    .isPresent();
            show();
            return rejoined;
        });
        mark(
                inSync ? Stage.REJOINED : Stage.GAVE_UP,
                broker,
                "broker " + broker.id()
                        + (inSync
                                ? ", of every partition that it holds"
                                : " is not back in the ISR after "
                                        + context.waiter().timeoutMs() / 1_000 + " s"));
        return inSync;
    }

    /** The metadata of another broker, if the cluster has one. */
    private Optional<BrokerView> witnessOf(BrokerAddress broker) {
        return before.live().size() == 1
                ? context.observer().observe()
                : context.observer().observeWithout(broker);
    }

    private void show() {
        List<Moment> added = timeline.since(shown);
        shown += added.size();
        added.forEach(context.view()::moment);
    }
}
