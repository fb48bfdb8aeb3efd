package io.regent.broker.metrics;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.yammer.metrics.core.OpenHistogram;
import com.yammer.metrics.stats.Snapshot;
import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;

/**
 * A histogram whose update reads no clock and allocates nothing. Count, sum, extremes, mean and deviation are exact.
 * The percentiles come from a sample in which a value's chance falls with its age, as in Yammer's biased histogram: it
 * stands for about five minutes, or for the latest thousand values if there are few. Any thread may call it.
 */
final class RecentHistogram extends OpenHistogram {
    /** Yammer's size and decay. */
    private static final int SAMPLE_SIZE = 1028;

    private static final double DECAY_PER_TICK = Math.exp(-0.015 * CheapMetrics.TICK_SECONDS);

    private final long[] sample = new long[SAMPLE_SIZE];

    /**
     * How many values the sample stands for, each counted less as it ages. A new value takes each place with a chance
     * of one in this.
     */
    @GuardedBy("this")
    private long weight;

    @GuardedBy("this")
    private long count;

    @GuardedBy("this")
    private long sum;

    @GuardedBy("this")
    private long min;

    @GuardedBy("this")
    private long max;

    /** Of Welford's method. */
    @GuardedBy("this")
    private double mean;

    @GuardedBy("this")
    private double squaredDeviations;

    @Override
    public synchronized void update(long value) {
        weight++;
        long place = count < SAMPLE_SIZE ? count : ThreadLocalRandom.current().nextLong(Math.max(weight, SAMPLE_SIZE));
        if (place < SAMPLE_SIZE) {
            sample[(int) place] = value;
        }
        min = count == 0 ? value : Math.min(min, value);
        max = count == 0 ? value : Math.max(max, value);
        count++;
        sum += value;
        double deviation = value - mean;
        mean += deviation / count;
        squaredDeviations += deviation * (value - mean);
    }

    synchronized void onTick() {
        weight = (long) (weight * DECAY_PER_TICK);
    }

    @Override
    public synchronized void clear() {
        weight = 0;
        count = 0;
        sum = 0;
        min = 0;
        max = 0;
        mean = 0;
        squaredDeviations = 0;
    }

    @Override
    public synchronized long count() {
        return count;
    }

    @Override
    public synchronized double sum() {
        return (double) sum;
    }

    @Override
    public synchronized double min() {
        return (double) min;
    }

    @Override
    public synchronized double max() {
        return (double) max;
    }

    @Override
    public synchronized double mean() {
        return count == 0 ? 0 : (double) sum / count;
    }

    @Override
    public synchronized double stdDev() {
        return count <= 1 ? 0 : Math.sqrt(squaredDeviations / (count - 1));
    }

    @Override
    public Snapshot getSnapshot() {
        return new Snapshot(sampled());
    }

    private synchronized double[] sampled() {
        return Arrays.stream(sample, 0, (int) Math.min(count, SAMPLE_SIZE))
                .asDoubleStream()
                .toArray();
    }
}
