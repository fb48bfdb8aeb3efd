package io.regent.controller.zk.shared;

import com.google.common.collect.EvictingQueue;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.ZkSession;
import java.util.List;
import java.util.Queue;

/**
 * Notes when this node got no responses from ZooKeeper. The client reports a frozen server only after two thirds of the
 * session timeout, so this class probes with {@code sync}, which passes through ZooKeeper's leader but writes nothing.
 * Thread-safe. Times are those of the session's thread.
 */
public final class ZooKeeperContact implements ZkSession.Listener {
    private static final long PROBE_MS = 1_000;

    /** A move to another server, or an ordinary election among the servers, takes less than this. */
    private static final long MIN_LOSS_MS = 2_000;

    /** This process was paused if a probe is so late, and then it knows nothing about the time in between. */
    private static final long PAUSE_MS = 900;

    private static final int MAX_LOSSES = 50;
    private static final long NOT_WAITING = Long.MAX_VALUE;

    /** @param hasExpired whether this node has lost its session */
    public record Loss(long fromMs, long toMs, boolean hasExpired) {}

    private final ZkSession session;
    private final Queue<Loss> losses = EvictingQueue.create(MAX_LOSSES);
    private Runnable lossListener = () -> {};
    private long waitingSinceMs = NOT_WAITING;
    private long troubleEndedMs = Long.MIN_VALUE;
    private long tickedMs;
    private boolean isProbing;
    private boolean wasDisconnected;
    private boolean hasExpired;
    private boolean isStopped;

    public ZooKeeperContact(ZkSession session) {
        this.session = session;
    }

    public synchronized void start() {
        tickedMs = session.thread().nowMs();
        session.addListener(this);
        session.thread().schedule(PROBE_MS, this::tick);
    }

    synchronized void stop() {
        isStopped = true;
        session.removeListener(this);
    }

    private synchronized void tick() {
        if (!isStopped) {
            probe();
            session.thread().schedule(PROBE_MS, this::tick);
        }
    }

    private synchronized void probe() {
        beginWait();
        if (!isProbing && session.isConnected()) {
            isProbing = true;
            var _ = session.handle().orElseThrow().sync("/").whenComplete((done, failure) -> probed(failure == null));
        }
    }

    /** Begins a wait unless one lasts. The time of a pause is taken out of a wait that lasts. */
    private void beginWait() {
        long nowMs = session.thread().nowMs();
        long idleMs = nowMs - tickedMs;
        if (waitingSinceMs == NOT_WAITING) {
            waitingSinceMs = nowMs;
        } else if (idleMs > PROBE_MS + PAUSE_MS) {
            waitingSinceMs += idleMs;
        }
        tickedMs = nowMs;
    }

    private synchronized void probed(boolean hasResponded) {
        isProbing = false;
        beginWait();
        if (hasResponded) {
            boolean isLoss = tickedMs - waitingSinceMs >= MIN_LOSS_MS;
            if (isLoss) {
                losses.add(new Loss(waitingSinceMs, tickedMs, hasExpired));
                lossListener.run();
            }
            if (isLoss || wasDisconnected) {
                troubleEndedMs = tickedMs;
            }
            waitingSinceMs = NOT_WAITING;
            wasDisconnected = false;
            hasExpired = false;
        }
    }

    @Override
    public void began(ZkHandle handle) {
        probe();
    }

    @Override
    public void reconnected(ZkHandle handle) {
        probe();
    }

    @Override
    public synchronized void suspended() {
        wasDisconnected = true;
        beginWait();
    }

    @Override
    public synchronized void expired() {
        hasExpired = true;
        suspended();
    }

    /** Whether ZooKeeper responds, and has had no trouble within this time. */
    public synchronized boolean isCalmFor(long ms) {
        long nowMs = session.thread().nowMs();
        return !wasDisconnected && waitingSinceMs > nowMs - MIN_LOSS_MS && troubleEndedMs <= nowMs - ms;
    }

    /** Sets what runs when a loss has ended. It must not block. */
    synchronized void onLoss(Runnable listener) {
        lossListener = listener;
    }

    synchronized boolean hasLosses() {
        return !losses.isEmpty();
    }

    /** Returns the losses that have ended since the last call. */
    public synchronized List<Loss> take() {
        List<Loss> taken = List.copyOf(losses);
        losses.clear();
        return taken;
    }
}
