package io.regent.admin.check;

import com.google.common.base.Splitter;
import io.regent.broker.BrokerConfig;
import io.regent.broker.config.PluginClasses;
import io.regent.controller.election.fitness.Finding;
import io.regent.controller.election.fitness.Finding.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.config.SecurityConfig;
import org.apache.kafka.common.metrics.MetricsReporter;
import org.apache.kafka.common.security.auth.SecurityProviderCreator;
import org.apache.kafka.server.metrics.MetricConfigs;

/** Says whether the classes of a node's plug-ins can be loaded. It creates no plug-in. */
final class PluginChecks {

    /** The plug-ins without which a node starts. A configuration is refused if any other cannot be loaded. */
    private static final Map<String, Class<?>> DISPENSABLE = new TreeMap<>(Map.of(
            MetricConfigs.METRIC_REPORTER_CLASSES_CONFIG, MetricsReporter.class,
            MetricConfigs.KAFKA_METRICS_REPORTER_CLASSES_CONFIG, Object.class,
            SecurityConfig.SECURITY_PROVIDERS_CONFIG, SecurityProviderCreator.class));

    private PluginChecks() {}

    static List<Finding> of(Observation seen) {
        BrokerConfig config = seen.config();
        List<Finding> findings = new ArrayList<>();
        DISPENSABLE.forEach((key, kind) -> named(seen, key).forEach(name -> findings.add(plugin(key, name, kind))));
        for (String key : PluginClasses.keys()) {
            if (!DISPENSABLE.containsKey(key) && config.given().containsKey(key)) {
                PluginClasses.named(config, key).forEach(name -> findings.add(loaded(key, name)));
            }
        }
        return findings;
    }

    /** A dynamic value replaces that of the file. */
    private static List<String> named(Observation seen, String key) {
        return seen.image()
                .map(image -> image.brokerConfig().get(key))
                .map(names -> Splitter.on(',').trimResults().omitEmptyStrings().splitToList(names))
                .orElseGet(() -> PluginClasses.named(seen.config(), key));
    }

    private static Finding plugin(String key, String name, Class<?> kind) {
        return PluginClasses.problem(key, name, kind)
                .map(problem -> new Finding(
                        "plugin-missing",
                        Level.WARNING,
                        problem + "; the node would run without it.",
                        Optional.of(key),
                        List.of(),
                        "Add its jar and those that it needs to CLASSPATH, or remove it from the key."))
                .orElseGet(() -> loaded(key, name));
    }

    private static Finding loaded(String key, String name) {
        return new Finding("plugin-found", Level.INFO, name + " is available.", Optional.of(key), List.of(), "");
    }
}
