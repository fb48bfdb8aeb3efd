package io.regent.lab.drill;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.Units;
import io.regent.admin.connect.ActiveController;
import io.regent.lab.drill.fault.DrainOutcome;
import io.regent.lab.drill.fault.Expectation;
import io.regent.lab.drill.fault.FailureRules;
import io.regent.lab.drill.fault.Fault;
import io.regent.lab.drill.fault.Fault.Effect;
import io.regent.lab.drill.fault.LostSite;
import io.regent.lab.drill.fault.RollingRestart;
import io.regent.lab.drill.fault.Scene;
import io.regent.lab.drill.fault.Situation;
import io.regent.lab.drill.fault.Stage;
import io.regent.lab.drill.fault.TwoKills;
import io.regent.lab.drill.load.DrillClients;
import io.regent.lab.drill.load.Gap;
import io.regent.lab.drill.observe.AllPartitions;
import io.regent.lab.drill.observe.BrokerView;
import io.regent.lab.drill.observe.ConnectionWatch;
import io.regent.lab.drill.observe.ControllerWatch;
import io.regent.lab.drill.report.RoundResult;
import io.regent.lab.drill.report.TimelineEvent;
import io.regent.lab.drill.system.BrokerAddress;
import io.regent.lab.drill.system.ClusterUnderTest;
import io.regent.lab.drill.system.Ensemble;
import io.regent.lab.drill.system.OwnCluster;
import io.regent.lab.drill.system.Site;
import java.io.IOException;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import org.apache.curator.framework.CuratorFramework;

/**
 * One fault with its timeline, until it is undone, all replicas are in sync again and the leaders are back.
 *
 * <p>After the fault, the drill elects the preferred leaders and marks {@link Stage#LEADERS_BACK}, if it runs
 * applications and can restart brokers. The time limit covers such elections only in a rolling restart. A broker may
 * take five minutes to stop, and {@code --timeout} bounds every other wait.
 *
 * <p>Run once, by the drill's thread. The watches of the connection and of the controller add to the timeline from
 * their own threads.
 */
final class DrillRound implements Scene {
    /** A gap of up to this many intervals between records is normal jitter in a healthy cluster. */
    private static final int USUAL_INTERVALS = 4;

    /** A Kafka broker exits after each start until its old session has ended, which takes a few starts. */
    private static final int MAX_STARTS = 30;

    private final DrillContext context;
    private final DrillStep step;
    private final int number;
    private final BrokerView before;
    private final Casualties casualties;
    private final BrokerAddress victim;
    private final ActiveController controllerBefore;
    private final Expectation expected;
    private final OptionalLong sessionTimeoutMs;
    private final List<Integer> interrupted;
    private final Map<BrokerAddress, Integer> supervisedStarts = new LinkedHashMap<>();
    private volatile FailoverTimeline timeline;
    private int shown;
    private Optional<DrainOutcome> drain = Optional.empty();

    /**
     * @param number the round's number within its step, starting at 1
     * @param before the cluster before the fault
     * @param rules how soon the cluster notices failures
     */
    DrillRound(
            DrillContext context,
            DrillStep step,
            int number,
            BrokerView before,
            ActiveController controller,
            Casualties casualties,
            FailureRules rules) {
        this.context = context;
        this.step = step;
        this.number = number;
        this.before = before;
        this.casualties = casualties;
        this.victim = casualties.victim();
        this.controllerBefore = controller;
        Situation situation = new Situation(
                rules,
                victimWasController(),
                number,
                casualties.includesZooKeeperLeader()
                        ? Optional.of(cluster().nodes().ensemble().times())
                        : Optional.empty());
        this.expected = step.expected(situation);
        // The user's own limit says nothing about how the cluster notices the fault.
        this.sessionTimeoutMs =
                rules.sessionTimeoutMs(step.fault(), step.fault().expected(situation));
        this.interrupted = before.partitions().entrySet().stream()
                .filter(partition ->
                        site().brokers().contains(partition.getValue().leader()))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    /** The heading of this round. */
    String title() {
        String epoch = controllerBefore.epoch() == ActiveController.UNKNOWN_EPOCH
                ? ""
                : " in epoch " + controllerBefore.epoch();
        String role = victimWasController()
                ? (site().brokers().size() == 1 ? ", the controller" : ", among them the controller") + epoch
                : "";
        return step.title(
                number,
                casualties.brokersText() + role + ", leader of " + interrupted.size() + " of "
                        + Units.count(context.workload().partitions(), "partition") + casualties.serversText());
    }

    /** The expected outcome, as a sentence. */
    String expectation() {
        return "Expected: " + expected.text() + ", because " + expected.rule();
    }

    private boolean victimWasController() {
        return site().brokers().contains(controllerBefore.brokerId());
    }

    /** Injects the fault, and leaves it in place. Returns whether all partitions accept writes again in time. */
    boolean failOver() {
        try (ConnectionWatch connection =
                new ConnectionWatch(context.cluster().clients(), victim, this::connectionClosed)) {
            strike(step.fault());
            try (EnsembleMarks marks = casualties.zooKeeperLeader().isPresent() ? watchEnsemble() : null) {
                return awaitRecovery();
            }
        } catch (IOException e) {
            throw new CommandFailure(
                    "broker " + victim.id() + " at " + victim.address() + " does not accept connections: "
                            + e.getMessage(),
                    e);
        }
    }

    /** Undoes the fault, given the result of {@link #failOver}. */
    RoundResult finish(boolean recovered) {
        Fault fault = step.fault();
        if (!recovered) {
            context.ledger().noteSilenceUntil(System.nanoTime());
        }
        List<List<Gap>> gapsUntilRecovery = longestGaps();
        long recoveredNanos = System.nanoTime();
        context.waiter().sleep(fault.lastsMs());
        if (recovered) {
            context.applications().awaitFailover(fault, recoveredNanos);
        }
        recovered &= fault.undo(this);
        context.controllerWatch().ifPresent(watch -> watch.listen(null));
        context.ledger().noteSilenceUntil(System.nanoTime());
        // The producer's requests to a silent broker wait until it responds again, so later gaps are not outages.
        List<List<Gap>> gaps = fault.effect() == Effect.SILENCE ? gapsUntilRecovery : longestGaps();
        if (recovered) {
            bringLeadersBack();
        }
        return result(recovered, gaps);
    }

    /** For an application, a fault is over only when the leaders are back. The fault's limit does not apply to this. */
    private void bringLeadersBack() {
        if (context.applications().isEmpty()
                || !cluster().canRestart()
                || timeline.reached(Stage.LEADERS_BACK)
                || timeline.reached(Stage.GAVE_UP)) {
            return;
        }
        if (electPreferredLeaders()) {
            mark(Stage.LEADERS_BACK, "the preferred replicas lead");
        } else {
            context.view().println("Some partitions are not led by their preferred replicas");
        }
    }

    /** In a user's cluster, only the leaders of the drill's own topics move. */
    @Override
    public boolean electPreferredLeaders() {
        if (cluster() instanceof OwnCluster) {
            AllPartitions all = new AllPartitions(cluster().clients());
            BrokerAddress source =
                    context.observer().observe().map(BrokerView::source).orElse(victim);
            return await(() -> all.balance(source));
        }
        DrillClients own = new DrillClients(
                cluster().clients(), context.workload(), context.applications().topics());
        return await(() -> own.electPreferredLeaders().isEmpty());
    }

    private EnsembleMarks watchEnsemble() {
        Ensemble ensemble = cluster().nodes().ensemble();
        ControllerWatch watch = context.controllerWatch().orElseThrow();
        return new EnsembleMarks(
                        ensemble,
                        casualties.survivorsOf(ensemble),
                        casualties.zooKeeperLeader().orElseThrow(),
                        timeline,
                        server -> watch.moveTo(ensemble.connectString(server)),
                        watch::commitEmptyTransaction)
                .start();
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
                recovered && !timeline.reached(Stage.GAVE_UP),
                drain,
                recovered ? sessionTimeoutMs : OptionalLong.empty());
    }

    /** The result of a round without a fault, because the cluster did not recover from a failed log directory. */
    RoundResult givenUp() {
        long now = System.nanoTime();
        timeline = new FailoverTimeline(now);
        timeline.mark(
                Stage.GAVE_UP,
                now,
                "no broker was killed, because the cluster did not recover from the failed log directory");
        show();
        return result(false, longestGaps());
    }

    private void strike(Fault fault) {
        begin();
        fault.strike(this);
        if (fault.effect() != Effect.DEATH) {
            // What was acknowledged until now does not show how the cluster handles the fault.
            context.ledger().died(System.nanoTime());
        }
    }

    @Override
    public CuratorFramework zooKeeperSession() {
        return context.controllerWatch().orElseThrow().curator();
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
        if (marks == null) {
            return;
        }
        // Update the ledger first, because the recovery detector trusts the ledger as soon as the mark appears.
        if (step.fault().effect() == Effect.DEATH) {
            context.ledger().died(nanos);
        }
        marks.markOnce(Stage.NOTICED, nanos, "by a client: its connection to broker " + victim.id() + " closed");
    }

    private boolean awaitRecovery() {
        if (step.fault() instanceof RollingRestart && timeline.reached(Stage.GAVE_UP)) {
            // The controller may not have had its turn, so no election would end the wait.
            return false;
        }
        RecoveryDetector detector = new RecoveryDetector(
                context,
                timeline,
                step.fault().effect(),
                expected,
                casualties.brokersIn(before),
                controllerBefore,
                interrupted);
        boolean recovered = await(() -> detector.poll(this::show));
        if (!recovered) {
            timeline.mark(
                    Stage.GAVE_UP,
                    System.nanoTime(),
                    "some partitions still do not accept writes after "
                            + context.waiter().timeoutMs() / 1_000 + " s");
        }
        show();
        return recovered;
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
    public Expectation expected() {
        return expected;
    }

    @Override
    public Site site() {
        return casualties.site();
    }

    @Override
    public Optional<BrokerAddress> killedBefore() {
        return casualties.killedBefore();
    }

    @Override
    public BrokerAddress awaitController() {
        ActiveController[] last = new ActiveController[1];
        boolean elected = await(() -> {
            last[0] = context.controllerWatch().orElseThrow().controller();
            return last[0].exists();
        });
        if (!elected) {
            throw new CommandFailure(
                    "no controller was elected within " + context.waiter().timeoutMs() / 1_000 + " s");
        }
        return before.live().get(last[0].brokerId());
    }

    @Override
    public void drained(DrainOutcome outcome) {
        drain = Optional.of(outcome);
    }

    @Override
    public List<BrokerAddress> brokers() {
        return before.live().values().stream()
                .sorted(Comparator.comparingInt(BrokerAddress::id))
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
        timeline.mark(stage, markNanos(stage), text);
        show();
    }

    @Override
    public void mark(Stage stage, BrokerAddress broker, String text) {
        timeline.mark(stage, markNanos(stage), broker.id(), text);
        show();
    }

    /** The first mark is the fault itself, even if a watch saw its effect before the call that caused it returned. */
    private long markNanos(Stage stage) {
        boolean failsWithTheFirst = (step.fault() instanceof LostSite || step.fault() instanceof TwoKills)
                && (stage == Stage.KILLED || stage == Stage.FAULT);
        return shown == 0 || failsWithTheFirst ? timeline.killedNanos() : System.nanoTime();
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
        mark(Stage.RESTARTED, broker, cluster().restart(broker) + (again ? ", because it had exited" : ""));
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
    public boolean awaitDeclaredDead(BrokerAddress broker) {
        boolean dead = await(() -> metadataAbout(broker)
                .filter(metadata -> !metadata.live().containsKey(broker.id()))
                .isPresent());
        if (!dead) {
            mark(
                    Stage.GAVE_UP,
                    broker,
                    "broker " + broker.id() + " still counts as live after "
                            + context.waiter().timeoutMs() / 1_000 + " s");
        }
        return dead;
    }

    @Override
    public boolean awaitInSync(BrokerAddress broker) {
        AllPartitions all = new AllPartitions(cluster().clients());
        // A rolling restart must not stop the next broker while any topic lacks this one.
        boolean allTopics = step.fault() instanceof RollingRestart
                || context.applications().past().isPresent();
        boolean inSync = await(() -> {
            boolean rejoined = metadataAbout(broker)
                    .filter(metadata ->
                            metadata.inSync(broker.id(), context.workload().partitions()))
                    .filter(metadata -> !allTopics || all.inSync(metadata.source(), broker.id()))
                    .isPresent();
            show();
            return rejoined;
        });
        mark(
                inSync ? Stage.REJOINED : Stage.GAVE_UP,
                broker,
                "broker " + broker.id()
                        + (inSync
                                ? ", for all of its partitions"
                                : " is not back in the ISR after "
                                        + context.waiter().timeoutMs() / 1_000 + " s"));
        return inSync;
    }

    /** The metadata of another broker, if the cluster has one. */
    private Optional<BrokerView> metadataAbout(BrokerAddress broker) {
        return before.live().size() == 1
                ? context.observer().observe()
                : context.observer()
                        .observeWithout(
                                site().brokers().contains(broker.id())
                                        ? casualties.brokersIn(before)
                                        : List.of(broker));
    }

    private void show() {
        List<TimelineEvent> added = timeline.since(shown);
        shown += added.size();
        added.forEach(context.view()::moment);
    }
}
