package io.regent.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class EssentialThreadsTest {
    private final EssentialThreads threads = new EssentialThreads("node");

    @AfterEach
    void stop() {
        var _ = threads.stopWatching();
    }

    private String reportedFailure() throws Exception {
        CompletableFuture<String> failure = new CompletableFuture<>();
        threads.startWatching(failure::complete);
        return failure.get(60, TimeUnit.SECONDS);
    }

    private Thread runToItsEnd(Runnable work) throws InterruptedException {
        Thread thread = Thread.ofPlatform().group(threads).name("worker").start(work);
        thread.join();
        return thread;
    }

    @Test
    void aThreadThatEndsWithoutAnExceptionIsReported() throws Exception {
        threads.watch(runToItsEnd(() -> {}));

        assertThat(reportedFailure()).isEqualTo("its thread worker has died");
    }

    @Test
    void anEventLoopThatEndsIsReported() throws Exception {
        EventLoopGroup loop = new MultiThreadIoEventLoopGroup(
                1, threads.watching(new DefaultThreadFactory("network")), NioIoHandler.newFactory());

        var _ = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);

        assertThat(reportedFailure()).startsWith("its thread network-");
    }

    @Test
    void aPeriodicTaskThatThrowsIsReported() throws Exception {
        try (ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor()) {
            Runnable failing = () -> {
                throw new IllegalStateException("broken");
            };
            threads.watchPeriodic("ticks", timer.scheduleAtFixedRate(failing, 0, 1, TimeUnit.SECONDS));

            assertThat(reportedFailure()).isEqualTo("its periodic task ticks has died");
        }
    }

    @Test
    void whatEndsOnPurposeOrHasNotStartedIsNoFailure() throws Exception {
        threads.watch(runToItsEnd(() -> {}), () -> false);
        Thread released = runToItsEnd(() -> {});
        threads.watch(released);
        threads.release(released);
        threads.watch(Thread.ofPlatform().unstarted(() -> {}));
        CompletableFuture<Void> cancelled = new CompletableFuture<>();
        threads.watchPeriodic("cancelled", cancelled);
        cancelled.cancel(false);

        assertThat(threads.stopWatching()).isEmpty();
    }

    @Test
    void aFailureWithMemoryLeftInAnUnwatchedThreadOrInATaskIsNoFailureOfTheNode() throws Exception {
        runToItsEnd(() -> {
            EssentialThreads.taskFailed(new IllegalStateException("of a task"));
            throw new NoClassDefFoundError("of a plug-in");
        });

        assertThat(threads.stopWatching()).isEmpty();
    }

    @Test
    void anyThreadOfTheNodeThatDiesWithoutMemoryIsReported() throws Exception {
        runToItsEnd(() -> {
            throw new OutOfMemoryError("of a test");
        });

        assertThat(reportedFailure()).isEqualTo("it has run out of memory");
    }

    @Test
    void aTaskWithoutMemoryIsReportedToItsOwnNodeOnly() throws Exception {
        EssentialThreads other = new EssentialThreads("other");

        threads.runInside(() -> EssentialThreads.taskFailed(new OutOfMemoryError("of a test")));

        assertThat(reportedFailure()).isEqualTo("it has run out of memory");
        assertThat(other.stopWatching()).isEmpty();
    }

    @Test
    void theStartGetsTheCallersInterruptAndThrowsToTheCaller() {
        Thread.currentThread().interrupt();

        assertThatThrownBy(() -> threads.runInside(() -> {
                    try {
                        new CompletableFuture<Void>().get(60, TimeUnit.SECONDS);
                    } catch (Exception e) {
                        throw new IllegalStateException(e);
                    }
                }))
                .hasCauseInstanceOf(InterruptedException.class);
        assertThat(Thread.interrupted()).isTrue();
    }
}
