package io.regent.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.server.util.timer.SystemTimer;
import org.apache.kafka.server.util.timer.Timer;
import org.apache.kafka.server.util.timer.TimerTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DelayedOperationsTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    private final DelayedOperations operations = new DelayedOperations();

    @AfterEach
    void stop() throws Exception {
        operations.close();
    }

    /** Waits until the test completes it. */
    private static final class Waiting extends DelayedOperation<String> {
        private final Runnable check;
        private final AtomicBoolean satisfied = new AtomicBoolean();

        /** @param check called whenever the operation is looked at */
        Waiting(long timeoutMs, Runnable check) {
            super(timeoutMs);
            this.check = check;
        }

        @Override
        protected Collection<TopicPartition> watched() {
            return List.of(ORDERS);
        }

        @Override
        protected boolean isSatisfied() {
            check.run();
            return satisfied.get();
        }

        @Override
        protected String buildResult() {
            return satisfied.get() ? "satisfied" : "ended";
        }
    }

    private static void fail() {
        throw new OutOfMemoryError("as a test wants it");
    }

    @Test
    void anOperationThatCannotBeCheckedIsAnsweredAndTheOthersAreStillChecked() {
        AtomicBoolean broken = new AtomicBoolean();
        Waiting first = new Waiting(60_000, () -> {
            if (broken.get()) {
                fail();
            }
        });
        Waiting second = new Waiting(60_000, () -> {});
        operations.produce().tryCompleteElseWatch(first);
        operations.produce().tryCompleteElseWatch(second);

        broken.set(true);
        second.satisfied.set(true);
        operations.checkAndCompleteAll(ORDERS);

        assertThat(first.result()).isCompletedWithValue("ended");
        assertThat(second.result()).isCompletedWithValue("satisfied");
        assertThat(operations.produce().delayed()).isZero();
    }

    @Test
    void anOperationThatCannotBeAnsweredFailsAlone() {
        DelayedOperation<String> mute = new DelayedOperation<>(60_000) {
            @Override
            protected Collection<TopicPartition> watched() {
                return List.of(ORDERS);
            }

            @Override
            protected boolean isSatisfied() {
                return true;
            }

            @Override
            protected String buildResult() {
                fail();
                return "";
            }
        };
        operations.produce().tryCompleteElseWatch(mute);
        assertThat(mute.result()).isCompletedExceptionally();
    }

    @Test
    void timeoutsGoOnAfterAnErrorOfTheTimer() throws Exception {
        SystemTimer real = new SystemTimer("stumbling");
        AtomicInteger turns = new AtomicInteger();
        Timer stumbling = DelayedOperations.driven(new Timer() {
            @Override
            public void add(TimerTask task) {
                real.add(task);
            }

            @Override
            public boolean advanceClock(long timeoutMs) throws InterruptedException {
                if (turns.incrementAndGet() == 1) {
                    fail();
                }
                return real.advanceClock(timeoutMs);
            }

            @Override
            public int size() {
                return real.size();
            }

            @Override
            public void close() {
                real.close();
            }
        });
        try (DelayedOperations others = new DelayedOperations(stumbling)) {
            await().atMost(Duration.ofSeconds(10)).until(() -> turns.get() > 1);
            Waiting waiting = new Waiting(1, () -> {});
            others.deleteRecords().tryCompleteElseWatch(waiting);
            assertThat(waiting.result().get(10, TimeUnit.SECONDS)).isEqualTo("ended");
        }
    }

    /** A held append writes to its logs at its timeout. */
    @ParameterizedTest
    @ValueSource(strings = {"delete records", "held append"})
    void aTimeoutThatWaitsForADiskDelaysNoOtherKind(String slowKind) throws Exception {
        Map<String, Consumer<Waiting>> kinds = new HashMap<>(Map.of(
                "produce", operations.produce()::tryCompleteElseWatch,
                "delete records", operations.deleteRecords()::tryCompleteElseWatch,
                "held append", operations::holdAppend));
        CompletableFuture<Void> stalled = new CompletableFuture<>();
        CompletableFuture<Void> disk = new CompletableFuture<>();
        Waiting slow = new Waiting(1, () -> {});
        slow.whenDone(() -> {
            stalled.complete(null);
            disk.join();
        });
        try {
            kinds.remove(slowKind).accept(slow);
            stalled.get(10, TimeUnit.SECONDS);

            for (Consumer<Waiting> kind : kinds.values()) {
                Waiting other = new Waiting(1, () -> {});
                kind.accept(other);
                assertThat(other.result().get(10, TimeUnit.SECONDS)).isEqualTo("ended");
            }
            CountDownLatch retried = new CountDownLatch(1);
            operations.schedule(1, retried::countDown);
            assertThat(retried.await(10, TimeUnit.SECONDS)).isTrue();
        } finally {
            disk.complete(null);
        }
    }
}
