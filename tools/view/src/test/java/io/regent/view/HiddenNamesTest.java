package io.regent.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.cluster.insight.AdminEndpoint.Protection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.metrics.Measurable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The admin endpoint of a node that has an authorizer, but no login. */
class HiddenNamesTest {
    @AutoClose
    private final ServedCluster served = new ServedCluster();

    @BeforeEach
    void addNames() {
        served.addTopic("orders", 1);
        addSensor("sample", Map.of("topic", "orders"));
        addSensor("Produce", Map.of("client-id", "till"));
    }

    private void addSensor(String group, Map<String, String> tags) {
        served.cluster.sensors.addMetric(new MetricName("byte-rate", group, "", tags), (Measurable) (_, _) -> 1);
    }

    @Test
    void otherHostsGetOnlyProbesAndMetricsWithoutNames() throws Exception {
        served.protection = new Protection(Optional.empty(), List.of(), true, false);

        for (String path : List.of("/", "/cluster", "/cluster/topics", "/cluster/groups", "/cluster/disks")) {
            assertThat(served.get(path).statusCode()).as(path).isEqualTo(403);
        }
        assertThat(served.get("/").body()).contains("regent.admin.users");
        for (String path : List.of("/healthz", "/livez", "/readyz", "/insyncz")) {
            assertThat(served.get(path).statusCode()).as(path).isEqualTo(200);
        }
        assertThat(served.get("/metrics").body())
                .contains("regent_health_findings{", "regent_log_damage{broker=\"\",level=\"\",range=\"\"} 0")
                .doesNotContain("orders", "\"till\"");
    }

    @Test
    void aLoopbackAddressShowsTheNames() throws Exception {
        served.protection = new Protection(Optional.empty(), List.of(), true, true);

        assertThat(served.get("/").statusCode()).isEqualTo(200);
        assertThat(served.get("/cluster/topics").body()).contains("orders");
        assertThat(served.get("/metrics").body()).contains("orders", "\"till\"");
    }
}
