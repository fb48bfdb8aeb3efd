package io.regent.common.net;

import com.google.common.math.LongMath;

/**
 * How long an attempt to open a TCP connection may take. Immutable.
 *
 * @param firstMs the time for the first attempt, which doubles with each timeout
 * @param maxMs the most time for any attempt
 */
public record SetupTimeouts(long firstMs, long maxMs) {

    /** The first attempt outlasts one lost packet, which TCP repeats after a second. */
    public static final SetupTimeouts DEFAULT = new SetupTimeouts(2_000, 10_000);

    public static SetupTimeouts fixed(long timeoutMs) {
        return new SetupTimeouts(timeoutMs, timeoutMs);
    }

    long afterMs(int timeouts) {
        return Math.min(maxMs, LongMath.saturatedMultiply(firstMs, LongMath.saturatedPow(2, timeouts)));
    }
}
