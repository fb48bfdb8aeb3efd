package io.regent.broker.config;

import com.google.common.collect.Sets;
import io.regent.broker.config.UnappliedSetting.Reason;
import io.regent.broker.config.UnappliedSetting.Scope;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.config.ConfigException;

/**
 * The settings that are stored for one broker or for all, and those among them that cannot be applied. Immutable.
 *
 * @param stored with passwords in clear text, as far as they can be decrypted
 * @param former the values that this layer had in force before
 */
record StoredLayer(Scope scope, Map<String, String> stored, Map<String, String> former, Map<String, Reason> refused) {
    /** Checks each key by itself, as for a request. */
    static StoredLayer of(Scope scope, Map<String, String> stored, ConfigLayers before, DynamicKeys keys) {
        boolean perBroker = scope == Scope.BROKER;
        Map<String, Object> file = before.fixed().originals();
        Map<String, Reason> refused = new TreeMap<>();
        stored.forEach((key, value) -> {
            if (keys.refusal(key, perBroker).isPresent()) {
                String finest = DynamicKeys.finestSynonym(key);
                boolean isRedundant =
                        value.equals(file.get(key)) || (!finest.equals(key) && stored.containsKey(finest));
                refused.put(key, isRedundant ? Reason.NO_EFFECT : Reason.NOT_DYNAMIC);
                return;
            }
            try {
                keys.checkValue(key, value);
            } catch (ConfigException invalid) {
                refused.put(key, Reason.ofInvalid(value));
            }
        });
        return new StoredLayer(scope, Map.copyOf(stored), perBroker ? before.ofBroker() : before.ofCluster(), refused);
    }

    StoredLayer refusing(Set<String> keys, Reason reason) {
        Map<String, Reason> all = new TreeMap<>(refused);
        keys.forEach(key -> all.put(key, reason));
        return new StoredLayer(scope, stored, former, all);
    }

    /** Refuses the changes of these keys, including their removal. */
    StoredLayer withConflicts(Set<String> keys) {
        return refusing(Sets.intersection(changedKeys(), keys), Reason.CONFLICT);
    }

    /** Refuses changes of the listeners while a new one could open with weaker security than is stored. */
    StoredLayer withoutWeakenedListeners() {
        return unapplied().stream().anyMatch(UnappliedSetting::weakensListener)
                ? withConflicts(Sets.filter(changedKeys(), DynamicKeys::isOfListeners))
                : this;
    }

    /** The keys that are not refused, and whose value is new, changed or removed. */
    Set<String> changedKeys() {
        Map<String, String> next = values();
        return Sets.filter(
                Sets.union(stored.keySet(), former.keySet()),
                key -> !refused.containsKey(key) && !Objects.equals(next.get(key), former.get(key)));
    }

    List<UnappliedSetting> unapplied() {
        return refused.entrySet().stream()
                .map(entry -> new UnappliedSetting(scope, entry.getKey(), entry.getValue()))
                .toList();
    }

    /** The values to apply. A refused key has its safe value, or else keeps its former one. */
    Map<String, String> values() {
        Map<String, String> values = new HashMap<>(stored);
        values.keySet().removeAll(refused.keySet());
        for (UnappliedSetting setting : unapplied()) {
            setting.safeValue()
                    .or(() -> Optional.ofNullable(former.get(setting.key())))
                    .filter(value -> setting.reason() != Reason.NO_EFFECT)
                    .ifPresent(value -> values.put(DynamicKeys.finestSynonym(setting.key()), value));
        }
        return values;
    }

    /** Only the keys, since values may be passwords. */
    @Override
    public String toString() {
        return "StoredLayer" + stored.keySet();
    }
}
