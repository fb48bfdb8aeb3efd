package io.regent.broker.plugin;

import io.regent.broker.config.PluginClasses;
import java.lang.management.ManagementFactory;
import java.lang.reflect.InvocationTargetException;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import javax.management.JMException;
import javax.management.ObjectName;
import org.apache.kafka.common.ClusterResource;
import org.apache.kafka.common.ClusterResourceListener;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.metrics.MetricConfigs;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The reporters of {@code kafka.metrics.reporters}, which read Yammer's registry by themselves.
 *
 * <p>Their interface is in the jar of Kafka's own broker, which Regent does not have: a reporter needs that jar beside
 * it, and the calls go by reflection. One that fails to start is logged and left out. Started and closed by one thread
 * at a time.
 */
public final class YammerReporters implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(YammerReporters.class);
    private static final String KEY = MetricConfigs.KAFKA_METRICS_REPORTER_CLASSES_CONFIG;

    private final List<AutoCloseable> ends = new ArrayList<>();

    /** Starts the reporters. */
    public YammerReporters(AbstractConfig config, String clusterId) {
        for (String name : PluginClasses.named(config, KEY)) {
            try {
                start(Utils.newInstance(name, Object.class), config, clusterId);
            } catch (InvocationTargetException e) {
                LOG.error("{}; the broker continues without this reporter", PluginClasses.failure(KEY, name, e));
            } catch (ReflectiveOperationException | JMException | RuntimeException | LinkageError e) {
                LOG.warn(
                        "{}; the broker continues without this reporter. CLASSPATH must contain its jar and those of Apache Kafka 3.9",
                        PluginClasses.failure(KEY, name, e));
            }
        }
    }

    private void start(Object reporter, AbstractConfig config, String clusterId)
            throws ReflectiveOperationException, JMException {
        Properties properties = new Properties();
        properties.putAll(config.originals());
        Class<?> argument = kafkaClass("kafka.utils.VerifiableProperties");
        kafkaClass("kafka.metrics.KafkaMetricsReporter")
                .getMethod("init", argument)
                .invoke(reporter, argument.getConstructor(Properties.class).newInstance(properties));
        if (reporter instanceof ClusterResourceListener listener) {
            listener.onUpdate(new ClusterResource(clusterId));
        }
        Class<?> managed = kafkaClass("kafka.metrics.KafkaMetricsReporterMBean");
        if (managed.isInstance(reporter)) {
            ends.add(() -> managed.getMethod("stopReporter").invoke(reporter));
            ObjectName bean =
                    new ObjectName((String) managed.getMethod("getMBeanName").invoke(reporter));
            ManagementFactory.getPlatformMBeanServer().registerMBean(reporter, bean);
            ends.add(() -> ManagementFactory.getPlatformMBeanServer().unregisterMBean(bean));
        }
    }

    private static Class<?> kafkaClass(String name) throws ClassNotFoundException {
        return Utils.loadClass(name, Object.class);
    }

    @Override
    public void close() {
        ends.forEach(end -> Utils.closeQuietly(end, KEY));
    }
}
