package io.regent.broker.plugin;

import com.google.common.collect.Sets;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.regent.broker.config.DynamicConfig;
import io.regent.broker.config.PluginClasses;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.common.ClusterResource;
import org.apache.kafka.common.ClusterResourceListener;
import org.apache.kafka.common.Reconfigurable;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.metrics.JmxReporter;
import org.apache.kafka.common.metrics.KafkaMetricsContext;
import org.apache.kafka.common.metrics.MetricConfig;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.MetricsContext;
import org.apache.kafka.common.metrics.MetricsReporter;
import org.apache.kafka.common.metrics.Sensor;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.config.ServerConfigs;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;
import org.apache.kafka.server.metrics.MetricConfigs;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The JMX reporter and those of {@code metric.reporters}: starts, reconfigures and closes them as the configuration
 * changes.
 *
 * <p>Thread-safe. A reporter that fails to start is logged and left out. The remaining reporters are closed with the
 * {@link Metrics}.
 */
public final class MetricReporters implements Reconfigurable {
    private static final Logger LOG = LoggerFactory.getLogger(MetricReporters.class);
    private static final String KEY = MetricConfigs.METRIC_REPORTER_CLASSES_CONFIG;

    private final Metrics sensors;
    private final int brokerId;
    private final String clusterId;
    private final Map<String, MetricsReporter> running = new LinkedHashMap<>();

    @GuardedBy("this")
    private Map<String, ?> current = Map.of();

    private MetricReporters(Metrics sensors, int brokerId, String clusterId) {
        this.sensors = sensors;
        this.brokerId = brokerId;
        this.clusterId = clusterId;
    }

    /** A registry without reporters, which samples as configured. Unused sensors may expire. */
    public static Metrics newSensors(AbstractConfig config, Time time) {
        MetricConfig sampling = new MetricConfig()
                .samples(config.getInt(MetricConfigs.METRIC_NUM_SAMPLES_CONFIG))
                .timeWindow(config.getLong(MetricConfigs.METRIC_SAMPLE_WINDOW_MS_CONFIG), TimeUnit.MILLISECONDS);
        String level = config.getString(MetricConfigs.METRIC_RECORDING_LEVEL_CONFIG);
        try {
            sampling.recordLevel(Sensor.RecordingLevel.forName(level));
        } catch (IllegalArgumentException e) {
            LOG.warn(
                    "{}={} is not INFO, DEBUG or TRACE; using INFO",
                    MetricConfigs.METRIC_RECORDING_LEVEL_CONFIG,
                    level);
        }
        return new Metrics(sampling, new CopyOnWriteArrayList<>(), time, true);
    }

    /** Starts the reporters, which follow the configuration from then on. */
    public static void start(DynamicConfig config, Metrics sensors, int brokerId, String clusterId) {
        MetricReporters reporters = new MetricReporters(sensors, brokerId, clusterId);
        // A change that comes meanwhile waits for this lock.
        synchronized (reporters) {
            config.addPlugin(reporters);
            AbstractConfig now = config.layers().effective();
            reporters.follow(PluginClasses.allValues(now), now.originals());
        }
    }

    @Override
    public void configure(Map<String, ?> values) {
        reconfigure(values);
    }

    @Override
    public synchronized Set<String> reconfigurableConfigs() {
        Set<String> keys = new HashSet<>(Set.of(KEY));
        followers().values().forEach(each -> keys.addAll(each.reconfigurableConfigs()));
        return keys;
    }

    @Override
    public synchronized void validateReconfiguration(Map<String, ?> values) {
        Set<String> wanted = wanted(values);
        for (String name : Sets.difference(wanted, wanted(current))) {
            PluginClasses.problem(KEY, name, MetricsReporter.class).ifPresent(why -> {
                throw new ConfigException(why);
            });
        }
        KafkaYammerMetrics.INSTANCE.validateReconfiguration(values);
        wanted.stream()
                .filter(running::containsKey)
                .forEach(name -> running.get(name).validateReconfiguration(values));
    }

    @Override
    public synchronized void reconfigure(Map<String, ?> values) {
        follow(values, values);
    }

    /** @param forNew what new reporters are configured with: as in Kafka, texts at the start and parsed values later */
    @GuardedBy("this")
    private void follow(Map<String, ?> values, Map<String, ?> forNew) {
        Set<String> wanted = wanted(values);
        for (String name : List.copyOf(Sets.difference(running.keySet(), wanted))) {
            attempt(name, () -> sensors.removeReporter(running.remove(name)));
        }
        followers().forEach((name, follower) -> {
            if (PluginClasses.isConcerned(follower, current, values)) {
                attempt(name, () -> follower.reconfigure(values));
            }
        });
        for (String name : List.copyOf(Sets.difference(wanted, running.keySet()))) {
            attempt(name, () -> add(name, forNew));
        }
        current = values;
    }

    /** Yammer's registry has its own reporter for JMX, with the same filters. */
    private Map<String, Reconfigurable> followers() {
        Map<String, Reconfigurable> byName = new LinkedHashMap<>();
        byName.put(KafkaYammerMetrics.class.getName(), KafkaYammerMetrics.INSTANCE);
        byName.putAll(running);
        return byName;
    }

    private void add(String name, Map<String, ?> values) throws ClassNotFoundException {
        MetricsReporter created = Utils.newInstance(name, MetricsReporter.class);
        MetricsReporter reporter = created.getClass() == JmxReporter.class ? created : guarded(created);
        Map<String, Object> own = new HashMap<>(values);
        own.put(ServerConfigs.BROKER_ID_CONFIG, Integer.toString(brokerId));
        try {
            reporter.configure(own);
            reporter.contextChange(context(values));
            // The registry does not lock here by itself, and other threads add metrics already.
            synchronized (sensors) {
                sensors.addReporter(reporter);
            }
        } catch (RuntimeException | LinkageError e) {
            Utils.closeQuietly(reporter, name);
            throw e;
        }
        running.put(name, reporter);
        if (created instanceof ClusterResourceListener listener) {
            listener.onUpdate(new ClusterResource(clusterId));
        }
    }

    /** A reporter hears of a metric on the thread that adds or removes it, whose own work must not fail with it. */
    private static MetricsReporter guarded(MetricsReporter reporter) {
        return new PluginGuard(KEY, reporter.getClass(), ConfigException.class)
                .view(MetricsReporter.class, reporter, (method, thrown) -> {
                    if (!method.equals("metricChange") && !method.equals("metricRemoval")) {
                        throw thrown;
                    }
                });
    }

    private MetricsContext context(Map<String, ?> values) {
        Map<String, Object> labels =
                new HashMap<>(Map.of("kafka.cluster.id", clusterId, "kafka.broker.id", Integer.toString(brokerId)));
        labels.putAll(Utils.entriesWithPrefix(values, CommonClientConfigs.METRICS_CONTEXT_PREFIX));
        return new KafkaMetricsContext("kafka.server", labels);
    }

    @SuppressWarnings("deprecation") // Kafka 3.9 still honours the key.
    private static Set<String> wanted(Map<String, ?> values) {
        Set<String> names = new LinkedHashSet<>();
        if ((Boolean) values.get(MetricConfigs.AUTO_INCLUDE_JMX_REPORTER_CONFIG)) {
            names.add(JmxReporter.class.getName());
        }
        ((List<?>) values.get(KEY)).forEach(name -> names.add(name.toString()));
        names.remove("");
        return names;
    }

    private interface Step {
        void run() throws ClassNotFoundException;
    }

    private static void attempt(String name, Step step) {
        try {
            step.run();
        } catch (ClassNotFoundException | RuntimeException | LinkageError e) {
            LOG.warn("{}; the broker continues", PluginClasses.failure(KEY, name, e));
        }
    }
}
