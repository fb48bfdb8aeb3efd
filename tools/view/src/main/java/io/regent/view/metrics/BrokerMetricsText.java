package io.regent.view.metrics;

import io.regent.admin.reading.ClusterReadings;
import java.io.IOException;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;

/** All metrics of the broker in this process, as a Prometheus server reads them. Any thread. */
public final class BrokerMetricsText {
    public static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

    private final YammerMetrics yammer = new YammerMetrics(KafkaYammerMetrics.defaultRegistry());
    private final SensorMetrics sensors;
    private final ClusterReadings readings;

    public BrokerMetricsText(Metrics sensors, ClusterReadings readings) {
        this.readings = readings;
        this.sensors = new SensorMetrics(sensors);
    }

    public void writeTo(Appendable out) throws IOException {
        Exposition all = new Exposition();
        readings.prepareOwnGroups();
        yammer.addTo(all);
        sensors.addTo(all);
        JvmMetrics.addTo(all);
        GroupLagMetrics.addTo(all, readings.ownGroups());
        all.writeTo(out);
    }
}
