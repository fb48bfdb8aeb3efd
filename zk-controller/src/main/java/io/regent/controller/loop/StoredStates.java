package io.regent.controller.loop;

/**
 * Decides when a term announces the stored states without waiting for the writes of its first decision. Normally it
 * does not: the new leaders are more urgent, and all else follows them. But the term before may have stored new leaders
 * that no broker knows, and they must not wait for a ZooKeeper that is slow or keeps failing writes. Used by the loop
 * only, for one term.
 */
final class StoredStates {

    /** The stored states are announced when no commit of the first decision has become durable for this long. */
    static final long STALLED_MS = 1_000;

    private final Delays delays;
    private final boolean goFirst;

    private long durableCommits;
    /** Whether the first decision is taken, but not durable yet. */
    private boolean isWaiting;

    /** @param goFirst whether to announce them before anything is written */
    StoredStates(Delays delays, boolean goFirst) {
        this.delays = delays;
        this.goFirst = goFirst;
    }

    /**
     * The first decision is about to be written. The announcement runs at most once, and not after
     * {@link #firstDurable}.
     */
    void firstDecided(Runnable announcement) {
        isWaiting = true;
        if (goFirst) {
            announcement.run();
        } else {
            announceIfStalled(announcement);
        }
    }

    private void announceIfStalled(Runnable announcement) {
        long before = durableCommits;
        delays.after(STALLED_MS, () -> {
            if (!isWaiting) {
                return;
            }
            if (durableCommits == before) {
                announcement.run();
            } else {
                announceIfStalled(announcement);
            }
        });
    }

    void committed() {
        durableCommits++;
    }

    /** The whole first decision is durable, and its announcements have included the stored states. */
    void firstDurable() {
        isWaiting = false;
    }

    boolean isWaiting() {
        return isWaiting;
    }
}
