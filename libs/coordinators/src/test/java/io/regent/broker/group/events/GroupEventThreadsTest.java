package io.regent.broker.group.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.group.metrics.RuntimeMetrics;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.utils.Time;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
class GroupEventThreadsTest {
    private final GroupEventThreads threads = new GroupEventThreads(2, new RuntimeMetrics(new Metrics(), Time.SYSTEM));
    private final CompletableFuture<Void> unblocked = new CompletableFuture<>();

    @AfterEach
    void close() {
        unblocked.complete(null);
        threads.close();
    }

    @Test
    void aCallerRunsItsEventOnlyIfItOffersTo() throws Exception {
        assertThat(submit(0, true, () -> {})).isCompletedWithValue(Thread.currentThread());
        assertThat(submit(0, false, () -> {}).get()).isNotSameAs(Thread.currentThread());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBlockedEventDelaysOnlyItsPartitionAndNoOtherCaller(boolean onCaller) throws Exception {
        block(0, onCaller);
        CompletableFuture<Thread> behind = submit(0, true, () -> {});
        submit(1, false, () -> {}).get();
        assertThat(behind).isNotDone();

        unblocked.complete(null);
        assertThat(behind.get().getName()).startsWith("group-coordinator-event-processor-");
    }

    @Test
    void partitionsTakeTurns() throws Exception {
        block(0, false);
        List<Integer> order = new ArrayList<>();
        submit(
                        1,
                        false,
                        () -> List.of(1, 1, 2, 2).forEach(partition -> {
                            var _ = submit(partition, false, () -> order.add(partition));
                        }))
                .get();
        submit(1, false, () -> {}).get();
        assertThat(order).containsExactly(2, 1, 2, 1);
    }

    @Test
    void eventsOfConcurrentCallersRunOnceAndKeepTheirOrder() throws Exception {
        List<Integer> seen = new ArrayList<>();
        List<Thread> callers = IntStream.range(0, 3)
                .mapToObj(caller -> Thread.ofPlatform()
                        .start(() -> numbersOf(caller).forEach(number -> {
                            var _ = submit(0, number % 50 != 0, () -> seen.add(number));
                        })))
                .toList();
        for (Thread caller : callers) {
            caller.join();
        }
        submit(0, true, () -> {}).get();
        IntStream.range(0, 3)
                .forEach(caller -> assertThat(seen.stream()
                                .filter(number -> number % 3 == caller)
                                .toList())
                        .isEqualTo(numbersOf(caller)));
    }

    @Test
    void threadsSurviveFailuresThatCannotBeReported() throws Exception {
        Runnable failing = () -> {
            throw new IllegalStateException("expected by the test");
        };
        IntStream.range(0, 2).forEach(any -> eventsOf(0).submit(failing, failure -> failing.run()));
        assertThat(submit(0, false, () -> {}).get().isAlive()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void closingRejectsWaitingEventsAndAwaitsTheRunningOne(boolean onCaller) throws Exception {
        block(0, onCaller);
        CompletableFuture<Thread> waiting = submit(0, true, () -> {});
        Thread closing = Thread.ofPlatform().start(threads::close);
        for (Throwable failure : List.of(failureOf(waiting), failureOf(submit(1, true, () -> {})))) {
            assertThat(failure).isInstanceOf(CoordinatorNotAvailableException.class);
        }
        closing.join(100);
        assertThat(closing.isAlive()).isTrue();

        unblocked.complete(null);
        closing.join();
    }

    private static Throwable failureOf(CompletableFuture<Thread> event) throws Exception {
        return event.handle((thread, failure) -> failure).get();
    }

    private static List<Integer> numbersOf(int caller) {
        return IntStream.range(0, 2_000).mapToObj(i -> 3 * i + caller).toList();
    }

    private void block(int partition, boolean onCaller) throws Exception {
        CompletableFuture<Void> begun = new CompletableFuture<>();
        Thread.ofPlatform().start(() -> {
            var _ = submit(partition, onCaller, () -> {
                begun.complete(null);
                unblocked.join();
            });
        });
        begun.get();
    }

    /** Completes with the thread that has run the work. */
    private CompletableFuture<Thread> submit(int partition, boolean mayRunHere, Runnable work) {
        CompletableFuture<Thread> done = new CompletableFuture<>();
        Runnable event = () -> {
            work.run();
            done.complete(Thread.currentThread());
        };
        eventsOf(partition).submit(event, done::completeExceptionally, mayRunHere);
        return done;
    }

    private GroupEvents eventsOf(int partition) {
        return new GroupEvents(new TopicPartition("offsets", partition), threads);
    }
}
