package io.regent.broker.log.manager;

import static io.regent.broker.log.manager.DiskStalls.TICKS_PER_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.broker.log.disk.PendingWrites;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** A write lasts for the ticks that happen inside it. */
class DiskStallsTest {
    private boolean runnable;
    private final PendingWrites writes = new PendingWrites(() -> () -> runnable);
    private boolean stalled;
    private boolean everStalled;

    private void tick(int ticks) {
        for (int i = 0; i < ticks; i++) {
            stalled = DiskStalls.isStalled(writes.tick());
            everStalled |= stalled;
        }
    }

    private void write(int ticks) {
        writes.run(() -> tick(ticks));
    }

    @Test
    void anIdleDiskAndOneThatIsSlowButAdvancesWork() {
        tick(1_000);
        for (int i = 0; i < 100; i++) {
            write(TICKS_PER_TIMEOUT);
        }

        assertThat(everStalled).isFalse();
    }

    @Test
    void writesThatFailQuicklyAreNoStall() {
        for (int i = 0; i < 200; i++) {
            assertThatThrownBy(() -> writes.run(() -> {
                        tick(1);
                        throw new IllegalStateException();
                    }))
                    .isInstanceOf(IllegalStateException.class);
        }

        assertThat(everStalled).isFalse();
    }

    @Test
    void aStallEndsWithItsWrite() {
        write(TICKS_PER_TIMEOUT + 1);
        assertThat(stalled).isTrue();

        tick(1);
        assertThat(stalled).isFalse();
    }

    @Test
    void oneWriteMayTakeTenTimeoutsWhileOthersAdvance() {
        writes.run(() -> {
            for (int i = 0; i < 10 * TICKS_PER_TIMEOUT; i++) {
                write(1);
            }
            assertThat(everStalled).isFalse();

            write(1);
            assertThat(stalled).isTrue();
        });
    }

    @Test
    void aWriteThatOnlyLacksAProcessorMayTakeTenTimeouts() {
        runnable = true;
        write(10 * TICKS_PER_TIMEOUT);
        assertThat(everStalled).isFalse();

        tick(1);
        write(10 * TICKS_PER_TIMEOUT + 1);
        assertThat(stalled).isTrue();
    }

    @Test
    void aWriteThatOutlastsAnEarlierOneMayLackAProcessorToo() {
        runnable = true;
        CompletableFuture<Void> began = new CompletableFuture<>();
        CompletableFuture<Void> mayEnd = new CompletableFuture<>();
        CompletableFuture<Void> earlier = CompletableFuture.runAsync(() -> writes.run(() -> {
            began.complete(null);
            mayEnd.join();
        }));
        began.join();

        writes.run(() -> {
            mayEnd.complete(null);
            earlier.join();
            tick(2 * TICKS_PER_TIMEOUT);
        });

        assertThat(everStalled).isFalse();
    }

    @Test
    void aWriterThatRunsForAMomentDoesNotEndItsStall() {
        writes.run(() -> {
            tick(TICKS_PER_TIMEOUT + 1);
            runnable = true;
            tick(1);
        });

        assertThat(stalled).isTrue();
    }

    @Test
    void bookkeepingMayTakeTenTimeouts() {
        writes.runBookkeeping(() -> {
            tick(10 * TICKS_PER_TIMEOUT);
            assertThat(everStalled).isFalse();

            tick(1);
            assertThat(stalled).isTrue();
        });
    }

    @Test
    void bookkeepingDoesNotHideAStalledAppend() {
        writes.runBookkeeping(() -> write(TICKS_PER_TIMEOUT + 1));

        assertThat(stalled).isTrue();
    }

    @Test
    void aSleeperIsWokenOnceWhenTheNextWriteBegins() {
        AtomicInteger wakeUps = new AtomicInteger();
        writes.wakeOnWrite(wakeUps::incrementAndGet);
        assertThat(wakeUps).hasValue(0);

        writes.run(() -> assertThat(wakeUps).hasValue(1));
        write(1);
        assertThat(wakeUps).hasValue(1);
    }

    @Test
    void nobodySleepsWhileAWriteOfEitherGenerationIsPending() {
        AtomicInteger wakeUps = new AtomicInteger();
        for (int generation = 1; generation <= 2; generation++) {
            writes.run(() -> {
                tick(1);
                writes.wakeOnWrite(wakeUps::incrementAndGet);
            });
            assertThat(wakeUps).hasValue(generation);
        }
    }
}
