package io.regent.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.config.PluginClasses;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.apache.kafka.common.metrics.MetricsReporter;
import org.apache.kafka.common.replica.RackAwareReplicaSelector;
import org.apache.kafka.common.replica.ReplicaSelector;
import org.junit.jupiter.api.Test;

class PluginClassesTest {

    /** Remembers how it was configured. */
    public static final class Reporter implements MetricsReporter {
        private String brokerId = "";

        @Override
        public void configure(Map<String, ?> configs) {
            brokerId = String.valueOf(configs.get("broker.id"));
        }

        @Override
        public void init(List<KafkaMetric> metrics) {}

        @Override
        public void metricChange(KafkaMetric metric) {}

        @Override
        public void metricRemoval(KafkaMetric metric) {}

        @Override
        public void close() {}
    }

    private static BrokerConfig with(String key, String value) {
        return BrokerConfig.fromMap(Map.of("zookeeper.connect", "127.0.0.1:2181", "broker.id", "7", key, value));
    }

    @Test
    void aClassThatKafkaDefinesAsAStringIsLoaded() {
        BrokerConfig config = with("replica.selector.class", RackAwareReplicaSelector.class.getName());
        assertThat(PluginClasses.one(config, "replica.selector.class", ReplicaSelector.class))
                .containsInstanceOf(RackAwareReplicaSelector.class);
        assertThat(PluginClasses.one(with("broker.rack", "r1"), "replica.selector.class", ReplicaSelector.class))
                .isEmpty();
    }

    @Test
    void eachClassOfAListIsCreatedAndConfigured() {
        BrokerConfig config = with("metric.reporters", " " + Reporter.class.getName() + " ,");
        assertThat(PluginClasses.all(config, "metric.reporters", MetricsReporter.class))
                .singleElement()
                .isInstanceOfSatisfying(
                        Reporter.class, made -> assertThat(made.brokerId).isEqualTo("7"));
    }

    @Test
    void aReporterThatCannotBeCreatedIsLeftOut() {
        BrokerConfig config = with("metric.reporters", "a.B,java.lang.String," + Reporter.class.getName());
        assertThat(PluginClasses.all(config, "metric.reporters", MetricsReporter.class))
                .singleElement()
                .isInstanceOf(Reporter.class);
    }
}
