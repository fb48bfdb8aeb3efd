package io.regent.broker.quota;

/**
 * The time that a quota needs to pay for what its clients have used. Any thread may call it.
 *
 * <p>A sampled rate forgets an excess when its windows have passed. A debt does not, so the quota also holds for
 * clients that return before it is paid.
 */
final class QuotaDebt {
    private final long burstMs;
    private double perSecond;
    private double unpaidMs;
    private long updatedMs;

    /** @param burstMs how much of the quota the clients may use in advance without being in debt */
    QuotaDebt(double perSecond, long burstMs, long nowMs) {
        this.perSecond = perSecond;
        this.burstMs = burstMs;
        this.updatedMs = nowMs;
    }

    /** Counts a use, and returns the debt in ms. */
    synchronized int add(double value, long nowMs) {
        payUntil(nowMs);
        if (value > 0) {
            unpaidMs = Math.min(Integer.MAX_VALUE, unpaidMs + value * 1_000 / perSecond);
        }
        return (int) Math.max(0, unpaidMs - burstMs);
    }

    /** Counts a use unless there is a debt, and returns whether it did. */
    synchronized boolean tryAdd(double value, long nowMs) {
        if (add(0, nowMs) > 0) {
            return false;
        }
        add(value, nowMs);
        return true;
    }

    /** A higher quota pays sooner. A lower one applies only to later uses, or it could stop a busy client for days. */
    synchronized void changeQuota(double newPerSecond, long nowMs) {
        payUntil(nowMs);
        if (newPerSecond > perSecond) {
            unpaidMs *= perSecond / newPerSecond;
        }
        perSecond = newPerSecond;
    }

    private void payUntil(long nowMs) {
        if (nowMs > updatedMs) {
            unpaidMs = Math.max(0, unpaidMs - (double) (nowMs - updatedMs));
            updatedMs = nowMs;
        }
    }
}
