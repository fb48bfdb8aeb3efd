package io.regent.local.cluster;

import com.google.common.collect.Maps;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.Nearest;
import io.regent.broker.BrokerConfig;
import io.regent.broker.ConfigWarnings;
import io.regent.broker.plugin.ClassPath;
import io.regent.broker.plugin.PluginLoader;
import io.regent.common.Printable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;
import org.apache.kafka.common.config.ConfigException;

/**
 * Checks the settings of a local cluster as its brokers will, before anything is started. Stateless; writes nothing.
 */
public final class SettingsCheck {
    /** Whether such a key is valid depends on the listeners and their security. */
    private static final Pattern OF_LISTENERS =
            Pattern.compile("listener|sasl|ssl|security|super\\.users|\\.acl|authorizer\\.zookeeper");

    /** A second broker with the same value cannot start. */
    private static final List<String> EXCLUSIVE = List.of("broker.id", "listeners", "log.dirs");

    private SettingsCheck() {}

    /**
     * Checks the overrides of a cluster that has no files yet, and returns the warnings as printable lines.
     *
     * @param hasOtherListeners whether it gets more than a PLAINTEXT listener; the keys of listeners are then left to
     *     the brokers
     * @throws ConfigException with each invalid key and the reason
     */
    public static List<String> ofNewCluster(int brokers, Map<String, String> overrides, boolean hasOtherListeners) {
        Map<String, String> checked = Maps.filterKeys(
                overrides,
                key -> !hasOtherListeners || !OF_LISTENERS.matcher(key).find());
        ClusterFiles unwritten = new ClusterFiles(Path.of("/nonexistent"));
        return of(
                unwritten,
                ClusterState.planned(LocalCluster.DEFAULT_ZOOKEEPER_PORT, LocalCluster.DEFAULT_FIRST_PORT, brokers),
                ClusterOverrides.NONE.with(checked, List.of()));
    }

    /**
     * For Apache Kafka, whose rules differ by version: checks only that numbers and booleans are such.
     *
     * @throws ConfigException naming the first key that has another value
     */
    public static void ofTypes(Map<String, String> overrides) {
        overrides.forEach((key, value) -> {
            ConfigKey definition = BrokerConfig.definitions().get(key);
            if (definition != null && definition.type != ConfigDef.Type.CLASS && !value.contains("${")) {
                var _ = ConfigDef.parseType(key, value, definition.type);
            }
        });
    }

    /** As {@link #ofNewCluster}, for the settings that these files will get. */
    public static List<String> of(ClusterFiles files, ClusterState state, ClusterOverrides overrides) {
        List<Map<String, String>> brokers = new ArrayList<>();
        for (int id : state.brokerPorts().keySet()) {
            Map<String, String> settings = files.brokerProperties(state, id);
            settings.putAll(overrides.of(id));
            brokers.add(settings);
        }
        for (String key : EXCLUSIVE) {
            if (brokers.stream().map(settings -> settings.get(key)).distinct().count() < brokers.size()) {
                throw new ConfigException("Invalid configuration: each broker needs its own " + key
                        + ", but an override is for all brokers");
            }
        }
        return withPlugins(() ->
                brokers.stream().flatMap(SettingsCheck::warnings).distinct().toList());
    }

    private static Stream<String> warnings(Map<String, String> settings) {
        return ConfigWarnings.of(BrokerConfig.fromMap(settings)).stream()
                .map(warning -> Printable.of("Warning: " + warning + hint(warning, settings.keySet())));
    }

    private static String hint(String warning, Set<String> keys) {
        Set<String> defined = BrokerConfig.definitions().keySet();
        return keys.stream()
                .filter(key -> !defined.contains(key) && warning.startsWith("Unknown configuration key " + key + " "))
                .map(key -> Nearest.hint(key, defined))
                .findFirst()
                .orElse("");
    }

    /** The nodes get {@code CLASSPATH}, but this process does not. Kafka finds plug-ins by the context class loader. */
    private static <T> T withPlugins(Supplier<T> check) {
        Thread thread = Thread.currentThread();
        ClassLoader own = thread.getContextClassLoader();
        try (PluginLoader loader = new PluginLoader(
                ClassPath.parse(System.getenv("CLASSPATH")),
                ClassPath.parse(System.getProperty("java.class.path")),
                own)) {
            thread.setContextClassLoader(loader);
            return check.get();
        } catch (IOException e) {
            throw new CommandFailure("cannot read the plug-ins of CLASSPATH: " + e.getMessage(), e);
        } finally {
            thread.setContextClassLoader(own);
        }
    }
}
