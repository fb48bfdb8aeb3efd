package io.regent.it.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.broker.BrokerConfig;
import io.regent.broker.plugin.ClassPath;
import io.regent.broker.plugin.PluginLoader;
import io.regent.broker.plugin.YammerReporters;
import io.regent.it.fixtures.KafkasClasses;
import io.regent.it.fixtures.PeerProcess;
import java.lang.management.ManagementFactory;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import javax.management.ObjectName;
import org.apache.kafka.server.metrics.KafkaMetricsGroup;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code kafka.metrics.reporters} with the one reporter that Apache Kafka brings, and its jars on the class path. */
@Tag("thorough")
class YammerReportersIT {
    @Test
    void kafkasCsvReporterWritesMetricsUntilItIsClosed(@TempDir Path dir) throws Exception {
        String reporter = "kafka.metrics.KafkaCSVMetricsReporter";
        BrokerConfig config = BrokerConfig.fromMap(Map.of(
                "zookeeper.connect",
                "127.0.0.1:2181",
                "kafka.metrics.reporters",
                reporter,
                "kafka.metrics.polling.interval.secs",
                "1",
                "kafka.csv.metrics.reporter.enabled",
                "true",
                "kafka.csv.metrics.dir",
                dir.toString()));
        ObjectName bean = new ObjectName("kafka:type=" + reporter);
        KafkaMetricsGroup metrics = new KafkaMetricsGroup("a", "Test");
        metrics.newGauge("Answer", () -> 42);
        try (URLClassLoader jars = new PluginLoader(
                        ClassPath.parse(PeerProcess.libraries("kafka-3.9") + "/*"),
                        ClassPath.parse(System.getProperty("java.class.path")),
                        getClass().getClassLoader());
                YammerReporters _ = KafkasClasses.within(jars, () -> new YammerReporters(config, "cluster"))) {
            assertThat(ManagementFactory.getPlatformMBeanServer().isRegistered(bean))
                    .isTrue();
            await().atMost(Duration.ofSeconds(60))
                    .untilAsserted(() ->
                            assertThat(dir.resolve("Answer.csv")).content().contains(",42"));
        } finally {
            metrics.removeMetric("Answer");
        }
        assertThat(ManagementFactory.getPlatformMBeanServer().isRegistered(bean))
                .isFalse();
    }
}
