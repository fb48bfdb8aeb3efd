package io.regent.common;

/**
 * Lets code that may run on an event loop's thread announce that it will wait for a disk or compute for long. Any
 * thread.
 */
public final class Blocking {

    /** A thread that runs an event loop, and can hand that loop to another thread before it blocks. */
    public interface Replaceable {

        /** Hands this thread's event loop to another thread. Only this thread may call it. Does not block. */
        void replace();
    }

    private static final ThreadLocal<Boolean> ANNOUNCED = ThreadLocal.withInitial(() -> false);

    private Blocking() {}

    /**
     * Announces that the caller is about to block. If the caller runs an event loop, another thread takes over the loop
     * until the current request is handled.
     */
    public static void begins() {
        ANNOUNCED.set(true);
        if (Thread.currentThread() instanceof Replaceable thread) {
            thread.replace();
        }
    }

    /** Whether this thread has called {@link #begins} since its last call of this method. */
    public static boolean takeAnnouncement() {
        boolean announced = ANNOUNCED.get();
        if (announced) {
            ANNOUNCED.set(false);
        }
        return announced;
    }
}
