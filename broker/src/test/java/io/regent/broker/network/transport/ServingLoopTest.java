package io.regent.broker.network.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.regent.common.Blocking;
import io.regent.common.Invariant;
import io.regent.testing.Violates;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("concurrent")
class ServingLoopTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** With the usual limit on its wait, a job would run elsewhere whenever the machine is busy. */
    private final ServingLoop loop = new ServingLoop(
            new ServingLoop.Threads("loop"),
            new DefaultThreadFactory("stand-in", true),
            SocketTransport.preferred().ioHandlers().get(),
            TIMEOUT.toNanos());

    private final List<String> events = new CopyOnWriteArrayList<>();
    private final Semaphore disk = new Semaphore(0);

    @AfterEach
    void shutDown() {
        disk.release(Integer.MAX_VALUE / 2);
        assertThat(loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(TIMEOUT.toMillis()))
                .isTrue();
    }

    private ServingLoop.Job job(String name, Runnable work) {
        return new ServingLoop.Job() {
            @Override
            public void runHere() {
                events.add(name + " here");
                work.run();
            }

            @Override
            public void runElsewhere() {
                events.add(name + " elsewhere");
            }
        };
    }

    private String ownerName() throws Exception {
        return loop.submit(() -> Thread.currentThread().getName()).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    @Test
    void aJobRunsOnTheLoopsThreadWithoutOwningTheLoop() throws Exception {
        CompletableFuture<String> seen = new CompletableFuture<>();

        loop.execute(() ->
                loop.add(job("a", () -> seen.complete(Thread.currentThread().getName() + " " + loop.inEventLoop()))));

        assertThat(seen.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .startsWith("loop")
                .endsWith("false");
    }

    @Test
    void aStandInServesTheLoopWhileAJobBlocksAndGivesItBack() throws Exception {
        loop.execute(() -> {
            loop.add(job("stalled", disk::acquireUninterruptibly));
            loop.add(job("behind", () -> {}));
        });
        await().atMost(TIMEOUT).until(() -> events.contains("stalled here"));

        assertThat(ownerName()).startsWith("stand-in");
        loop.execute(() -> loop.add(job("later", () -> {})));
        loop.execute(() -> loop.flushLater(() -> events.add("flushed")));
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(events).contains("behind elsewhere", "later elsewhere", "flushed"));

        disk.release();
        await().atMost(TIMEOUT).until(() -> ownerName().startsWith("loop"));
        loop.execute(() -> loop.add(job("after", () -> {})));
        await().atMost(TIMEOUT).until(() -> events.contains("after here"));
    }

    @Test
    void aJobThatWaitsWhenTheLoopEndsRunsElsewhere() {
        loop.execute(() -> loop.flushLater(() -> {
            loop.add(job("last", () -> {}));
            var _ = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }));

        assertThat(loop.terminationFuture().awaitUninterruptibly(TIMEOUT.toMillis()))
                .isTrue();
        assertThat(events).containsExactly("last elsewhere");
    }

    @Test
    void oneThreadAtATimeOwnsTheLoopThroughManyHandOvers() {
        int rounds = 2_000;
        AtomicInteger owners = new AtomicInteger();
        AtomicInteger overlaps = new AtomicInteger();
        AtomicInteger tasks = new AtomicInteger();
        Semaphore ran = new Semaphore(0);
        Runnable task = () -> {
            overlaps.addAndGet(owners.incrementAndGet() - 1);
            tasks.incrementAndGet();
            owners.decrementAndGet();
            ran.release();
        };
        for (int round = 0; round < rounds; round++) {
            boolean waitsForTask = round % 2 == 0;
            Semaphore ended = new Semaphore(0);
            loop.execute(() -> loop.add(new ServingLoop.Job() {
                @Override
                public void runHere() {
                    Blocking.begins();
                    ran.drainPermits();
                    loop.execute(task);
                    if (waitsForTask) {
                        ran.acquireUninterruptibly();
                    }
                    ended.release();
                }

                @Override
                public void runElsewhere() {
                    task.run();
                    ended.release();
                }
            }));
            ended.acquireUninterruptibly();
        }

        await().atMost(TIMEOUT).until(() -> tasks.get() == rounds);
        assertThat(overlaps).hasValue(0);
    }

    @Test
    @Violates({"queues its jobs", "queues its flushes"})
    void anotherThreadCannotQueueJobsOrFlushesAndTheLoopContinues() throws Exception {
        assertThatThrownBy(() -> loop.add(job("foreign", () -> {}))).isInstanceOf(Invariant.Violation.class);
        assertThatThrownBy(() -> loop.flushLater(() -> {})).isInstanceOf(Invariant.Violation.class);

        assertThat(ownerName()).startsWith("loop");
    }
}
