package io.regent.broker.log.disk;

import static org.awaitility.Awaitility.await;

import io.regent.broker.log.manager.DiskStalls;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Stands for a disk that holds up a write. The writer must really wait, since one that runs has not stalled. */
public final class StalledWriter {
    private StalledWriter() {}

    /** Blocks the calling thread while another one ticks for two timeouts. */
    public static void waitTwoTimeouts(DiskStalls stalls, boolean replaced) {
        Thread writer = Thread.currentThread();
        KernelThread inKernel = KernelThread.current();
        Runnable watch = () -> {
            for (int tick = 0; tick < 2 * DiskStalls.TICKS_PER_TIMEOUT; tick++) {
                await().pollInSameThread()
                        .pollDelay(Duration.ZERO)
                        .pollInterval(Duration.ofMillis(1))
                        .until(() -> writer.getState() == Thread.State.WAITING && !inKernel.isRunnable());
                stalls.tick(replaced);
            }
        };
        CompletableFuture.runAsync(watch, Thread.ofPlatform()::start).join();
    }
}
