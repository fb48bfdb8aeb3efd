package io.regent.admin.config;

import io.regent.admin.common.Nearest;
import io.regent.admin.output.Document;
import io.regent.admin.output.Output;
import io.regent.broker.config.DynamicKeys;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.config.TopicConfig;

/** The keys that a command sets or deletes in one scope, and what that does to the values in force. Pure. */
final class SettingEdits {
    private final ConfigScope scope;
    private final Map<String, Optional<String>> wanted;
    private final List<ScopeSettings> reached;

    /**
     * The value in force before and after the change; empty if there is none, or if it is inherited and not reported.
     */
    record Effect(String key, Optional<SourcedValue> before, Optional<SourcedValue> after) {}

    /**
     * @param wanted an empty value deletes its key
     * @param reached the present settings of the scope, or of each broker if the scope is all brokers
     */
    SettingEdits(ConfigScope scope, Map<String, Optional<String>> wanted, List<ScopeSettings> reached) {
        this.scope = scope;
        this.wanted = wanted;
        this.reached = reached;
    }

    ConfigScope scope() {
        return scope;
    }

    Map<String, Optional<String>> wanted() {
        return wanted;
    }

    List<ScopeSettings> reached() {
        return reached;
    }

    Effect effect(ScopeSettings on, String key) {
        return new Effect(
                key,
                on.inForce(key),
                wanted.containsKey(key) ? on.after(scope.origin(), key, newValue(key)) : on.inForce(key));
    }

    private Optional<SourcedValue> newValue(String key) {
        return wanted.get(key)
                .map(value ->
                        new SourcedValue(key, isHidden(key) ? Optional.empty() : Optional.of(value), scope.origin()));
    }

    /** As on the brokers, an unknown key may be a plug-in's password. */
    private boolean isHidden(String key) {
        return scope.hasBrokerKeys() && (SecretKeys.isDefined(key) ? SecretKeys.isSecret(key) : isUnknown(key));
    }

    private boolean isUnknown(String key) {
        return !(scope.hasBrokerKeys() && SecretKeys.isDefined(key))
                && reached.stream().noneMatch(settings -> settings.shows(key));
    }

    /** Whether a later reading has the change. A broker may report a value in another spelling, or hide it. */
    boolean isVisible(ScopeSettings before, ScopeSettings now) {
        return wanted.entrySet().stream().allMatch(edit -> {
            Optional<SourcedValue> found = now.from(scope.origin(), edit.getKey());
            return found.isPresent() == edit.getValue().isPresent()
                    && (found.flatMap(SourcedValue::value).stream()
                                    .allMatch(value -> value.strip()
                                            .equals(edit.getValue()
                                                    .orElseThrow()
                                                    .strip()))
                            || !found.equals(before.from(scope.origin(), edit.getKey())));
        });
    }

    /** A broker's refusal without secrets, and with the key that may have been meant. */
    String explain(String refusal) {
        List<String> secrets = wanted.keySet().stream()
                .filter(this::isHidden)
                .flatMap(key -> wanted.get(key).stream())
                .toList();
        return SecretKeys.redact(refusal, secrets)
                + wanted.keySet().stream()
                        .filter(refusal::contains)
                        .map(this::hint)
                        .filter(hint -> !hint.isEmpty())
                        .findFirst()
                        .orElse("");
    }

    private String hint(String key) {
        String finest = DynamicKeys.synonyms(key).getFirst();
        if (!finest.equals(key)) {
            return "; use " + finest + ", which takes a unit as in 36h";
        }
        return isUnknown(key)
                ? Nearest.hint(
                        key,
                        reached.stream()
                                .flatMap(settings -> settings.keys().stream())
                                .filter(other -> !other.equals(key))
                                .toList())
                : "";
    }

    List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        if (scope.hasBrokerKeys()) {
            wanted.keySet().stream()
                    .filter(key -> wanted.get(key).isPresent() && isUnknown(key))
                    .forEach(key ->
                            warnings.add(key + " is no key of the brokers, so only a plug-in can read it" + hint(key)));
        }
        if (effects().keySet().stream()
                .anyMatch(effect -> effect.key().equals(TopicConfig.UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG)
                        && effect.after()
                                .flatMap(SourcedValue::value)
                                .filter(Boolean::parseBoolean)
                                .isPresent())) {
            warnings.add("a partition without a leader may elect a replica that lacks acknowledged records");
        }
        if (wanted.containsKey(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG)) {
            warnings.add(
                    "a partition with fewer replicas in sync than min.insync.replicas may refuse writes with acks=all");
        }
        return warnings;
    }

    /** Each distinct effect, with the brokers on which the change has it. */
    private Map<Effect, List<Integer>> effects() {
        Map<Effect, List<Integer>> effects = new LinkedHashMap<>();
        for (String key : wanted.keySet()) {
            for (ScopeSettings on : reached) {
                effects.computeIfAbsent(effect(on, key), first -> new ArrayList<>())
                        .addAll(on.scope().brokerId().stream().toList());
            }
        }
        return effects;
    }

    List<String> lines() {
        return effects().entrySet().stream()
                .map(each -> line(each.getKey(), each.getValue()))
                .toList();
    }

    private String line(Effect effect, List<Integer> brokers) {
        Function<Optional<SourcedValue>, String> text = value -> value.map(known -> known.textWithOrigin(effect.key()))
                .orElse(scope.hasBrokerKeys() ? "not set" : "inherited");
        boolean isOverridden = effect.after()
                .filter(value -> value.origin().compareTo(scope.origin()) < 0)
                .isPresent();
        return effect.key() + (scope.origin() == Origin.ALL_BROKERS ? " on " + Output.brokers(brokers) : "") + ": "
                + (isOverridden ? "stays " : text.apply(effect.before()) + " -> ") + text.apply(effect.after());
    }

    List<Document> documents() {
        return effects().entrySet().stream()
                .map(each -> Document.of("key", each.getKey().key())
                        .with("brokers", each.getValue())
                        .with("old", each.getKey().before().map(SourcedValue::document))
                        .with("new", each.getKey().after().map(SourcedValue::document)))
                .toList();
    }
}
