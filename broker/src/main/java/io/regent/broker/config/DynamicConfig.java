package io.regent.broker.config;

import com.google.common.collect.Sets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.Reconfigurable;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The configuration of a running broker: validates changes, applies stored changes over server.properties, and notifies
 * listeners.
 *
 * <p>Thread-safe, but {@link #update} must be called by one thread at a time. It does not read stored changes itself.
 */
public final class DynamicConfig {
    private static final Logger LOG = LoggerFactory.getLogger(DynamicConfig.class);

    /** A part of the broker that applies its configuration. */
    @FunctionalInterface
    public interface Listener {
        /** Applies the new configuration. Called after each change; later changes wait for it. */
        void configured(ConfigLayers now);

        /**
         * Checks a configuration before it is stored, and again before it is applied. May read files.
         *
         * @throws ConfigException to refuse it
         */
        default void validate(AbstractConfig next) {}

        /**
         * Reloads the files whose content has changed while {@code next} keeps their paths.
         *
         * @throws ConfigException if a file is refused
         */
        default void reloadFiles(AbstractConfig next) {}
    }

    private final List<Listener> listeners = new CopyOnWriteArrayList<>();
    private final List<Reconfigurable> plugins = new CopyOnWriteArrayList<>();
    private volatile ConfigLayers layers;

    /**
     * Creates the broker's configuration with other values for some keys. Throws ConfigException if they are invalid.
     */
    @FunctionalInterface
    public interface Alteration {
        AbstractConfig with(Map<String, String> altered);
    }

    private final DynamicKeys keys;
    private final Alteration alteration;
    private final StoredPasswords passwords;

    /**
     * @param fixed server.properties
     * @param alteration overrides values of {@code fixed}
     */
    public DynamicConfig(AbstractConfig fixed, DynamicKeys keys, Alteration alteration) {
        this.keys = keys;
        this.alteration = alteration;
        this.passwords = new StoredPasswords(fixed);
        this.layers = new ConfigLayers(fixed, Map.of(), Map.of(), fixed);
    }

    public DynamicKeys keys() {
        return keys;
    }

    public StoredPasswords passwords() {
        return passwords;
    }

    public ConfigLayers layers() {
        return layers;
    }

    /** Adds a listener, which gets the current configuration at once and then each new one. */
    public void addListener(Listener listener) {
        synchronized (this) {
            listeners.add(listener);
            listener.configured(layers);
        }
    }

    /**
     * Adds a plug-in that was configured with the present values. The plug-in validates and receives changes to the
     * keys that it declares.
     */
    public void addPlugin(Reconfigurable plugin) {
        plugins.add(plugin);
    }

    /**
     * Validates new dynamic values for this broker or for all. Passwords are in clear text.
     *
     * @param stored the current values, which are not validated again
     * @throws InvalidRequestException with Kafka's message, if a key cannot be changed or a value is invalid
     */
    public void check(Map<String, String> stored, Map<String, String> proposed, boolean perBroker) {
        proposed.forEach((key, value) -> {
            if (!value.equals(stored.get(key))) {
                checkOne(key, value, perBroker);
            }
        });
        try {
            ChangeLimits.check(layers.effective(), proposal(proposed, perBroker));
        } catch (ConfigException invalid) {
            throw new InvalidRequestException(invalid.getMessage());
        }
    }

    /**
     * Lets the listeners and plug-ins validate values that have passed {@link #check}. There is no timeout.
     *
     * @throws InvalidRequestException if a listener or plug-in refuses, or if a new key is undefined and no plug-in
     *     could read it
     */
    public void checkWithPlugins(Map<String, String> stored, Map<String, String> proposed, boolean perBroker) {
        AbstractConfig next = proposal(proposed, perBroker);
        for (String key : proposed.keySet()) {
            if (!stored.containsKey(key) && isUnknown(key, next)) {
                throw new InvalidRequestException("Unknown broker config name: " + key);
            }
        }
        try {
            listeners.forEach(listener -> listener.validate(next));
            concerned(layers.effective(), next)
                    .forEach(plugin -> plugin.validateReconfiguration(PluginClasses.allValues(next)));
        } catch (RuntimeException refused) {
            throw new InvalidRequestException(refused.getMessage(), refused);
        }
    }

    /**
     * Reloads key stores and trust stores whose files have changed, as Kafka does at each request that alters this
     * broker.
     *
     * @throws ConfigException if a store is refused; the previous store stays in force
     */
    public void reloadFiles(Map<String, String> proposedForBroker) {
        AbstractConfig next = proposal(proposedForBroker, true);
        listeners.forEach(listener -> listener.reloadFiles(next));
    }

    private boolean isUnknown(String key, AbstractConfig config) {
        return keys.definition(key).isEmpty() && !PluginClasses.mayRead(key, config);
    }

    private List<Reconfigurable> concerned(AbstractConfig before, AbstractConfig after) {
        return plugins.stream()
                .filter(plugin -> PluginClasses.isConcerned(plugin, before.originals(), after.originals()))
                .toList();
    }

    private AbstractConfig proposal(Map<String, String> proposed, boolean perBroker) {
        ConfigLayers now = layers;
        Map<String, String> valid = usable(proposed, perBroker, false);
        return effective(now.fixed(), perBroker ? now.ofCluster() : valid, perBroker ? valid : now.ofBroker());
    }

    private void checkOne(String key, String value, boolean perBroker) {
        keys.refusal(key, perBroker).ifPresent(why -> {
            throw new InvalidRequestException(why);
        });
        try {
            keys.checkValue(key, value);
        } catch (ConfigException bad) {
            throw new InvalidRequestException(bad.getMessage());
        }
    }

    /**
     * Applies the stored values, whose passwords are encrypted. Invalid ones are logged and left out. If the
     * combination is invalid, the configuration does not change.
     */
    public synchronized void update(Map<String, String> ofCluster, Map<String, String> ofBroker) {
        ConfigLayers before = layers;
        Map<String, String> cluster = usable(ofCluster, false, true);
        Map<String, String> broker = usable(decrypted(ofBroker), true, true);
        if (cluster.equals(before.ofCluster()) && broker.equals(before.ofBroker())) {
            return;
        }
        try {
            AbstractConfig next = effective(before.fixed(), cluster, broker);
            listeners.forEach(listener -> listener.validate(next));
            layers = new ConfigLayers(before.fixed(), cluster, broker, next);
        } catch (ConfigException invalid) {
            LOG.error(
                    "Cannot apply the dynamic configuration (all brokers: {}, this broker: {}): {}. The previous configuration stays in force",
                    forLog(cluster),
                    forLog(broker),
                    invalid.getMessage());
            return;
        }
        LOG.info(
                "Applying the dynamic configuration (all brokers: {}, this broker: {})",
                forLog(cluster),
                forLog(broker));
        Sets.union(cluster.keySet(), broker.keySet()).forEach(this::warnIfWithoutEffect);
        listeners.forEach(listener -> apply(() -> listener.configured(layers)));
        concerned(before.effective(), layers.effective())
                .forEach(plugin -> apply(() -> plugin.reconfigure(PluginClasses.allValues(layers.effective()))));
    }

    private Map<String, String> decrypted(Map<String, String> stored) {
        Map<String, String> values = passwords.decrypt(stored);
        Sets.difference(stored.keySet(), values.keySet())
                .forEach(key -> LOG.error(
                        "Dynamic configuration key {} has no effect on this broker: {} is not the secret that it was encrypted with",
                        key,
                        StoredPasswords.SECRET));
        return values;
    }

    private static void apply(Runnable change) {
        try {
            change.run();
        } catch (RuntimeException | LinkageError e) {
            LOG.error(
                    "A component or plug-in failed to apply the dynamic configuration and may still use the previous values",
                    e);
        }
    }

    private void warnIfWithoutEffect(String key) {
        Optional<String> reason =
                isUnknown(key, layers.effective()) ? Optional.of("it is unknown") : KeysWithoutEffect.reason(key);
        reason.ifPresent(why -> LOG.warn("Dynamic configuration key {} has no effect on this broker: {}", key, why));
    }

    private Map<String, String> forLog(Map<String, String> values) {
        Map<String, String> shown = new TreeMap<>(values);
        shown.replaceAll((key, value) -> keys.isSensitive(key) ? Password.HIDDEN : value);
        return shown;
    }

    private Map<String, String> usable(Map<String, String> stored, boolean perBroker, boolean report) {
        Map<String, String> usable = new HashMap<>();
        stored.forEach((key, value) -> {
            try {
                checkOne(key, value, perBroker);
                usable.put(key, value);
            } catch (InvalidRequestException invalid) {
                if (report) {
                    LOG.warn(
                            "Dynamic configuration key {} has no effect on this broker: {}", key, invalid.getMessage());
                }
            }
        });
        return usable;
    }

    /**
     * Applies the dynamic values over the static values. Synonyms in other units cannot interfere, because only the
     * synonym with the highest precedence is dynamic.
     */
    private AbstractConfig effective(
            AbstractConfig fixed, Map<String, String> ofCluster, Map<String, String> ofBroker) {
        Map<String, String> over = new HashMap<>(ofCluster);
        over.putAll(ofBroker);
        return over.isEmpty() ? fixed : alteration.with(over);
    }
}
