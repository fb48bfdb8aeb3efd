package io.regent.container;

import com.google.common.base.Splitter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** The broker's keys while {@link Setup} translates them, and the messages for the user. One thread. */
final class Draft {

    static final String LISTENERS = "listeners";
    static final String ADVERTISED_LISTENERS = "advertised.listeners";

    private static final Pattern LISTENER = Pattern.compile("([^,\\s]+)://([^,]*):([^,:\\s]+)");

    private final Map<String, String> file;
    private final Map<String, String> overrides;
    private final Map<String, String> variables;
    private final ContainerFiles files;
    private final List<String> warnings = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();

    /** The broker checks the listeners later, so this holds them as they are written. */
    record Listener(String name, String protocol, String host, String port) {

        String prefix() {
            return "listener.name." + name.toLowerCase(Locale.ROOT) + ".";
        }

        boolean bindsAllAddresses() {
            return Set.of("", "0.0.0.0", "[::]").contains(host);
        }

        String at(String otherHost, String otherPort) {
            return name + "://" + otherHost + ":" + otherPort;
        }
    }

    /** @param file the keys that the user has set in a file */
    Draft(
            Map<String, String> file,
            Map<String, String> overrides,
            Map<String, String> variables,
            ContainerFiles files) {
        this.file = Map.copyOf(file);
        this.overrides = new TreeMap<>(overrides);
        this.variables = new TreeMap<>(variables);
        this.files = files;
    }

    ContainerFiles files() {
        return files;
    }

    /** The keys that override the file; changes write through. */
    Map<String, String> overrides() {
        return overrides;
    }

    /** The keys of the file and of the variables together. */
    Map<String, String> keys() {
        Map<String, String> keys = new TreeMap<>(file);
        keys.putAll(overrides);
        return keys;
    }

    Optional<String> get(String key) {
        return Optional.ofNullable(overrides.getOrDefault(key, file.get(key))).map(String::strip);
    }

    boolean has(String key) {
        return get(key).isPresent();
    }

    void setDefault(String key, String value) {
        if (!has(key)) {
            overrides.put(key, value);
        }
    }

    void rename(String key, String to) {
        Optional.ofNullable(overrides.remove(key)).ifPresent(value -> overrides.putIfAbsent(to, value));
    }

    /**
     * The value of a {@code KAFKA_} variable that is no key of the broker, and which the broker therefore does not get.
     */
    Optional<String> take(String variable) {
        return Optional.ofNullable(overrides.remove(Variables.keyOf(variable))).filter(value -> !value.isEmpty());
    }

    Map<String, String> variables() {
        return Collections.unmodifiableMap(variables);
    }

    Optional<String> variable(String name) {
        return Optional.ofNullable(variables.get(name)).filter(value -> !value.isEmpty());
    }

    /** The names of the variables that match, in order. */
    List<String> variablesLike(String regex) {
        return variables.keySet().stream()
                .filter(Pattern.compile(regex).asMatchPredicate())
                .toList();
    }

    List<Listener> listeners() {
        Map<String, String> protocols = new HashMap<>();
        for (String entry :
                words(get("listener.security.protocol.map").orElse("").toUpperCase(Locale.ROOT))) {
            protocols.put(entry.replaceFirst(":.*", ""), entry.replaceFirst(".*:", ""));
        }
        return LISTENER.matcher(get(LISTENERS).orElse("PLAINTEXT://:9092"))
                .results()
                .map(found -> {
                    String name = found.group(1).toUpperCase(Locale.ROOT);
                    return new Listener(name, protocols.getOrDefault(name, name), found.group(2), found.group(3));
                })
                .toList();
    }

    /** @param layer {@code SSL} or {@code SASL} */
    List<Listener> listenersWith(String layer) {
        return listeners().stream()
                .filter(listener -> listener.protocol().contains(layer))
                .toList();
    }

    /** Splits a list at commas, semicolons and white space. */
    static List<String> words(String list) {
        return Splitter.onPattern("[,;\\s]").omitEmptyStrings().splitToList(list);
    }

    /** Warns of variables or mounts, if there are any. */
    void noEffect(Collection<String> names, String reason) {
        if (!names.isEmpty()) {
            warn(String.join(", ", names) + (names.size() == 1 ? " has" : " have") + " no effect: " + reason);
        }
    }

    void warn(String sentence) {
        warnings.add(sentence);
    }

    void note(String sentence) {
        notes.add(sentence);
    }

    List<String> warnings() {
        return List.copyOf(warnings);
    }

    List<String> notes() {
        return List.copyOf(notes);
    }
}
