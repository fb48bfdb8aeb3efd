package io.regent.zk.client;

/** Runs a task once: when the session is connected again, or after a delay if that is sooner. Session's thread only. */
public final class Retry implements ZkSession.Listener {

    private final ZkSession session;
    private final Runnable task;
    private boolean done;

    private Retry(ZkSession session, Runnable task) {
        this.session = session;
        this.task = task;
    }

    /**
     * Schedules the repetition of a failed call, after {@link ZkSession#RETRY_MS} at most. A call fails before the
     * session reports that its connection is lost, so the caller cannot tell whether a reconnect will follow.
     */
    public static void schedule(ZkSession session, Runnable task) {
        Retry retry = new Retry(session, task);
        session.addListener(retry);
        session.thread().schedule(ZkSession.RETRY_MS, retry::run);
    }

    @Override
    public void began(ZkHandle handle) {
        reconnected(handle);
    }

    @Override
    public void reconnected(ZkHandle handle) {
        // Queue the task, so that the other listeners set their watches before it runs.
        session.thread().execute(this::run);
    }

    private void run() {
        if (!done) {
            done = true;
            session.removeListener(this);
            task.run();
        }
    }
}
