package io.regent.broker.metrics;

import com.google.common.util.concurrent.RateLimiter;

/**
 * Decides when to log that a limit is reached: the first time, and then at most every five minutes. Any thread may call
 * it.
 */
public final class LimitNotice {
    private static final double INTERVAL_SECONDS = 300;

    private final RateLimiter lines = RateLimiter.create(1 / INTERVAL_SECONDS);

    /** Whether the caller should log now. A true result starts the next interval. */
    public boolean isDue() {
        return lines.tryAcquire();
    }
}
