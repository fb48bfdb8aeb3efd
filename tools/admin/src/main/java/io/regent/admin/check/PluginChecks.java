package io.regent.admin.check;

import com.google.common.base.Splitter;
import com.google.common.util.concurrent.Uninterruptibles;
import io.regent.broker.BrokerConfig;
import io.regent.broker.cluster.registration.BrokerIdentity;
import io.regent.broker.config.AuthorizerKeys;
import io.regent.broker.config.PluginClasses;
import io.regent.broker.security.acl.Authorizers;
import io.regent.common.ExceptionText;
import io.regent.metadata.Finding;
import io.regent.metadata.Finding.Level;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.config.SecurityConfig;
import org.apache.kafka.common.metrics.MetricsReporter;
import org.apache.kafka.common.security.auth.SecurityProviderCreator;
import org.apache.kafka.server.config.ServerConfigs;
import org.apache.kafka.server.metrics.MetricConfigs;

/** Says whether the classes of a node's plug-ins can be loaded. The only plug-in that it runs is an authorizer. */
final class PluginChecks {

    /** The plug-ins without which a node starts. A configuration is refused if any other cannot be loaded. */
    private static final Map<String, Class<?>> DISPENSABLE = new TreeMap<>(Map.of(
            MetricConfigs.METRIC_REPORTER_CLASSES_CONFIG, MetricsReporter.class,
            MetricConfigs.KAFKA_METRICS_REPORTER_CLASSES_CONFIG, Object.class,
            SecurityConfig.SECURITY_PROVIDERS_CONFIG, SecurityProviderCreator.class));

    private static final String AUTHORIZER = ServerConfigs.AUTHORIZER_CLASS_NAME_CONFIG;

    /** A node waits much longer for its authorizer than the user of a command would. */
    private static final Duration AUTHORIZER_TIMEOUT = Duration.ofSeconds(60);

    private PluginChecks() {}

    static List<Finding> of(Observation seen) {
        BrokerConfig config = seen.config();
        List<Finding> findings = new ArrayList<>();
        DISPENSABLE.forEach((key, kind) -> named(seen, key).forEach(name -> findings.add(plugin(key, name, kind))));
        for (String key : PluginClasses.keys()) {
            if (key.equals(AUTHORIZER) && AuthorizerKeys.isPlugin(config)) {
                findings.add(authorizer(seen));
            } else if (!DISPENSABLE.containsKey(key) && config.given().containsKey(key)) {
                PluginClasses.named(config, key).forEach(name -> findings.add(loaded(key, name)));
            }
        }
        return findings;
    }

    private static Finding authorizer(Observation seen) {
        BrokerConfig config = seen.config();
        String name = config.getString(AUTHORIZER);
        Authorizers.Server server = Authorizers.Server.of(
                seen.clusterId(),
                seen.nodeId(),
                BrokerIdentity.endpoints(config.advertisedListeners(), listener -> 0),
                config.interBrokerListenerName());
        FutureTask<Optional<String>> trial = new FutureTask<>(() -> Authorizers.tryPlugin(config, server));
        // What the plug-in prints must not become a part of the report, which may be JSON.
        PrintStream out = System.out;
        System.setOut(System.err);
        Thread.ofPlatform().daemon().name("authorizer").start(trial);
        try {
            return Uninterruptibles.getUninterruptibly(trial, AUTHORIZER_TIMEOUT)
                    .map(problem -> failed(
                            Level.WARNING,
                            name + " did not decide a trial question: " + problem
                                    + "; the node would start, but requests may fail"))
                    .orElseGet(() -> loaded(AUTHORIZER, name));
        } catch (ExecutionException e) {
            // The authorizer of a running node may hold a port or a file that this second one needs.
            return failed(MemberChecks.isRunning(seen) ? Level.WARNING : Level.ERROR, ExceptionText.of(e.getCause()));
        } catch (TimeoutException e) {
            trial.cancel(true);
            return Findings.notChecked(
                    "the authorizer " + name, "it was not ready within " + AUTHORIZER_TIMEOUT.toSeconds() + " s");
        } finally {
            System.setOut(out);
        }
    }

    private static Finding failed(Level level, String message) {
        return Findings.ofKey(
                "authorizer-failed",
                level,
                AUTHORIZER,
                Findings.sentence(message),
                "Check its settings, its server, and that CLASSPATH has the jars that it needs.");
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
