package io.regent.migration;

import io.regent.migration.TrialMain.Event;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.metrics.MetricsReporter;
import org.apache.kafka.common.network.ChannelBuilders;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.replica.ReplicaSelector;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.authenticator.CredentialCache;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCache;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.policy.AlterConfigPolicy;
import org.apache.kafka.server.policy.CreateTopicPolicy;
import org.apache.kafka.server.quota.ClientQuotaCallback;

/**
 * Takes those steps of a start of Kafka 4 that open no directory and no listener: it parses the settings, and
 * configures the security of the listeners and the plug-ins. It runs in {@link TrialMain}, so Kafka's classes are those
 * of the installed release. What differs from Kafka 3.9's clients is called by reflection. One thread.
 */
final class Trial {
    private static final String KAFKA_CONFIG = "kafka.server.KafkaConfig";
    private static final String LOG_CONFIG = "org.apache.kafka.storage.internals.log.LogConfig";
    private static final String GROUP_CONFIG = "org.apache.kafka.coordinator.group.GroupConfig";
    private static final String TIERED = "remote.log.storage.system.enable";

    /** The plug-ins that neither the parser nor a listener creates. */
    private static final Map<String, Class<?>> PLUGINS = Map.of(
            "authorizer.class.name", Authorizer.class,
            "create.topic.policy.class.name", CreateTopicPolicy.class,
            "alter.config.policy.class.name", AlterConfigPolicy.class,
            "client.quota.callback.class", ClientQuotaCallback.class,
            "replica.selector.class", ReplicaSelector.class,
            "metric.reporters", MetricsReporter.class,
            "kafka.metrics.reporters", Object.class);

    private final TrialMain process;

    Trial(TrialMain process) {
        this.process = process;
    }

    void run() {
        process.attempt(TrialMain.FILE, () -> {
            Properties file = process.section(TrialMain.FILE);
            if (parseEachKey(resolve(file))) {
                start((AbstractConfig) Class.forName(KAFKA_CONFIG)
                        .getMethod("fromProps", Properties.class)
                        .invoke(null, file));
            }
        });
        parseSections(TrialMain.TOPIC, LOG_CONFIG);
        parseSections(TrialMain.GROUP, GROUP_CONFIG);
    }

    private Map<String, String> resolve(Properties given) {
        Map<String, String> resolved = new AbstractConfig(new ConfigDef(), given, false).originalsStrings();
        resolved.forEach((key, value) -> {
            if (!value.equals(given.get(key))) {
                process.send(Event.RESOLVED, key, value);
            }
        });
        return resolved;
    }

    /** The parser of the whole file would name only the first invalid key. */
    private boolean parseEachKey(Map<String, String> file) throws ReflectiveOperationException {
        ConfigDef definitions = (ConfigDef) call(Class.forName(KAFKA_CONFIG), "configDef");
        boolean areValid = true;
        for (ConfigDef.ConfigKey key : definitions.configKeys().values()) {
            if (file.containsKey(key.name)) {
                areValid &= process.attempt(
                        key.name, () -> new ConfigDef().define(key).parse(file));
            }
        }
        return areValid;
    }

    private void parseSections(String prefix, String parser) {
        for (String name : process.sectionNames(prefix)) {
            process.attempt(
                    name, () -> Class.forName(parser).getConstructor(Map.class).newInstance(process.section(name)));
        }
    }

    private void start(AbstractConfig config) throws ReflectiveOperationException {
        process.attempt("the dynamic settings", () -> applyDynamic(config));
        process.attempt("the defaults of topics", () -> parseLogDefaults(config));
        PLUGINS.forEach((key, type) -> process.attempt(key, () -> configurePlugins(config, key, type)));
        if (config.getBoolean(TIERED)) {
            process.send(Event.UNCHECKED, "the plug-ins of tiered storage", "they need a running broker");
        }
        Map<?, ?> protocols = (Map<?, ?>) call(config, "effectiveListenerSecurityProtocolMap");
        for (String address : list(config.values().get("listeners"))) {
            ListenerName name = ListenerName.normalised(address.substring(0, address.indexOf("://")));
            process.attempt("listener " + name.value(), () -> configureListener(config, name, protocols.get(name)));
        }
        ListenerName controllers = ListenerName.normalised(
                list(config.values().get("controller.listener.names")).getFirst());
        process.attempt(
                "the login to the controllers", () -> configureLogin(config, controllers, protocols.get(controllers)));
    }

    /** An update only logs its failure, so each level is then validated on top of the other. */
    private void applyDynamic(AbstractConfig config) throws ReflectiveOperationException, IOException {
        Properties defaults = process.section(TrialMain.DEFAULTS);
        Properties own = process.section(TrialMain.OWN);
        Object dynamic = call(config, "dynamicConfig");
        call(dynamic, "initialize", call(Class.forName("scala.Option"), "empty"));
        Object fromFile = call(config, "extractLogConfigMap");
        call(dynamic, "updateDefaultConfig", defaults, false);
        call(dynamic, "updateBrokerConfig", config.getInt("node.id"), own, false);
        for (Properties level : List.of(defaults, own)) {
            level.forEach((key, value) -> {
                if (config.originals().get(key.toString()) instanceof String inForce && !inForce.equals(value)) {
                    process.send(Event.RESOLVED, key.toString(), inForce);
                }
            });
        }
        process.attempt(TrialMain.DEFAULTS, () -> call(dynamic, "validate", defaults, false));
        process.attempt(TrialMain.OWN, () -> call(dynamic, "validate", own, true));
        if (!fromFile.equals(call(config, "extractLogConfigMap"))) {
            // Its validation does not use the parts of the broker that the constructor takes.
            Constructor<?> logs = Class.forName("kafka.server.DynamicLogConfig").getConstructors()[0];
            call(logs.newInstance(new Object[logs.getParameterCount()]), "validateReconfiguration", config);
        }
    }

    private static void parseLogDefaults(AbstractConfig config) throws ReflectiveOperationException {
        Object defaults = call(config, "extractLogConfigMap");
        call(Class.forName(LOG_CONFIG), "validateBrokerLogConfigValues", defaults, config.getBoolean(TIERED));
        Class.forName(LOG_CONFIG).getConstructor(Map.class).newInstance(defaults);
    }

    private static void configurePlugins(AbstractConfig config, String key, Class<?> type) {
        List<String> classes = list(config.originals().getOrDefault(key, ""));
        config.getConfiguredInstances(
                classes, type, Map.of("broker.id", config.getInt("node.id").toString()));
    }

    private static void configureListener(AbstractConfig config, ListenerName name, Object protocol)
            throws ReflectiveOperationException {
        boolean isInterBroker = name.equals(call(config, "interBrokerListenerName"));
        DelegationTokenCache tokens = new DelegationTokenCache(ScramMechanism.mechanismNames());
        call(
                ChannelBuilders.class,
                "serverChannelBuilder",
                name,
                isInterBroker,
                protocol,
                config,
                new CredentialCache(),
                tokens,
                Time.SYSTEM,
                logContext(),
                Function.identity());
        Class<?> builder = ChannelBuilders.createPrincipalBuilder(
                        config.valuesWithPrefixOverride(name.configPrefix()), null, null)
                .getClass();
        // Kafka would notice this only when it forwards a request to the controller.
        if (Modifier.isAbstract(
                builder.getMethod("serialize", KafkaPrincipal.class).getModifiers())) {
            throw new ConfigException(builder.getName() + " does not implement KafkaPrincipalSerde");
        }
    }

    private static void configureLogin(AbstractConfig config, ListenerName name, Object protocol)
            throws ReflectiveOperationException {
        String mechanism = config.getString("sasl.mechanism.controller.protocol");
        call(
                ChannelBuilders.class,
                "clientChannelBuilder",
                protocol,
                JaasContext.Type.SERVER,
                config,
                name,
                mechanism,
                Time.SYSTEM,
                logContext());
    }

    /** The package of this class differs between releases. */
    private static Object logContext() throws ReflectiveOperationException {
        return Stream.of(ChannelBuilders.class.getMethods())
                .flatMap(method -> Stream.of(method.getParameterTypes()))
                .filter(type -> type.getSimpleName().equals("LogContext"))
                .findFirst()
                .orElseThrow(() -> new ClassNotFoundException("LogContext"))
                .getConstructor()
                .newInstance();
    }

    private static List<String> list(Object value) {
        return ((List<?>) ConfigDef.parseType("", value, ConfigDef.Type.LIST))
                .stream().map(Object::toString).toList();
    }

    /** @param target an object, or the class of a static method */
    private static Object call(Object target, String name, Object... arguments) throws ReflectiveOperationException {
        Class<?> type = target instanceof Class<?> given ? given : target.getClass();
        for (Method method : type.getMethods()) {
            if (method.getName().equals(name) && method.getParameterCount() == arguments.length) {
                try {
                    return method.invoke(target, arguments);
                } catch (IllegalArgumentException e) {
                    throw new ReflectiveOperationException(method.toString(), e);
                }
            }
        }
        throw new NoSuchMethodException(type.getName() + "." + name);
    }
}
