package io.regent.broker.config;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.regent.broker.config.UnappliedSetting.Reason;
import io.regent.broker.config.UnappliedSetting.Scope;
import io.regent.broker.log.SafeValues;
import io.regent.broker.log.manager.LogManagerSettings;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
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
    private volatile List<StoredLayer> storedLayers = List.of();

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

    /** The stored settings that are not in force, including those that are accepted without effect. */
    public List<UnappliedSetting> unapplied() {
        return storedLayers.stream()
                .map(layer -> layer.refusing(
                        Sets.filter(
                                layer.stored().keySet(),
                                key -> !layer.refused().containsKey(key)
                                        && whyWithoutEffect(key).isPresent()),
                        Reason.NO_EFFECT))
                .flatMap(layer -> layer.unapplied().stream())
                .toList();
    }

    /** The unapplied settings that decide deletion, durability or access, unless this broker's own override them. */
    public List<UnappliedSetting> critical(boolean hasLogs) {
        Map<String, String> own = layers.ofBroker();
        return storedLayers.stream()
                .flatMap(layer -> layer.unapplied().stream())
                .filter(setting -> setting.isCritical(hasLogs))
                .filter(setting ->
                        setting.scope() == Scope.BROKER || !own.containsKey(DynamicKeys.finestSynonym(setting.key())))
                .toList();
    }

    /** The stored values that were refused, for this broker or for all. They may be secret. */
    public Map<String, String> refusedValues(Scope scope) {
        Map<String, String> values = new TreeMap<>();
        storedLayers.stream()
                .filter(layer -> layer.scope() == scope)
                .forEach(layer -> values.putAll(Maps.filterKeys(layer.stored(), layer.refused()::containsKey)));
        return Maps.filterValues(values, value -> !value.equals(SafeValues.UNREADABLE));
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
        Map<String, String> valid = StoredLayer.of(perBroker ? Scope.BROKER : Scope.CLUSTER, proposed, now, keys)
                .values();
        return effective(now.fixed(), perBroker ? now.ofCluster() : valid, perBroker ? valid : now.ofBroker());
    }

    private void checkOne(String key, String value, boolean perBroker) {
        keys.refusalOfRequest(key, perBroker).ifPresent(why -> {
            throw new InvalidRequestException(why);
        });
        try {
            keys.checkValue(key, value);
        } catch (ConfigException bad) {
            throw new InvalidRequestException(bad.getMessage());
        }
    }

    /**
     * Applies the stored values, whose passwords are encrypted. A value that cannot be applied does not affect the
     * others, and {@link StoredLayer#values} says what replaces it.
     */
    public synchronized void update(Map<String, String> ofCluster, Map<String, String> ofBroker) {
        StoredLayer cluster = StoredLayer.of(Scope.CLUSTER, ofCluster, layers, keys);
        StoredLayer broker = decrypted(ofBroker).withoutWeakenedListeners();
        Set<String> conflicts = conflicts(cluster, broker);
        List<StoredLayer> next = List.of(cluster.withConflicts(conflicts), broker.withConflicts(conflicts));
        List<UnappliedSetting> reported = unapplied();
        next.stream()
                .flatMap(layer -> layer.unapplied().stream())
                .filter(setting -> !reported.contains(setting))
                .map(UnappliedSetting::text)
                .distinct()
                .forEach(text -> LOG.warn("Cannot apply {}", text));
        putInForce(next.getFirst().values(), next.getLast().values());
        storedLayers = next;
    }

    /**
     * Returns the changed keys with which the configuration is invalid. It starts from the values in force, and accepts
     * changes until no further one is valid. The keys of access are accepted only together, so that no listener opens
     * without a part of its security.
     */
    private Set<String> conflicts(StoredLayer cluster, StoredLayer broker) {
        Set<String> refused = new TreeSet<>(Sets.union(cluster.changedKeys(), broker.changedKeys()));
        Optional<String> problem = refused.isEmpty() ? Optional.empty() : problem(cluster, broker);
        if (problem.isEmpty()) {
            return Set.of();
        }
        LOG.error("Cannot apply all of the dynamic configuration: {}", problem.get());
        Collection<Set<String>> changes = refused.stream()
                .collect(Collectors.groupingBy(
                        key -> DynamicKeys.decidesAccess(key) ? "" : key, TreeMap::new, Collectors.toSet()))
                .values();
        int countBefore;
        do {
            countBefore = refused.size();
            for (Set<String> change : changes) {
                Set<String> rest = Sets.difference(refused, change);
                if (refused.containsAll(change)
                        && problem(cluster.withConflicts(rest), broker.withConflicts(rest))
                                .isEmpty()) {
                    refused.removeAll(change);
                }
            }
        } while (refused.size() < countBefore);
        return Collections.unmodifiableSet(refused);
    }

    private Optional<String> problem(StoredLayer cluster, StoredLayer broker) {
        try {
            AbstractConfig next = effective(layers.fixed(), cluster.values(), broker.values());
            // Some keys have a narrower range as defaults of topics than as keys of a broker.
            var _ = LogManagerSettings.from(next);
            listeners.forEach(listener -> listener.validate(next));
            return Optional.empty();
        } catch (RuntimeException invalid) {
            return Optional.of(String.valueOf(invalid.getMessage()));
        }
    }

    private void putInForce(Map<String, String> cluster, Map<String, String> broker) {
        ConfigLayers before = layers;
        if (cluster.equals(before.ofCluster()) && broker.equals(before.ofBroker())) {
            return;
        }
        layers = new ConfigLayers(before.fixed(), cluster, broker, effective(before.fixed(), cluster, broker));
        LOG.info(
                "Applying the dynamic configuration (all brokers: {}, this broker: {})",
                forLog(cluster),
                forLog(broker));
        Sets.union(cluster.keySet(), broker.keySet()).forEach(this::warnIfWithoutEffect);
        listeners.forEach(listener -> apply(() -> listener.configured(layers)));
        concerned(before.effective(), layers.effective())
                .forEach(plugin -> apply(() -> plugin.reconfigure(PluginClasses.allValues(layers.effective()))));
    }

    private StoredLayer decrypted(Map<String, String> stored) {
        Map<String, String> clear = passwords.decrypt(stored);
        return StoredLayer.of(Scope.BROKER, Maps.transformEntries(stored, clear::getOrDefault), layers, keys)
                .refusing(Sets.difference(stored.keySet(), clear.keySet()), Reason.UNDECRYPTABLE);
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

    private Optional<String> whyWithoutEffect(String key) {
        return isUnknown(key, layers.effective()) ? Optional.of("it is unknown") : KeysWithoutEffect.reason(key);
    }

    private void warnIfWithoutEffect(String key) {
        whyWithoutEffect(key)
                .ifPresent(why -> LOG.warn("Dynamic configuration key {} has no effect on this broker: {}", key, why));
    }

    private Map<String, String> forLog(Map<String, String> values) {
        Map<String, String> shown = new TreeMap<>(values);
        shown.replaceAll((key, value) -> keys.isSensitive(key) ? Password.HIDDEN : value);
        return shown;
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
