package io.regent.lab.drill;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.Units;
import io.regent.admin.connect.ActiveController;
import io.regent.lab.drill.fault.FailureRules;
import io.regent.lab.drill.fault.LostSite;
import io.regent.lab.drill.fault.PowerCut;
import io.regent.lab.drill.fault.TwoKills;
import io.regent.lab.drill.fault.Victim;
import io.regent.lab.drill.load.Acks;
import io.regent.lab.drill.load.DirectWriter;
import io.regent.lab.drill.load.DrillClients;
import io.regent.lab.drill.load.DrillWorkload;
import io.regent.lab.drill.load.LiveConsumer;
import io.regent.lab.drill.load.LoadGenerator;
import io.regent.lab.drill.load.ReadBack;
import io.regent.lab.drill.load.RecordAudit;
import io.regent.lab.drill.load.Verifier;
import io.regent.lab.drill.load.WriteLedger;
import io.regent.lab.drill.observe.BrokerView;
import io.regent.lab.drill.observe.ClusterObserver;
import io.regent.lab.drill.observe.ControllerWatch;
import io.regent.lab.drill.report.DrillResult;
import io.regent.lab.drill.report.RoundResult;
import io.regent.lab.drill.system.BrokerAddress;
import io.regent.lab.drill.system.ClusterUnderTest;
import io.regent.lab.drill.transfer.TransferLoad;
import io.regent.lab.drill.transfer.TransferVerdict;
import io.regent.lab.group.CoordinatorLookup;
import io.regent.lab.group.DrilledGroups;
import io.regent.lab.group.GroupVerdict;
import io.regent.lab.report.AuditFigure;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.common.Node;

/**
 * Runs a drill: creates its topic, injects faults under load, and compares the acknowledged records with the log.
 *
 * <p>Run once, by one thread.
 */
public final class Drill {
    /** How long the consumer group may take to reach the end of the log after the last write. */
    private static final long CATCH_UP_MS = 30_000;

    /** A pause after each fault, so that each gap between writes belongs to a single fault. */
    private static final long QUIET_MS = 1_000;

    /** How long Ctrl-C waits for the clients to close. */
    private static final long CANCEL_TIMEOUT_S = 30;

    private final ClusterUnderTest cluster;
    private final DrillWorkload workload;
    private final DrillPlan plan;
    private final DrillView view;
    private final DrillClients kafka;
    private final ConditionWaiter waiter;
    private final Applications applications;
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile boolean hasTopics;
    private volatile boolean cancelled;

    /** A drill that shows only the heading of each round, when its fault is about to happen. */
    public static Drill quiet(
            ClusterUnderTest cluster, DrillWorkload workload, DrillPlan plan, Consumer<String> headings) {
        return new Drill(cluster, workload, plan, ApplicationPlan.NONE, new HeadingsView(headings));
    }

    Drill(ClusterUnderTest cluster, DrillWorkload workload, DrillPlan plan, ApplicationPlan usage, DrillView view) {
        this.cluster = cluster;
        this.workload = workload;
        this.plan = plan;
        this.view = view;
        this.waiter = new ConditionWaiter(plan.timeoutMs(), this::tick);
        this.applications = new Applications(cluster, workload, usage, waiter, view);
        this.kafka = new DrillClients(cluster.clients(), workload, applications.topics());
    }

    /** @throws CommandFailure when the drill cannot run; failures of the cluster are in the result instead */
    public DrillResult run() {
        try (applications) {
            return runRounds();
        } finally {
            ended.countDown();
        }
    }

    private void tick() {
        if (cancelled) {
            throw new CommandFailure("interrupted");
        }
        view.tick();
    }

    private DrillResult runRounds() {
        view.println("Drill on " + cluster.description());
        requireReachable();
        applications.writePast();
        kafka.createTopics();
        hasTopics = true;
        view.println("Topic " + workload.topic() + ": " + Units.count(workload.partitions(), "partition") + ", "
                + Units.count(workload.replicationFactor(), "replica") + ", min.insync.replicas "
                + workload.minInsyncReplicas());
        view.println("Load: " + workload.recordsPerSecond() + " records/s with acks=" + workload.acks()
                + (workload.acks().isIdempotent() ? ", idempotent" : ""));
        WriteLedger ledger = new WriteLedger(workload.partitions());
        try (ClusterObserver observer = new ClusterObserver(cluster.clients(), cluster.voters(), workload.topic());
                ControllerWatch watch = cluster.zooKeeper()
                        .map(connect -> new ControllerWatch(
                                connect, cluster.clientSettings().zooKeeper()))
                        .orElse(null);
                LoadGenerator load = new LoadGenerator(kafka.producer(workload.acks()), workload, ledger);
                DirectWriter writer = new DirectWriter(cluster.clients(), workload);
                LiveConsumer consumer = new LiveConsumer(kafka.groupConsumer(), workload);
                TransferLoad transfers =
                        workload.transactions() ? new TransferLoad(cluster.clients(), workload.topic()) : null;
                DrilledGroups groups = workload.consumerGroups()
                        ? new DrilledGroups(cluster.clients(), workload.topic(), workload.partitions())
                        : null) {
            DrillContext context = new DrillContext(
                    cluster,
                    workload,
                    ledger,
                    observer,
                    Optional.ofNullable(watch),
                    writer,
                    applications,
                    waiter,
                    view);
            awaitHealth(context);
            startLoad(ledger, load, consumer);
            Optional.ofNullable(transfers).ifPresent(this::startTransfers);
            Optional.ofNullable(groups).ifPresent(this::startGroups);
            applications.start();
            Optional<GroupVerdict> ofGroups = Optional.empty();
            List<RoundResult> rounds = new ArrayList<>();
            for (DrillStep step : plan.steps()) {
                for (int number = 1; number <= step.rounds() && mayContinue(rounds, ofGroups); number++) {
                    rounds.add(round(context, step, number));
                    ofGroups = Optional.ofNullable(groups).map(this::checkGroups);
                }
            }
            return finish(ledger, load, consumer, Optional.ofNullable(transfers), ofGroups, rounds);
        }
    }

    /** Ends the drill and deletes the topics that it has created, for a cluster that outlives it. Any thread. */
    public void deleteTopics() {
        cancelled = true;
        try {
            // A client that is still running would auto-create the topics again.
            var _ = ended.await(CANCEL_TIMEOUT_S, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (hasTopics) {
            kafka.deleteTopics();
        }
    }

    private void requireReachable() {
        try (ClusterObserver observer = new ClusterObserver(cluster.clients(), cluster.voters(), workload.topic())) {
            if (observer.observe().isEmpty()) {
                throw new CommandFailure(observer.whyNoResponse());
            }
        }
    }

    /** If the cluster did not recover, nothing more is done to it. */
    private static boolean mayContinue(List<RoundResult> rounds, Optional<GroupVerdict> groups) {
        return (rounds.isEmpty() || rounds.getLast().recovered())
                && groups.flatMap(GroupVerdict::failure).isEmpty();
    }

    private void startLoad(WriteLedger ledger, LoadGenerator load, LiveConsumer consumer) {
        consumer.start();
        load.start();
        view.load(new Status(ledger, consumer));
        boolean flows = waiter.await(() -> ledger.allAcknowledgedSomething() && consumer.distinct() > 0);
        if (!flows) {
            String error = load.lastError().isEmpty() ? consumer.lastError() : load.lastError();
            throw new CommandFailure("cannot produce and consume records, even before the first fault"
                    + (error.isEmpty() ? "" : ": " + error));
        }
    }

    private void startTransfers(TransferLoad transfers) {
        view.paragraph("Transactions: " + TransferLoad.DESCRIPTION);
        transfers.start(waiter::await);
    }

    private void startGroups(DrilledGroups groups) {
        view.paragraph("Groups: " + DrilledGroups.DESCRIPTION);
        groups.start(waiter::await);
    }

    private GroupVerdict checkGroups(DrilledGroups groups) {
        GroupVerdict verdict = groups.check(waiter::await);
        if (plan.rounds() > 1 || !verdict.passed()) {
            view.println("");
            view.println("Groups, after " + Units.count(verdict.get(AuditFigure.COORDINATOR_CHANGES), "change")
                    + " of the coordinator: " + verdict.text());
        }
        return verdict;
    }

    private RoundResult round(DrillContext context, DrillStep step, int number) {
        BrokerView healthy = awaitHealth(context);
        context.writer().connect(healthy.live().values());
        balance();
        applications.balance(healthy.source());
        Optional<Casualties> site = step.fault() instanceof LostSite fault
                ? Optional.of(prepare(context, fault, step.victim().siteIn(number)))
                : Optional.empty();
        awaitProducer(context.ledger());
        if (step.fault() instanceof PowerCut) {
            context.cluster().nodes().assumeFlushed();
        }
        applications.runWithoutFault(step.pauseMs());
        BrokerView before = awaitHealth(context);
        ActiveController controller =
                context.controllerWatch().map(ControllerWatch::controller).orElse(before.controller());
        Casualties casualties = site.orElseGet(() -> casualties(step, number, before, controller));
        BrokerAddress victim = casualties.victim();
        boolean recovered = !step.diskFailsIn(number) || new LogDirFault(context, victim).run();
        RoundResult result;
        if (recovered && step.fault() instanceof TwoKills kills && !kills.together()) {
            DrillRound first =
                    announce(context, step.preparation(TwoKills.KILL), number, before, controller, casualties);
            result = first.failOver() ? killSuccessor(context, step, number, victim) : first.finish(false);
        } else {
            DrillRound round = announce(context, step, number, before, controller, casualties);
            result = recovered ? round.finish(round.failOver()) : round.givenUp();
        }
        List<String> pauses = applications.endRound(result);
        if (plan.rounds() > 1) {
            pauses.forEach(view::paragraph);
        }
        waiter.sleep(QUIET_MS);
        if (site.isPresent() && result.recovered()) {
            context.controllerWatch()
                    .ifPresent(watch -> watch.moveTo(cluster.zooKeeper().orElseThrow()));
        }
        return result;
    }

    private Casualties casualties(DrillStep step, int number, BrokerView before, ActiveController controller) {
        BrokerAddress victim = choose(step.victim().in(number), before, controller);
        return step.fault() instanceof TwoKills kills && kills.together()
                ? Casualties.together(victim, choose(new Victim.Follower(), before, controller))
                : Casualties.of(victim);
    }

    private RoundResult killSuccessor(DrillContext context, DrillStep step, int number, BrokerAddress dead) {
        applications.runWithoutFault(step.pauseMs());
        BrokerView[] last = new BrokerView[1];
        boolean succeeded = waiter.await(() -> {
            last[0] = context.observer().observeWithout(dead).orElse(null);
            return last[0] != null
                    && last[0].controller().exists()
                    && last[0].controller().brokerId() != dead.id();
        });
        if (!succeeded) {
            throw new CommandFailure("no broker names an active controller, so the second kill is not injected");
        }
        ActiveController controller =
                context.controllerWatch().map(ControllerWatch::controller).orElse(last[0].controller());
        Casualties successor = casualties(step, number, last[0], controller).after(dead);
        DrillRound round = announce(context, step, number, last[0], controller, successor);
        return round.finish(round.failOver());
    }

    /** Creates a round, and shows its heading and what is expected. */
    private DrillRound announce(
            DrillContext context,
            DrillStep step,
            int number,
            BrokerView before,
            ActiveController controller,
            Casualties casualties) {
        // This also moves the observer's connection to a survivor before the clock starts.
        BrokerView atFault =
                context.observer().observeWithout(casualties.brokersIn(before)).orElse(before);
        FailureRules rules = new FailureRules(
                DrillClients.settingsOf(cluster.clients(), casualties.victim().id()),
                before.live().size() + (casualties.killedBefore().isPresent() ? 1 : 0),
                context.workload().replicationFactor(),
                context.workload().minInsyncReplicas());
        DrillRound round = new DrillRound(context, step, number, atFault, controller, casualties, rules);
        view.round(round.title());
        view.paragraph(round.expectation());
        view.println("");
        return round;
    }

    private Casualties prepare(DrillContext context, LostSite fault, Victim who) {
        BrokerView before = awaitHealth(context);
        SiteSetup setup = new SiteSetup(context, fault, before);
        return who instanceof Victim.Roles roles
                ? setup.prepare(roles)
                : setup.prepare(choose(who, before, before.controller()).id());
    }

    /**
     * After a cut, the producer may wait for TCP to retransmit long after the cluster has healed. That wait is no part
     * of the next fault.
     */
    private void awaitProducer(WriteLedger ledger) {
        ledger.killed(System.nanoTime());
        if (!waiter.await(
                () -> ledger.partitions().stream().allMatch(partition -> partition.writableAgainNanos() != 0))) {
            throw new CommandFailure("not every partition accepts writes, so the next fault is not injected");
        }
    }

    /** Moves leaders back to the preferred replicas, or the last victim would lead nothing at the next fault. */
    private void balance() {
        List<String> error = new ArrayList<>();
        boolean balanced = waiter.await(() -> {
            error.clear();
            kafka.electPreferredLeaders().ifPresent(error::add);
            return error.isEmpty();
        });
        if (!balanced) {
            throw new CommandFailure(
                    "cannot elect the preferred leaders of " + workload.topic() + ": " + error.getFirst());
        }
    }

    private BrokerView awaitHealth(DrillContext context) {
        BrokerView[] last = new BrokerView[1];
        boolean healthy = waiter.await(() -> {
            last[0] = context.observer().observe().orElse(null);
            return last[0] != null && last[0].healthy(workload.partitions());
        });
        if (!healthy) {
            throw new CommandFailure(
                    last[0] == null
                            ? context.observer().whyNoResponse()
                            : "the cluster is not healthy, so the next fault is not injected: "
                                    + (last[0].controller().exists()
                                            ? "not every replica of " + workload.topic() + " is in sync"
                                            : "there is no active controller"));
        }
        return last[0];
    }

    private int coordinator() {
        CoordinatorLookup lookup = new CoordinatorLookup(cluster.clients(), workload.group());
        List<Node> found = new ArrayList<>();
        if (!waiter.await(() -> lookup.find().map(found::add).isPresent())) {
            throw new CommandFailure("cannot choose a victim: group " + workload.group() + " has no coordinator");
        }
        return found.getFirst().id();
    }

    private BrokerAddress choose(Victim who, BrokerView before, ActiveController controller) {
        int id = switch (who) {
            case Victim.Controller c -> controller.brokerId();
            case Victim.Leader l -> before.partitions().get(0).leader();
            case Victim.Follower f ->
                before.leadsMostBesides(controller.brokerId())
                        .orElseThrow(() -> new CommandFailure(
                                "cannot choose a follower as victim: the controller is the only live broker"));
            case Victim.Coordinator c -> coordinator();
            case Victim.Broker broker -> broker.id();
            case Victim.Roles roles -> throw new IllegalStateException("only a host or a rack has roles");
            case Victim.Each each -> throw new IllegalStateException("a round has one kind of victim");
        };
        BrokerAddress victim = before.live().get(id);
        if (victim == null) {
            throw new CommandFailure("broker " + id + " is not one of the live brokers "
                    + before.live().keySet().stream().sorted().toList());
        }
        return victim;
    }

    /**
     * Ends each partition with a record that has {@code acks=all}. Consumers do not see records that only the leader
     * has, so the last ones would otherwise count as lost.
     */
    private void awaitReplication(WriteLedger ledger) {
        try (LoadGenerator last = new LoadGenerator(kafka.producer(Acks.ALL), workload, ledger)) {
            last.start();
            last.finish();
        }
    }

    private DrillResult finish(
            WriteLedger ledger,
            LoadGenerator load,
            LiveConsumer consumer,
            Optional<TransferLoad> transfers,
            Optional<GroupVerdict> groups,
            List<RoundResult> rounds) {
        // After one successful round, the reading is too short to need an announcement.
        if (rounds.size() > 1 || !rounds.getLast().recovered()) {
            view.println("");
            view.println("Reading all records back");
        }
        applications.close();
        load.finish();
        if (workload.acks() == Acks.LEADER) {
            awaitReplication(ledger);
        }
        view.load(null);
        Optional<TransferVerdict> transferred = transfers.map(running -> running.finish(waiter::await));
        ReadBack readBack = kafka.readBack(this::tick);
        RecordAudit verdict = Verifier.verify(ledger.writes(), readBack);
        long inLog = ledger.partitions().stream()
                .mapToLong(partition -> readBack.distinct(partition.partition()))
                .sum();
        waiter.await(() -> consumer.distinct() >= inLog, CATCH_UP_MS);
        return new DrillResult(
                cluster.description()
                        + applications
                                .past()
                                .map(past -> ", with " + past.description())
                                .orElse(""),
                cluster.clientSettings().description(),
                workload,
                List.copyOf(rounds),
                longestGaps(rounds),
                verdict,
                consumer.distinct(),
                transferred,
                groups,
                applications.results());
    }

    /**
     * The longest gap of each partition, without the gaps that the drill itself causes between faults by moving
     * leaders.
     */
    private List<Long> longestGaps(List<RoundResult> rounds) {
        List<List<Long>> byRound =
                rounds.stream().map(RoundResult::longestGapsNanos).toList();
        return IntStream.range(0, workload.partitions())
                .mapToObj(partition -> byRound.stream()
                        .map(gaps -> gaps.get(partition))
                        .max(Comparator.naturalOrder())
                        .orElse(0L))
                .toList();
    }

    private record Status(WriteLedger ledger, LiveConsumer consumer) implements DrillView.LoadStatus {
        @Override
        public long consumed() {
            return consumer.distinct();
        }
    }
}
