package io.regent.broker.timer;

import com.google.common.util.concurrent.Uninterruptibles;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.server.util.timer.Timer;
import org.apache.kafka.server.util.timer.TimerTask;

/**
 * A timer with a thread that advances its clock. The thread sleeps until a task is due, whereas Kafka's reaper wakes
 * five times a second to see whether it was closed. Thread-safe.
 */
public final class DrivenTimer implements Timer {
    /** Any long time will do, since the wait ends when a task is due, also one that is added meanwhile. */
    private static final long WAIT_MS = TimeUnit.HOURS.toMillis(1);

    private final Timer timer;
    private final Thread thread;

    /**
     * @param onFailure gets whatever the timer throws while its clock advances. The thread continues unless this throws
     *     too
     */
    public DrivenTimer(String threadName, Timer timer, Consumer<Throwable> onFailure) {
        this.timer = timer;
        this.thread = Thread.ofPlatform().daemon().name(threadName).start(() -> drive(timer, onFailure));
    }

    private static void drive(Timer timer, Consumer<Throwable> onFailure) {
        while (!Thread.currentThread().isInterrupted()) {
            try {
                timer.advanceClock(WAIT_MS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (RuntimeException | Error e) {
                onFailure.accept(e);
            }
        }
    }

    @Override
    public void add(TimerTask task) {
        timer.add(task);
    }

    @Override
    public boolean advanceClock(long timeoutMs) throws InterruptedException {
        return timer.advanceClock(timeoutMs);
    }

    @Override
    public int size() {
        return timer.size();
    }

    /** The interrupt reaches no task, since tasks run on a thread of the wrapped timer. */
    @Override
    public void close() throws Exception {
        thread.interrupt();
        Uninterruptibles.joinUninterruptibly(thread);
        timer.close();
    }
}
