package io.regent.local.process;

import io.regent.admin.common.CommandFailure;
import java.util.function.Supplier;

/**
 * Stops what a command has started, exactly once: in {@link #close}, or when the JVM ends, as after Ctrl-C.
 *
 * <p>Any thread. After the clean-up, {@link #before} and {@link #get} refuse to start anything more.
 */
public final class CleanUp implements AutoCloseable {

    private final Runnable work;
    private final Thread hook;
    private boolean done;

    /**
     * Registers the clean-up as a shutdown hook.
     *
     * @param name of the hook's thread
     */
    public CleanUp(String name, Runnable work) {
        this.work = work;
        this.hook = new Thread(this::run, name);
        Runtime.getRuntime().addShutdownHook(hook);
    }

    /**
     * Runs an action whose effect has to be cleaned up.
     *
     * @throws CommandFailure when the clean-up has already run
     */
    public void before(Runnable action) {
        var _ = get(() -> {
            action.run();
            return this;
        });
    }

    /** As {@link #before}, and returns the result. */
    public synchronized <T> T get(Supplier<T> action) {
        if (done) {
            throw new CommandFailure("interrupted");
        }
        return action.get();
    }

    private synchronized void run() {
        if (!done) {
            done = true;
            work.run();
        }
    }

    @Override
    public void close() {
        run();
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            // The JVM is shutting down and runs the hook itself.
            return;
        }
    }
}
