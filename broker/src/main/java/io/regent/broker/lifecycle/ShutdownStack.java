package io.regent.broker.lifecycle;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes the parts of a broker in the reverse order of their start.
 *
 * <p>Thread-safe. If closing one part fails, the others are still closed.
 */
public final class ShutdownStack {
    private static final Logger LOG = LoggerFactory.getLogger(ShutdownStack.class);

    private record Part(String name, AutoCloseable end) {}

    @GuardedBy("this")
    private final Deque<Part> parts = new ArrayDeque<>();

    /** @param end closes the part; called once */
    public synchronized void push(String name, AutoCloseable end) {
        parts.push(new Part(name, end));
    }

    /** Adds a part that is closed after all others. */
    public synchronized void closeLast(String name, AutoCloseable end) {
        parts.addLast(new Part(name, end));
    }

    /** Pushes a part and returns it. */
    public <T extends AutoCloseable> T keep(String name, T part) {
        push(name, part);
        return part;
    }

    /** Returns an executor with one thread, which is interrupted when its turn to close comes. */
    public ExecutorService startExecutor(String threadName) {
        ExecutorService executor = Executors.newSingleThreadExecutor(
                Thread.ofPlatform().daemon().name(threadName).factory());
        push("thread " + threadName, executor::shutdownNow);
        return executor;
    }

    /** Moves a part to the top of the stack, so that it is closed before all other parts pushed so far. */
    public synchronized void moveToTop(AutoCloseable end) {
        Part part =
                parts.stream().filter(each -> each.end.equals(end)).findFirst().orElseThrow();
        parts.remove(part);
        parts.push(part);
    }

    public void closeAll() {
        for (Part part = pop(); part != null; part = pop()) {
            long startNs = System.nanoTime();
            try {
                part.end.close();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (Exception e) {
                LOG.error("Failed to close the {}; the shutdown continues", part.name, e);
            }
            LOG.debug("Closed the {} in {} ms", part.name, (System.nanoTime() - startNs) / 1_000_000);
        }
    }

    private synchronized Part pop() {
        return parts.poll();
    }
}
