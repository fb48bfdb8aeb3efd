package io.regent.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import com.yammer.metrics.core.MetricsRegistry;
import io.regent.broker.group.metrics.GroupMetrics;
import io.regent.kafka4.coordinator.group.metrics.GroupCoordinatorMetrics;
import org.apache.kafka.common.metrics.Metrics;
import org.junit.jupiter.api.Test;

class GroupMetricsTest {

    @Test
    void theMetricsAreThoseOfKafka4ExceptForShareGroupsAndTopologyDescriptions() {
        try (Metrics own = new Metrics();
                var kafkas = new io.regent.kafka4.common.metrics.Metrics()) {
            MetricsRegistry ownYammer = new MetricsRegistry();
            MetricsRegistry kafkasYammer = new MetricsRegistry();
            var unusedOwn = new GroupMetrics(ownYammer, own);
            var unusedKafkas = new GroupCoordinatorMetrics(kafkasYammer, kafkas);
            assertThat(ownYammer.allMetrics().keySet())
                    .isEqualTo(kafkasYammer.allMetrics().keySet());
            assertThat(own.metrics().keySet())
                    .map(name -> name.group() + name.name() + name.tags())
                    .hasSameElementsAs(kafkas.metrics().keySet().stream()
                            .map(name -> name.group() + name.name() + name.tags())
                            .filter(name -> !name.matches(".*(share|topology-description).*"))
                            .toList());
        }
    }
}
