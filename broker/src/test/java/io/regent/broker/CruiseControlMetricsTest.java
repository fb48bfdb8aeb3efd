package io.regent.broker;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Joiner;
import com.yammer.metrics.core.Gauge;
import com.yammer.metrics.core.Histogram;
import com.yammer.metrics.core.Meter;
import com.yammer.metrics.core.Metric;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Cruise Control 2.5 discards the samples of a broker that lacks one of these metrics. They are the broker's entries of
 * its RawMetricType, without those that its HolderUtils allows to be missing. Its reporter is not in Maven Central.
 */
@Tag("thorough")
class CruiseControlMetricsTest {
    @Test
    void aBrokerThatHasServedNoClientHasAllRequiredMetrics(@TempDir Path dir) throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            cluster.start(1);

            for (String rate : List.of(
                    "BytesIn",
                    "BytesOut",
                    "ReplicationBytesIn",
                    "ReplicationBytesOut",
                    "TotalProduceRequests",
                    "TotalFetchRequests",
                    "MessagesIn")) {
                assertExists(Meter.class, "kafka.server BrokerTopicMetrics " + rate + "PerSec");
            }
            assertExists(Meter.class, "kafka.server KafkaRequestHandlerPool RequestHandlerAvgIdlePercent");
            assertExists(Gauge.class, "kafka.network RequestChannel RequestQueueSize");
            assertExists(Gauge.class, "kafka.network RequestChannel ResponseQueueSize");
            for (String request : List.of("Produce", "FetchConsumer", "FetchFollower")) {
                for (String time : List.of("RequestQueueTimeMs", "LocalTimeMs", "TotalTimeMs")) {
                    assertExists(Histogram.class, "kafka.network RequestMetrics " + time + " request." + request);
                }
            }
        }
    }

    /** The reporter goes by group, type, name and scope in Yammer's registry, and not by the name of the bean. */
    private static void assertExists(Class<?> kind, String wanted) {
        Map<String, Metric> all = new HashMap<>();
        KafkaYammerMetrics.defaultRegistry()
                .allMetrics()
                .forEach((name, metric) -> all.put(
                        Joiner.on(' ')
                                .skipNulls()
                                .join(name.getGroup(), name.getType(), name.getName(), name.getScope()),
                        metric));
        assertThat(all.get(wanted)).as(wanted).isInstanceOf(kind);
    }
}
