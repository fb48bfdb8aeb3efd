package io.regent.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.log.FakeScheduler;
import io.regent.broker.log.FakeTime;
import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.Map;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class FetcherMetricsTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    private final MBeanServer beans = ManagementFactory.getPlatformMBeanServer();
    private final Map<String, FetcherMetrics> shown = new HashMap<>();

    private FetcherMetrics fetcher() {
        return new FetcherMetrics("measured", new Node(2, "leader", 9092), shown, new FakeScheduler(new FakeTime(0)));
    }

    @Test
    void aLagIsShownFromItsSecondRefreshUntilThePartitionGoes() throws Exception {
        ObjectName lag = new ObjectName(
                "kafka.server:type=FetcherLagMetrics,name=ConsumerLag,clientId=measured,topic=orders,partition=0");
        try (FetcherMetrics metrics = fetcher()) {
            metrics.refresh(Map.of(ORDERS, 9L), 0, 0);
            assertThat(beans.isRegistered(lag)).isFalse();

            metrics.refresh(Map.of(ORDERS, 7L), 0, 0);
            assertThat(beans.getAttribute(lag, "Value")).isEqualTo(7L);

            metrics.refresh(Map.of(), 0, 0);
            assertThat(beans.isRegistered(lag)).isFalse();
        }
    }

    @Test
    void aFetcherThatEndsLateTakesNothingFromItsSuccessor() throws Exception {
        ObjectName bytes = new ObjectName(
                "kafka.server:type=FetcherStats,name=BytesPerSec,clientId=measured,brokerHost=leader,brokerPort=9092");
        try (FetcherMetrics successor = fetcher()) {
            try (FetcherMetrics ending = fetcher()) {
                ending.refresh(Map.of(), 0, 0);
                successor.fetched(100);
                successor.refresh(Map.of(), 0, 0);
            }
            successor.refresh(Map.of(), 0, 0);

            assertThat(beans.getAttribute(bytes, "Count")).isEqualTo(100L);
        }
        assertThat(beans.isRegistered(bytes)).isFalse();
    }
}
