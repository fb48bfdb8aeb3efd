package io.regent.broker.cluster;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Sets;
import io.regent.broker.healing.Damage;
import io.regent.broker.healing.HealingDecision;
import io.regent.broker.healing.HealingPlans;
import io.regent.broker.healing.HealingSettings;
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
import io.regent.metadata.Plan;
import io.regent.metadata.ZnodeCopy;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.time.Instant;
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
 * does not use ZooKeeper while all brokers with replicas are live.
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
    private record Inputs(Damage damage, BrokerMarks marks, SortedSet<Integer> brokers, boolean areDue) {}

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

    Healer(HealingSettings settings, ControllerNode node, OperationZnodes znodes) {
        this.settings = settings;
        this.node = node;
        this.znodes = znodes;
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
        }
        Damage damage = damage(image);
        if (isIdle && damage.dead().isEmpty()) {
            return;
        }
        Read read = znodes.read().thenCombine(znodes.readHealing(), Read::new).get();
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
                !outcome.report().brokers(Verdict.DUE).isEmpty());
        if (mustPlan(inputs)) {
            Proposal proposal = propose(image, inputs);
            if (inputs.areDue() && !proposal.moves().isEmpty()) {
                return startPlan(read, outcome.report(), inputs, proposal);
            }
            planned = Optional.of(new Planned(inputs, HealingPlans.estimate(proposal, inputs.brokers())));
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

    private Proposal propose(ClusterImage image, Inputs inputs)
            throws InterruptedException, ExecutionException, TimeoutException {
        Map<Integer, BrokerDisks> disks =
                node.disks(image.brokers().values()).get(DISKS_TIMEOUT_MS, TimeUnit.MILLISECONDS);
        // The controller may learn of a mark a moment later than this check.
        ClusterImage marked = image.edit()
                .setOperations(image.operations().withMarks(inputs.marks()))
                .image();
        Proposal proposal = HealingPlans.propose(marked, disks, inputs.brokers());
        sincePlanning.reset().start();
        return proposal;
    }

    /** A stored estimate stays while its plan runs, and until this term has one for the same brokers. */
    private HealingReport withEstimate(HealingReport report, Inputs inputs, HealingReport before) {
        Optional<Estimate> fresh =
                planned.filter(last -> last.inputs().equals(inputs)).map(Planned::estimate);
        if (fresh.isPresent()) {
            // Brokers that are due would have a plan by now if it had any move.
            return report.replace(Verdict.DUE, Verdict.IMPOSSIBLE).withEstimate(fresh);
        }
        boolean isHealing = !report.brokers(Verdict.HEALING).isEmpty();
        return report.withEstimate(
                before.estimate().filter(last -> isHealing || last.brokers().equals(inputs.brokers())));
    }

    private boolean startPlan(Read read, HealingReport report, Inputs inputs, Proposal proposal)
            throws InterruptedException, ExecutionException {
        planned = Optional.empty();
        // Planning takes time, in which brokers may return or die, and replicas may move.
        if (!isStillActive() || !damage(node.status().image()).equals(inputs.damage())) {
            return false;
        }
        Plan plan = HealingPlans.plan(proposal, inputs.brokers(), settings, report.checkedMs());
        HealingReport next = report.replace(Verdict.DUE, Verdict.HEALING)
                .withEstimate(Optional.of(HealingPlans.estimate(proposal, inputs.brokers())));
        boolean isStored = znodes.startHealing(read.operations(), plan, read.report(), next)
                .get();
        if (isStored) {
            LOG.warn(
                    "Healing starts plan {} for the dead brokers {}: {} moves, at {} bytes per second",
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
                        "Healing: broker {} with {} replicas has been dead since {}; {}",
                        id,
                        broker.replicas(),
                        Instant.ofEpochMilli(broker.sinceMs()),
                        broker.verdict().reason());
            }
        });
        Sets.difference(before.dead().keySet(), next.dead().keySet())
                .forEach(id -> LOG.info("Healing: broker {} has returned or has no replicas left", id));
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
