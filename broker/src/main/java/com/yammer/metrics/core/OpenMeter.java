package com.yammer.metrics.core;

import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** A meter of events per second that has no periodic task of its own: its subclass moves the averages. */
public abstract class OpenMeter extends Meter {
    /** Meter's constructor schedules its tick here. It never starts a thread. */
    private static final ScheduledThreadPoolExecutor NO_TICKS = new ScheduledThreadPoolExecutor(0) {
        @Override
        public ScheduledFuture<?> scheduleAtFixedRate(Runnable tick, long delay, long period, TimeUnit unit) {
            return null;
        }
    };

    protected OpenMeter(String eventType) {
        super(NO_TICKS, eventType, TimeUnit.SECONDS, Clock.defaultClock());
    }

    /** Adds the events of five seconds to the moving averages. */
    protected final void advance(long events) {
        super.mark(events);
        tick();
    }

    @Override
    public abstract void stop();

    /** @return this meter, or the metric that has the name already */
    public final Metric registerAs(MetricName name, MetricsRegistry registry) {
        return registry.<Metric>getOrAdd(name, this);
    }
}
