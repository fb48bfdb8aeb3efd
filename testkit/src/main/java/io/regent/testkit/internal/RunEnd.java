package io.regent.testkit.internal;

import java.util.Deque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/**
 * Runs actions at the end of JUnit's launcher session. The root extension context would end too early: Surefire with
 * several forks creates one for each test class, while Spring's cached contexts keep a cluster's addresses.
 * Thread-safe.
 */
public final class RunEnd {
    /** One for each open session, the innermost first: a test may launch tests itself. */
    private static final Deque<Listener> SESSIONS = new ConcurrentLinkedDeque<>();

    private RunEnd() {}

    /** Does nothing outside a session. */
    public static void add(Runnable action) {
        Optional.ofNullable(SESSIONS.peekFirst()).ifPresent(session -> session.actions.add(action));
    }

    /**
     * JUnit loads one for each session, as a service. A class of its own, so that nothing else needs the launcher's
     * classes.
     */
    public static final class Listener implements LauncherSessionListener {
        private final Queue<Runnable> actions = new ConcurrentLinkedQueue<>();

        @Override
        public void launcherSessionOpened(LauncherSession session) {
            SESSIONS.addFirst(this);
        }

        @Override
        public void launcherSessionClosed(LauncherSession session) {
            SESSIONS.remove(this);
            actions.forEach(Runnable::run);
        }
    }
}
