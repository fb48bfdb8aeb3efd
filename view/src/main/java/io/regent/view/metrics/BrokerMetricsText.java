package io.regent.view.metrics;

import io.regent.view.reading.Groups;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;

/** All metrics of the broker in this process, as a Prometheus server reads them. Any thread. */
public final class BrokerMetricsText {
    public static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

    private final YammerMetrics yammer = new YammerMetrics(KafkaYammerMetrics.defaultRegistry());
    private final SensorMetrics sensors;
    private final Supplier<Optional<Groups>> groups;

    /** @param groups returns those that this broker coordinates; it may wait a moment */
    public BrokerMetricsText(Metrics sensors, Supplier<Optional<Groups>> groups) {
        this.groups = groups;
        this.sensors = new SensorMetrics(sensors);
    }

    public void writeTo(Appendable out) throws IOException {
        Exposition all = new Exposition();
        GroupLagMetrics.addTo(all, groups.get());
        yammer.addTo(all);
        sensors.addTo(all);
        JvmMetrics.addTo(all);
        all.writeTo(out);
    }
}
