package io.regent.broker.replica.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.errors.ControllerMovedException;
import org.junit.jupiter.api.Test;

class ControllerEpochGuardTest {
    /** The lowest epoch that is not admitted without ZooKeeper. */
    private static final int FAR = 5 + ControllerEpochGuard.MAX_UNCONFIRMED + 1;

    private final AtomicInteger known = new AtomicInteger(5);
    private final Deque<CompletableFuture<Integer>> reads = new ArrayDeque<>();
    private final List<String> done = new ArrayList<>();
    private final ControllerEpochGuard guard = new ControllerEpochGuard(known::get, this::read, Runnable::run);

    private CompletableFuture<Integer> read() {
        CompletableFuture<Integer> read = new CompletableFuture<>();
        reads.add(read);
        return read;
    }

    private CompletableFuture<Boolean> ask(int epoch, String name) {
        return guard.runIfCurrent(epoch, () -> done.add(name));
    }

    @Test
    void aRequestOfTheActiveControllerRunsAtOnce() {
        assertThat(ask(5, "a")).isCompleted();
        assertThat(done).containsExactly("a");
        assertThat(reads).isEmpty();
    }

    @Test
    void aDeposedControllerIsRefused() {
        known.set(6);
        assertThat(ask(6, "new")).isCompleted();

        assertThatThrownBy(() -> ask(5, "old").get())
                .hasCauseInstanceOf(ControllerMovedException.class)
                .hasMessageContaining("latest controller epoch is 6");
        assertThat(done).containsExactly("new");
    }

    @Test
    void newControllersAreObeyedWithoutZooKeeper() {
        assertThat(ask(6, "next")).isCompleted();
        assertThat(ask(FAR - 1, "many terms later")).isCompleted();
        assertThat(reads).isEmpty();
    }

    @Test
    void unconfirmedEpochsDoNotRaiseTheBound() {
        assertThat(ask(FAR - 1, "within")).isCompleted();
        assertThat(ask(FAR, "beyond")).isNotDone();
    }

    @Test
    void aReplacedControllerNeitherRunsAfterItsUnconfirmedSuccessorNorDelaysIt() {
        assertThat(ask(6, "new")).isCompleted();
        var old = ask(5, "old");
        assertThat(ask(6, "new again")).isCompleted();

        reads.remove().complete(6);

        assertThat(old).isCompletedExceptionally();
        assertThat(done).containsExactly("new", "new again");
    }

    @Test
    void aSlightlyHigherForgedEpochCostsTheRealControllerOneRead() {
        assertThat(ask(6, "forged")).isCompleted();
        var real = ask(5, "real");

        reads.remove().complete(5);

        assertThat(real).isCompleted();
        assertThat(ask(5, "real again")).isCompleted();
        assertThat(reads).isEmpty();
    }

    @Test
    void aDisprovedEpochDoesNotLetAReplacedControllerBackIn() {
        assertThat(ask(6, "new")).isCompleted();
        assertThat(ask(7, "forged")).isCompleted();
        var old = ask(5, "old");

        reads.remove().complete(6);

        assertThat(old).isCompletedExceptionally();
        assertThat(ask(6, "new again")).isCompleted();
    }

    @Test
    void aStreamOfForgedRequestsCostsTheRealControllerTwoReads() {
        assertThat(ask(6, "forged")).isCompleted();
        var real = ask(5, "real");
        assertThat(ask(6, "forged, or elected since the read began")).isCompleted();
        reads.remove().complete(5);
        assertThat(real).isNotDone();

        assertThat(ask(7, "forged")).isNotDone();
        reads.remove().complete(5);

        assertThat(real).isCompleted();
    }

    @Test
    void forgedRequestsThatWaitLeaveRoomForTheRealController() {
        assertThat(ask(6, "forged")).isCompleted();
        for (int i = 0; i < ControllerEpochGuard.MAX_WAITING; i++) {
            assertThat(ask(FAR, "forged")).isNotDone();
        }
        var real = ask(5, "real");

        reads.remove().complete(5);
        reads.remove().complete(5);

        assertThat(real).isCompleted();
    }

    @Test
    void aRequestFarAheadRunsOnceZooKeeperConfirmsItsEpoch() {
        var first = ask(FAR, "first");
        var second = ask(FAR, "second");
        assertThat(done).isEmpty();

        reads.remove().complete(FAR);

        assertThat(first).isCompleted();
        assertThat(second).isCompleted();
        assertThat(done).containsExactly("first", "second");
        assertThat(reads).isEmpty();
    }

    @Test
    void aForgedEpochIsRefusedAndTheRealControllerGoesOn() {
        var forged = ask(Integer.MAX_VALUE, "forged");
        reads.remove().complete(5);

        assertThat(forged).isCompletedExceptionally();
        assertThat(ask(5, "real")).isCompleted();
        assertThat(done).containsExactly("real");
    }

    @Test
    void requestsOfTheRealControllerRunWhileAForgedOneWaits() {
        var forged = ask(Integer.MAX_VALUE, "forged");
        assertThat(ask(5, "real")).isCompleted();
        assertThat(forged).isNotDone();
        assertThat(done).containsExactly("real");
    }

    @Test
    void aReadThatBeganBeforeARequestDoesNotRefuseIt() {
        var earlier = ask(FAR, "earlier");
        var later = ask(FAR + 1, "later");

        reads.remove().complete(FAR);
        assertThat(earlier).isCompleted();
        assertThat(later).isNotDone();

        reads.remove().complete(FAR + 1);
        assertThat(later).isCompleted();
        assertThat(done).containsExactly("earlier", "later");
    }

    @Test
    void theRequestWaitsWhileZooKeeperDoesNotAnswer() throws Exception {
        ExecutorService executor = Executors.newSingleThreadExecutor();
        try {
            AtomicInteger asked = new AtomicInteger();
            ControllerEpochGuard patient = new ControllerEpochGuard(
                    known::get,
                    () -> asked.incrementAndGet() < 3
                            ? CompletableFuture.failedFuture(new IOException("connection loss"))
                            : CompletableFuture.completedFuture(FAR),
                    executor);

            assertThat(patient.runIfCurrent(FAR, () -> "obeyed").get(10, TimeUnit.SECONDS))
                    .isEqualTo("obeyed");
        } finally {
            executor.shutdown();
        }
    }

    @Test
    void onlyAFewRequestsMayWait() {
        for (int i = 0; i < ControllerEpochGuard.MAX_WAITING; i++) {
            assertThat(ask(FAR, "waits")).isNotDone();
        }
        assertThat(ask(FAR, "one too many")).isCompletedExceptionally();
    }

    @Test
    void aFailureOfTheWorkIsTheAnswer() {
        for (Throwable failure : List.of(new IllegalStateException("broken"), new OutOfMemoryError("of a test"))) {
            CompletableFuture<Object> failed = guard.runIfCurrent(5, () -> sneaky(failure));
            assertThat(failed).isCompletedExceptionally();
        }
        assertThat(ask(5, "next")).isCompleted();
    }

    @SuppressWarnings("unchecked")
    private static <E extends Throwable> Object sneaky(Throwable failure) throws E {
        throw (E) failure;
    }

    @Test
    void aReadThatCannotBeginIsMadeAgain() throws Exception {
        ExecutorService executor = Executors.newSingleThreadExecutor();
        try {
            AtomicInteger asked = new AtomicInteger();
            ControllerEpochGuard patient = new ControllerEpochGuard(
                    known::get,
                    () -> {
                        if (asked.incrementAndGet() == 1) {
                            throw new IllegalStateException("there is no session yet");
                        }
                        return CompletableFuture.completedFuture(FAR);
                    },
                    executor);

            assertThat(patient.runIfCurrent(FAR, () -> "obeyed").get(10, TimeUnit.SECONDS))
                    .isEqualTo("obeyed");
        } finally {
            executor.shutdown();
        }
    }
}
