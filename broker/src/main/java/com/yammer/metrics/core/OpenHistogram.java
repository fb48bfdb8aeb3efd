package com.yammer.metrics.core;

import com.yammer.metrics.stats.UniformSample;

/** A histogram whose subclass keeps the values. */
public abstract class OpenHistogram extends Histogram {
    protected OpenHistogram() {
        super(new UniformSample(1));
    }

    /** @return this histogram, or the metric that has the name already */
    public final Metric registerAs(MetricName name, MetricsRegistry registry) {
        return registry.<Metric>getOrAdd(name, this);
    }
}
