package io.regent.broker.metrics;

import com.yammer.metrics.core.OpenMeter;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * A meter whose mark only adds to a counter. The count is exact; the moving averages follow with each tick. Any thread
 * may mark it.
 */
final class CountingMeter extends OpenMeter {
    private static final long TICK_NS = TimeUnit.SECONDS.toNanos(CheapMetrics.TICK_SECONDS);

    private final LongAdder marked = new LongAdder();
    private final long createdNs;

    // Confined to the tick.
    private boolean started;
    private long averaged;

    CountingMeter(String eventType, long nowNs) {
        super(eventType);
        this.createdNs = nowNs;
    }

    @Override
    public void mark(long events) {
        marked.add(events);
    }

    @Override
    public long count() {
        return marked.sum();
    }

    /**
     * The first interval sets all averages, so it must not be a short one, and is scaled to the length of the others.
     */
    void onTick(long nowNs) {
        long intervalNs = started ? TICK_NS : nowNs - createdNs;
        if (intervalNs < TICK_NS) {
            return;
        }
        long count = marked.sum();
        advance(Math.round((count - averaged) * ((double) TICK_NS / intervalNs)));
        averaged = count;
        started = true;
    }

    @Override
    public void stop() {}
}
