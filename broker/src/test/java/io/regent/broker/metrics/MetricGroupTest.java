package io.regent.broker.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Map;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.junit.jupiter.api.Test;

class MetricGroupTest {
    @Test
    void beansShowTheCountsUntilTheyAreClosed() throws Exception {
        MBeanServer beans = ManagementFactory.getPlatformMBeanServer();
        ObjectName meter = new ObjectName("test:type=Group,name=BytesPerSec,topic=a");
        ObjectName histogram = new ObjectName("test:type=Group,name=TimeMs");
        try (MetricGroup metrics = new MetricGroup("test", "Group")) {
            metrics.meter("BytesPerSec", "bytes", Map.of("topic", "a")).mark(7);
            metrics.histogram("TimeMs", Map.of()).update(3);

            assertThat(beans.getAttribute(meter, "Count")).isEqualTo(7L);
            assertThat((double) beans.getAttribute(meter, "MeanRate")).isPositive();
            assertThat(beans.getAttribute(meter, "EventType")).isEqualTo("bytes");
            assertThat(beans.getAttribute(histogram, "99thPercentile")).isEqualTo(3.0);
        }
        assertThat(List.of(meter, histogram)).noneMatch(beans::isRegistered);
    }
}
