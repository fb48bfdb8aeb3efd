package io.regent.broker.config;

import com.google.common.base.Splitter;
import com.google.common.base.Throwables;
import com.google.common.collect.Sets;
import io.regent.broker.group.settings.GroupKeys;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.common.Configurable;
import org.apache.kafka.common.Reconfigurable;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.SecurityConfig;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.metrics.JmxReporter;
import org.apache.kafka.common.replica.ReplicaSelector;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.config.QuotaConfigs;
import org.apache.kafka.server.config.ReplicationConfigs;
import org.apache.kafka.server.config.ServerConfigs;
import org.apache.kafka.server.config.ServerLogConfigs;
import org.apache.kafka.server.metrics.MetricConfigs;
import org.apache.kafka.server.policy.AlterConfigPolicy;
import org.apache.kafka.server.policy.CreateTopicPolicy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the classes that a configuration names as plug-ins. Kafka defines some of these keys as strings and others as
 * classes; both work here.
 *
 * <p>Stateless; any thread.
 *
 * <p>A quota callback of the wrong type causes only a warning, and so does a principal builder of the wrong type on a
 * PLAINTEXT listener. A change of {@code metric.reporters} at run time is refused if a class cannot be loaded.
 * Reporters start once the broker is serving, so that they can connect to it as clients.
 */
public final class PluginClasses {
    private static final Logger LOG = LoggerFactory.getLogger(PluginClasses.class);

    /** Plug-ins that must load if they are configured, since the operator relies on their effect. */
    private static final Map<String, Class<?>> REQUIRED = new TreeMap<>(Map.of(
            ReplicationConfigs.REPLICA_SELECTOR_CLASS_CONFIG,
            ReplicaSelector.class,
            ServerLogConfigs.CREATE_TOPIC_POLICY_CLASS_NAME_CONFIG,
            CreateTopicPolicy.class,
            ServerLogConfigs.ALTER_CONFIG_POLICY_CLASS_NAME_CONFIG,
            AlterConfigPolicy.class));

    private static final Set<String> OPTIONAL = Set.of(
            MetricConfigs.METRIC_REPORTER_CLASSES_CONFIG,
            MetricConfigs.KAFKA_METRICS_REPORTER_CLASSES_CONFIG,
            SecurityConfig.SECURITY_PROVIDERS_CONFIG,
            QuotaConfigs.CLIENT_QUOTA_CALLBACK_CLASS_CONFIG,
            BrokerSecurityConfigs.PRINCIPAL_BUILDER_CLASS_CONFIG,
            BrokerSecurityConfigs.SASL_SERVER_CALLBACK_HANDLER_CLASS_CONFIG,
            SaslConfigs.SASL_LOGIN_CALLBACK_HANDLER_CLASS,
            SaslConfigs.SASL_LOGIN_CLASS,
            SslConfigs.SSL_ENGINE_FACTORY_CLASS_CONFIG,
            ServerConfigs.AUTHORIZER_CLASS_NAME_CONFIG);

    /** How the names of plug-ins begin whose keys are all known. */
    private static final List<String> KAFKAS_OWN = List.of("org.apache.kafka.common.", "kafka.security.authorizer.");

    private static final Pattern OF_THE_AUTHORIZER =
            Pattern.compile("super\\.users|allow\\.everyone\\.if\\.no\\.acl\\.found|authorizer\\.zookeeper\\..*");

    private PluginClasses() {}

    /** The keys that name plug-ins, in alphabetical order. */
    public static Set<String> keys() {
        return new TreeSet<>(Sets.union(REQUIRED.keySet(), OPTIONAL));
    }

    /** An error for each required class that does not exist or has the wrong type. */
    public static List<String> problems(AbstractConfig config) {
        List<String> problems = new ArrayList<>();
        REQUIRED.forEach((key, kind) ->
                named(config, key).forEach(name -> problem(key, name, kind).ifPresent(problems::add)));
        return problems;
    }

    /** Why a class cannot be a plug-in of this kind; empty if it can. */
    public static Optional<String> problem(String key, String name, Class<?> kind) {
        try {
            var _ = Utils.loadClass(name, kind).getDeclaredConstructor();
            return Optional.empty();
        } catch (ClassNotFoundException e) {
            return Optional.of(key + "=" + name + ": there is no such class on the class path");
        } catch (ClassCastException e) {
            return Optional.of(key + "=" + name + ": the class does not implement " + kind.getSimpleName());
        } catch (NoSuchMethodException | LinkageError e) {
            return Optional.of(failure(key, name, e));
        }
    }

    /** The message for a plug-in that failed. */
    public static String failure(String key, String name, Throwable thrown) {
        return key + "=" + name + " cannot be used: " + Throwables.getRootCause(thrown);
    }

    /**
     * Whether a key without a definition may be meant for a plug-in. Third-party plug-ins do not declare the keys that
     * they read.
     */
    public static boolean mayRead(String key, AbstractConfig config) {
        Set<String> plugins = keys();
        Stream<String> ofBroker = plugins.stream().flatMap(plugin -> named(config, plugin).stream());
        Stream<String> ofListeners = config.originals().entrySet().stream()
                .filter(entry -> ListenerKey.parse(entry.getKey())
                        .filter(own -> plugins.contains(own.base()))
                        .isPresent())
                .map(entry -> entry.getValue().toString().trim());
        return isOfBuiltIn(key)
                || AuthorizerKeys.isPlugin(config)
                || GroupKeys.hasPlugins(config)
                || Stream.concat(ofBroker, ofListeners)
                        .anyMatch(name -> KAFKAS_OWN.stream().noneMatch(name::startsWith));
    }

    /** Whether it is a key without a definition that the authorizer reads. */
    public static boolean isOfAuthorizer(String key) {
        return OF_THE_AUTHORIZER.matcher(key).matches();
    }

    /** Whether it is a key without a definition that Kafka's own classes read. */
    public static boolean isOfBuiltIn(String key) {
        return JmxReporter.RECONFIGURABLE_CONFIGS.contains(key)
                || isOfAuthorizer(key)
                || ListenerKey.parse(key)
                        .filter(own -> own.base().startsWith("oauthbearer.sasl."))
                        .isPresent()
                || key.startsWith(CommonClientConfigs.METRICS_CONTEXT_PREFIX)
                || key.startsWith(AbstractConfig.CONFIG_PROVIDERS_CONFIG);
    }

    /** What a plug-in gets at a change: parsed values of the keys with a definition, texts of the others. */
    public static Map<String, Object> allValues(AbstractConfig config) {
        Map<String, Object> all = new HashMap<>(config.originals());
        all.putAll(config.values());
        return all;
    }

    /** Whether one of the keys that the plug-in follows has changed. */
    public static boolean isConcerned(Reconfigurable plugin, Map<String, ?> before, Map<String, ?> after) {
        return plugin.reconfigurableConfigs().stream()
                .anyMatch(key -> !Objects.equals(before.get(key), after.get(key)));
    }

    /**
     * Creates and configures the plug-in that a key names; empty if it names none.
     *
     * @throws ConfigException if it cannot be created
     */
    public static <T extends Configurable> Optional<T> one(AbstractConfig config, String key, Class<T> kind) {
        return named(config, key).stream().findFirst().map(name -> make(config, key, name, kind));
    }

    /**
     * Creates and configures the plug-ins that a key names. One that cannot be created is logged and left out: a broker
     * works without its reporters, and its file may be from a machine with more classes.
     */
    public static <T extends Configurable> List<T> all(AbstractConfig config, String key, Class<T> kind) {
        List<T> made = new ArrayList<>();
        for (String name : named(config, key)) {
            try {
                made.add(make(config, key, name, kind));
            } catch (ConfigException e) {
                String line = e.getMessage() + "; the broker continues without this plug-in";
                if (problem(key, name, kind).isPresent()) {
                    LOG.warn(line);
                } else {
                    LOG.error(line);
                }
            }
        }
        return made;
    }

    private static <T extends Configurable> T make(AbstractConfig config, String key, String name, Class<T> kind) {
        try {
            T plugin = Utils.newInstance(name, kind);
            plugin.configure(config.originals());
            return plugin;
        } catch (ClassNotFoundException | RuntimeException | LinkageError e) {
            throw new ConfigException(failure(key, name, e));
        }
    }

    /** The names of the classes in the value of a key. */
    public static List<String> named(AbstractConfig config, String key) {
        return switch (config.values().get(key)) {
            case null -> List.of();
            case Class<?> type -> List.of(type.getName());
            case List<?> names ->
                names.stream()
                        .map(String::valueOf)
                        .filter(name -> !name.isBlank())
                        .toList();
            case Object name ->
                Splitter.on(',').trimResults().omitEmptyStrings().splitToList(name.toString());
        };
    }
}
