package io.regent.controller.zk.healing;

import com.google.common.base.Throwables;
import com.google.common.base.Ticker;
import io.regent.common.EssentialThreads;
import io.regent.controller.core.healing.HealingSettings;
import io.regent.controller.status.LoopStatus;
import io.regent.controller.zk.shared.OperationZnodes;
import io.regent.metadata.BrokerDisks;
import io.regent.metadata.BrokerRegistration;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the {@link HealingCheck} on a thread of its own, so that planning never delays the controller. */
public final class Healer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Healer.class);

    /** The pause after a failed check. It keeps a lasting fault from filling the log. */
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(10);

    /** The time limit for querying the disks of all brokers. It exceeds the timeouts of the single requests. */
    private static final long DISKS_TIMEOUT_MS = 120_000;

    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(EssentialThreads.current()
                    .watching(Thread.ofPlatform().daemon().name("healing").factory()));
    private final HealingCheck check;
    private CompletableFuture<Void> last = CompletableFuture.completedFuture(null);

    public Healer(
            HealingSettings settings,
            Supplier<LoopStatus> status,
            Function<Collection<BrokerRegistration>, CompletableFuture<Map<Integer, BrokerDisks>>> disks,
            OperationZnodes znodes) {
        this.check = new HealingCheck(
                settings,
                znodes,
                new HealingCheck.Ports(
                        status,
                        brokers -> disks.apply(brokers).orTimeout(DISKS_TIMEOUT_MS, TimeUnit.MILLISECONDS),
                        thread,
                        Ticker.systemTicker(),
                        System::currentTimeMillis));
    }

    public void start() {
        EssentialThreads.current()
                .watchPeriodic(
                        "healing",
                        thread.scheduleWithFixedDelay(
                                this::run, HealingCheck.INTERVAL_MS, HealingCheck.INTERVAL_MS, TimeUnit.MILLISECONDS));
    }

    private void run() {
        if (!last.isDone()) {
            return;
        }
        try {
            if (last.isCompletedExceptionally()) {
                pauseAfter(last.exceptionNow());
            }
            last = check.run();
        } catch (RuntimeException e) {
            last = CompletableFuture.failedFuture(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void pauseAfter(Throwable failure) throws InterruptedException {
        Throwables.throwIfInstanceOf(failure, Error.class);
        LOG.warn(
                "Healing failed to check the dead brokers, and tries again in {} s",
                PAUSE_AFTER_FAILURE.toSeconds(),
                failure);
        Thread.sleep(PAUSE_AFTER_FAILURE);
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
