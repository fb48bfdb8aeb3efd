package io.regent.common;

/** Lets code that may run on an event loop's thread announce that it will wait for a disk. Any thread. */
public final class Blocking {

    /** A thread that others depend on, unless it is replaced. */
    public interface Replaceable {

        /** Called by the thread itself. Does not block. */
        void replace();
    }

    private static final ThreadLocal<Boolean> ANNOUNCED = ThreadLocal.withInitial(() -> false);

    private Blocking() {}

    /** Has another thread take over the caller's event loop until its request is handled. Does nothing on other threads. */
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
