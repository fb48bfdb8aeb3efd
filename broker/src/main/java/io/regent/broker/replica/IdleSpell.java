package io.regent.broker.replica;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The time in which a follower's fetch session rests at the end of one partition's log. Each request of the session
 * then shows that the follower is caught up, without a look at the partition. The session ends the spell; any thread
 * may read it.
 */
public final class IdleSpell {

    /** Proves nothing. */
    static final IdleSpell NONE = new IdleSpell(null);

    /** Null once the spell has ended. */
    private volatile AtomicLong lastRequestMs;

    private volatile long endMs;

    /**
     * @param lastRequestMs when the session's latest request came; set only after that request has ended the spells
     *     that are over
     */
    public IdleSpell(AtomicLong lastRequestMs) {
        this.lastRequestMs = lastRequestMs;
    }

    /** Later requests of the session say nothing about the partition. */
    public void end() {
        AtomicLong clock = lastRequestMs;
        if (clock != null) {
            endMs = clock.get();
            lastRequestMs = null;
        }
    }

    boolean lasts() {
        return lastRequestMs != null;
    }

    /** The time of the last request within the spell. */
    long untilMs() {
        AtomicLong clock = lastRequestMs;
        return clock == null ? endMs : clock.get();
    }
}
