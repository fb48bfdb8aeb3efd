package io.regent.broker.cluster;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Sets;
import io.regent.broker.BrokerConfig;
import io.regent.broker.RegentConfigs;
import io.regent.controller.healing.Damage;
import io.regent.controller.healing.HealingDecision;
import io.regent.controller.healing.HealingPlans;
import io.regent.controller.healing.HealingSettings;
import io.regent.controller.loop.ControllerNode;
import io.regent.controller.loop.LoopStatus;
import io.regent.controller.plan.Proposal;
import io.regent.controller.threads.EssentialThreads;
import io.regent.controller.zk.registry.OperationZnodes;
import io.regent.metadata.BrokerDisks;
import io.regent.metadata.BrokerMarks;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.HealingReport;
import io.regent.metadata.HealingReport.Estimate;
import io.regent.metadata.HealingReport.Verdict;
import io.regent.metadata.Move;
import io.regent.metadata.Plan;
import io.regent.metadata.PlanHead;
import io.regent.metadata.ZnodeCopy;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out what {@link HealingDecision} decides, while this node is the active controller. It reads the controller's last image, and
 * does not use ZooKeeper while all replicas are online.
 *
 * <p>Its own thread owns its state, so planning never delays the controller.
 */
public final class Healer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Healer.class);

    private static final long CHECK_MS = 500;

    /** Sizes and free space change without an event, so a plan is computed again after this time. */
    private static final Duration MAX_ESTIMATE_AGE = Duration.ofMinutes(5);

    /** Keeps a lasting fault from filling the log. */
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(10);

    /** Longer than the timeouts of the requests for sizes. */
    private static final long DISKS_TIMEOUT_MS = 120_000;

    /** All that a plan depends on, apart from sizes. */
    private record Inputs(
            Damage damage, BrokerMarks marks, SortedSet<Integer> brokers, boolean areDue, Optional<String> openPlanId) {
        Inputs withOpenPlan(String id) {
            return new Inputs(damage, marks, brokers, areDue, Optional.of(id));
        }
    }

    private record Planned(Inputs inputs, Estimate estimate) {}

    /** What one check has read from ZooKeeper. */
    private record Read(OperationZnodes.Stored operations, ZnodeCopy<HealingReport> report) {
        HealingReport before() {
            return report.content().orElse(HealingReport.NONE);
        }
    }

    private final HealingSettings settings;
    private final ControllerNode node;
    private final OperationZnodes znodes;
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(EssentialThreads.current()
                    .watching(Thread.ofPlatform().daemon().name("healing").factory()));

    private int term = -1;

    /** Weak, so that a node that resigns does not keep its image. */
    private WeakReference<ClusterImage> examined = new WeakReference<>(ClusterImage.EMPTY);

    private Damage lastDamage = Damage.of(ClusterImage.EMPTY);

    /** Whether the stored report of this term is known to list no dead broker. */
    private boolean isIdle;

    private Optional<Planned> planned = Optional.empty();

    /** Since the term began or the last plan was computed. */
    private final Stopwatch sincePlanning = Stopwatch.createUnstarted();

    private final Stopwatch sinceElection = Stopwatch.createUnstarted();

    Healer(HealingSettings settings, ControllerNode node, OperationZnodes znodes) {
        this.settings = settings;
        this.node = node;
        this.znodes = znodes;
    }

    public static HealingSettings settingsOf(BrokerConfig config) {
        return new HealingSettings(
                config.getBoolean(RegentConfigs.HEALING_ENABLE_CONFIG),
                config.getLong(RegentConfigs.HEALING_DELAY_MS_CONFIG),
                config.getInt(RegentConfigs.HEALING_MAX_DEAD_BROKERS_CONFIG),
                config.getLong(RegentConfigs.HEALING_BYTES_PER_SECOND_CONFIG));
    }

    public void start() {
        EssentialThreads.current()
                .watchPeriodic(
                        "healing", thread.scheduleWithFixedDelay(this::run, CHECK_MS, CHECK_MS, TimeUnit.MILLISECONDS));
    }

    private void run() {
        try {
            try {
                check();
            } catch (ExecutionException | TimeoutException | RuntimeException e) {
                LOG.warn(
                        "Healing failed to check the dead brokers, and tries again in {} s",
                        PAUSE_AFTER_FAILURE.toSeconds(),
                        e);
                Thread.sleep(PAUSE_AFTER_FAILURE);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void check() throws InterruptedException, ExecutionException, TimeoutException {
        LoopStatus status = node.status();
        ClusterImage image = status.image();
        // The image is complete once the takeover has recorded its epoch there.
        if (!status.active() || image.knownBrokers().controllerEpoch() != status.knownEpoch()) {
            return;
        }
        if (term != status.knownEpoch()) {
            term = status.knownEpoch();
            isIdle = false;
            planned = Optional.empty();
            sincePlanning.reset().start();
            sinceElection.reset().start();
        }
        Damage damage = damage(image);
        if (isIdle && damage.dead().isEmpty()) {
            return;
        }
        Read read = znodes.read().thenCombine(znodes.readHealing(), Read::new).get();
        if (HealingDecision.needsSettledTerm(read.before())
                && sinceElection.elapsed().toMillis() < HealingDecision.SETTLE_MS) {
            return;
        }
        // Unreadable marks may hide a broker in maintenance. The page and the commands name the znode.
        if (read.operations().unreadable().isEmpty() && isStillActive()) {
            isIdle = act(image, damage, read) && damage.dead().isEmpty();
        }
    }

    /** A broker may stay dead for months, so an image is examined only once. */
    @SuppressWarnings("ReferenceEquality") // Comparing two images costs more than examining one.
    private Damage damage(ClusterImage image) {
        if (examined.get() != image) {
            examined = new WeakReference<>(image);
            lastDamage = Damage.of(image);
        }
        return lastDamage;
    }

    private boolean isStillActive() {
        return node.isActive() && node.knownControllerEpoch() == term;
    }

    /** Returns whether the stored report is current. */
    private boolean act(ClusterImage image, Damage damage, Read read)
            throws InterruptedException, ExecutionException, TimeoutException {
        OperationZnodes.Stored stored = read.operations();
        HealingDecision decision = new HealingDecision(
                settings,
                damage,
                stored.marks(),
                stored.head(),
                stored.progress(),
                read.before(),
                term,
                System.currentTimeMillis());
        HealingDecision.Outcome outcome = decision.decide();
        if (outcome.cancelReason().isPresent()) {
            return cancel(read, outcome.report(), outcome.cancelReason().get());
        }
        Inputs inputs = new Inputs(
                damage,
                stored.marks(),
                outcome.toPlan(),
                outcome.isDue(),
                stored.openPlan().map(PlanHead::id));
        if (mustPlan(inputs)) {
            // The controller may learn of a mark or a plan a moment later than this check.
            ClusterImage current = image.edit()
                    .setOperations(image.operations()
                            .withMarks(stored.marks())
                            .withHead(stored.head())
                            .withProgress(stored.progress()))
                    .image();
            List<Move> inherited =
                    HealingPlans.inherited(znodes.unsettledMoves(stored).get(), current);
            Proposal proposal = propose(current, inputs, inherited);
            Estimate estimate = HealingPlans.estimate(proposal, inputs.brokers());
            if (inputs.areDue() && !proposal.moves().isEmpty()) {
                Plan plan = HealingPlans.plan(
                        current,
                        proposal,
                        inherited,
                        inputs.brokers(),
                        settings,
                        outcome.report().checkedMs());
                return startPlan(read, outcome.report(), new Planned(inputs, estimate), plan);
            }
            planned = Optional.of(new Planned(inputs, estimate));
        }
        HealingReport next = withEstimate(outcome.report(), inputs, read.before());
        boolean isCurrent = !decision.mustStore(next) && !read.report().isUnreadable();
        return isCurrent || logChanges(znodes.setHealing(read.report(), next).get(), read.before(), next);
    }

    private boolean mustPlan(Inputs inputs) {
        boolean isKnown = planned.filter(last -> last.inputs().equals(inputs)).isPresent();
        Duration pause = isKnown ? MAX_ESTIMATE_AGE : Duration.ofMillis(HealingDecision.SETTLE_MS);
        return !inputs.brokers().isEmpty() && sincePlanning.elapsed().compareTo(pause) >= 0;
    }

    private Proposal propose(ClusterImage image, Inputs inputs, List<Move> inherited)
            throws InterruptedException, ExecutionException, TimeoutException {
        Map<Integer, BrokerDisks> disks =
                node.disks(image.brokers().values()).get(DISKS_TIMEOUT_MS, TimeUnit.MILLISECONDS);
        Proposal proposal = HealingPlans.propose(image, disks, inputs.brokers(), inherited);
        sincePlanning.reset().start();
        return proposal;
    }

    /** A stored estimate stays while its plan runs, and until this term has one for the same brokers. */
    private HealingReport withEstimate(HealingReport report, Inputs inputs, HealingReport before) {
        Optional<Estimate> fresh =
                planned.filter(last -> last.inputs().equals(inputs)).map(Planned::estimate);
        boolean isHealing = !report.brokers(Verdict.HEALING).isEmpty();
        if (fresh.isPresent() && (!isHealing || !report.brokers(Verdict.DUE).isEmpty())) {
            // Brokers that are due would have a plan by now if it had any move.
            return report.replace(Verdict.DUE, Verdict.IMPOSSIBLE).withEstimate(fresh);
        }
        return report.withEstimate(
                before.estimate().filter(last -> isHealing || last.brokers().equals(inputs.brokers())));
    }

    private boolean startPlan(Read read, HealingReport report, Planned made, Plan plan)
            throws InterruptedException, ExecutionException {
        planned = Optional.empty();
        Inputs inputs = made.inputs();
        // Planning takes time, in which brokers may return or die. Replicas may move too, and under an open plan they
        // keep moving.
        Damage latest = damage(node.status().image());
        boolean isCurrent = inputs.openPlanId().isPresent()
                ? latest.hasSameBrokers(inputs.damage())
                : latest.equals(inputs.damage());
        if (!isStillActive() || !isCurrent) {
            return false;
        }
        HealingReport next = report.replace(Verdict.DUE, Verdict.HEALING).withEstimate(Optional.of(made.estimate()));
        boolean isStored = znodes.startHealing(read.operations(), plan, read.report(), next)
                .get();
        if (isStored) {
            // If this plan gets stuck, the same inputs would only give it again.
            planned = Optional.of(new Planned(inputs.withOpenPlan(plan.head().id()), made.estimate()));
            inputs.openPlanId()
                    .ifPresent(id -> LOG.warn("Healing replaces plan {}, and takes over its remaining moves", id));
            LOG.warn(
                    "Healing starts plan {} for the offline replicas of brokers {}: {} moves, at {} bytes per second",
                    plan.head().id(),
                    inputs.brokers(),
                    plan.moves().size(),
                    settings.bytesPerSecond());
        }
        return logChanges(isStored, read.before(), next);
    }

    private boolean cancel(Read read, HealingReport next, String reason)
            throws InterruptedException, ExecutionException {
        boolean isStored =
                znodes.cancelHealing(read.operations(), read.report(), next).get();
        if (isStored) {
            LOG.info(
                    "Healing cancels plan {}, because {}",
                    read.operations().openPlan().orElseThrow().id(),
                    reason);
        }
        return logChanges(isStored, read.before(), next);
    }

    /** Logs what is new in the report if it was stored, and returns whether it was. */
    private static boolean logChanges(boolean isStored, HealingReport before, HealingReport next) {
        if (!isStored) {
            return false;
        }
        next.dead().forEach((id, broker) -> {
            if (!before.brokers(broker.verdict()).contains(id)) {
                LOG.info(
                        "Healing: {} {} with {} replicas has been dead since {}; {}",
                        broker.isDirectory() ? "a log directory of broker" : "broker",
                        id,
                        broker.replicas(),
                        Instant.ofEpochMilli(broker.sinceMs()),
                        broker.verdict().reason());
            }
        });
        Sets.difference(before.dead().keySet(), next.dead().keySet())
                .forEach(id -> LOG.info("Healing: broker {} has returned or has no offline replicas left", id));
        next.estimate()
                .filter(estimate -> !next.estimate().equals(before.estimate()))
                .ifPresent(estimate -> LOG.info(
                        "Healing brokers {} takes {} copies of {} partitions, with {} bytes. {}",
                        estimate.brokers(),
                        estimate.copies(),
                        estimate.partitions(),
                        estimate.bytes(),
                        String.join(" ", estimate.problems())));
        return true;
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
