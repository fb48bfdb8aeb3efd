package io.regent.container;

import com.google.common.collect.Streams;
import io.regent.admin.common.CommandFailure;
import io.regent.zk.client.ZkSecurity;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.security.JaasUtils;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.zookeeper.server.auth.DigestLoginModule;

/**
 * Turns the users and passwords in the variables of Bitnami's image into JAAS entries. Unlike in that image, no
 * password has a default.
 */
final class BitnamiLogins {

    private static final String DEFAULT_USER = "user";
    private static final String MECHANISMS = "sasl.enabled.mechanisms";
    private static final String INTER_BROKER_MECHANISM = "sasl.mechanism.inter.broker.protocol";

    private BitnamiLogins() {}

    /**
     * Gives a login to each SASL listener that has none.
     *
     * @return the SCRAM users that ZooKeeper must hold, with their passwords
     * @throws CommandFailure naming the variable of a password that a listener needs
     */
    static Map<String, String> forListeners(Draft draft) {
        boolean storesUsers = draft.take("KAFKA_ZOOKEEPER_BOOTSTRAP_SCRAM_USERS")
                .filter(value -> value.matches("(?i)true|yes|1"))
                .isPresent();
        List<Draft.Listener> listeners = draft.listenersWith("SASL");
        if (listeners.isEmpty()) {
            return Map.of();
        }
        draft.setDefault(MECHANISMS, "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512");
        List<Draft.Listener> without = listeners.stream()
                .filter(listener -> !hasJaasFile(draft) && !hasEntry(draft, listener))
                .filter(listener -> mechanisms(draft, listener).stream()
                        .anyMatch(mechanism -> mechanism.equals("PLAIN") || ScramMechanism.isScram(mechanism)))
                .toList();
        boolean hasScram = listeners.stream()
                .flatMap(each -> mechanisms(draft, each).stream())
                .anyMatch(ScramMechanism::isScram);
        boolean hasClients = !without.isEmpty() || (hasScram && draft.has("client.passwords"));
        if (!hasClients && !(storesUsers && draft.has("inter.broker.password"))) {
            return Map.of();
        }
        Map<String, String> users = hasClients ? clients(draft) : Map.of();
        String broker = draft.take("KAFKA_INTER_BROKER_USER").orElse(DEFAULT_USER);
        Map<String, String> withBroker = new LinkedHashMap<>(users);
        draft.take("KAFKA_INTER_BROKER_PASSWORD").ifPresent(password -> withBroker.put(broker, password));

        String interBroker = draft.get("inter.broker.listener.name")
                .or(() -> draft.get("security.inter.broker.protocol"))
                .orElse("");
        for (Draft.Listener listener : without) {
            if (listener.name().equalsIgnoreCase(interBroker)) {
                if (!withBroker.containsKey(broker)) {
                    throw new CommandFailure("the brokers log in to each other as " + broker + " on the listener "
                            + listener.name() + ", and have no password; set KAFKA_INTER_BROKER_PASSWORD");
                }
                draft.setDefault(
                        INTER_BROKER_MECHANISM, mechanisms(draft, listener).getFirst());
                addEntries(draft, listener, login(broker, withBroker.get(broker)), withBroker);
            } else if (users.isEmpty()) {
                throw new CommandFailure("the listener " + listener.name()
                        + " has no users; set KAFKA_CLIENT_PASSWORDS, and their names in KAFKA_CLIENT_USERS");
            } else {
                addEntries(draft, listener, "", users);
            }
        }
        if (!hasScram) {
            return Map.of();
        }
        return ScramMechanism.isScram(draft.get(INTER_BROKER_MECHANISM).orElse("")) ? withBroker : users;
    }

    static void forZooKeeper(Draft draft) {
        Optional<String> user = draft.take("KAFKA_ZOOKEEPER_USER");
        Optional<String> password = draft.take("KAFKA_ZOOKEEPER_PASSWORD");
        if (user.isPresent() && password.isPresent()) {
            draft.setDefault(ZkSecurity.JAAS_CONFIG, entry(DigestLoginModule.class, login(user.get(), password.get())));
        } else if (!hasJaasFile(draft)) {
            throw new CommandFailure(
                    "KAFKA_ZOOKEEPER_PROTOCOL with SASL needs KAFKA_ZOOKEEPER_USER and KAFKA_ZOOKEEPER_PASSWORD");
        }
    }

    private static boolean hasJaasFile(Draft draft) {
        return Bitnami.jaasFile(draft).isPresent()
                || Stream.of("KAFKA_OPTS", "REGENT_JVM_OPTS", "JAVA_TOOL_OPTIONS")
                        .flatMap(name -> draft.variable(name).stream())
                        .anyMatch(options -> options.contains(JaasUtils.JAVA_LOGIN_CONFIG_PARAM));
    }

    private static boolean hasEntry(Draft draft, Draft.Listener listener) {
        return draft.keys().keySet().stream()
                .anyMatch(key -> key.startsWith(listener.prefix()) && key.endsWith("sasl.jaas.config"));
    }

    private static List<String> mechanisms(Draft draft, Draft.Listener listener) {
        return Draft.words(draft.get(listener.prefix() + MECHANISMS)
                .or(() -> draft.get(MECHANISMS))
                .orElseThrow());
    }

    private static Map<String, String> clients(Draft draft) {
        Optional<String> givenNames = draft.take("KAFKA_CLIENT_USERS");
        Optional<String> givenPasswords = draft.take("KAFKA_CLIENT_PASSWORDS");
        if (givenNames.isPresent() && givenPasswords.isEmpty()) {
            throw new CommandFailure("the users of KAFKA_CLIENT_USERS have no passwords; set KAFKA_CLIENT_PASSWORDS");
        }
        List<String> names = Draft.words(givenNames.orElse(givenPasswords.isPresent() ? DEFAULT_USER : ""));
        List<String> passwords = Draft.words(givenPasswords.orElse(""));
        if (names.size() != passwords.size()) {
            throw new CommandFailure(
                    "KAFKA_CLIENT_USERS and KAFKA_CLIENT_PASSWORDS must have the same number of entries, not "
                            + names.size() + " and " + passwords.size()
                            + "; commas, semicolons and spaces separate them");
        }
        Map<String, String> users = new LinkedHashMap<>();
        Streams.forEachPair(names.stream(), passwords.stream(), users::put);
        return users;
    }

    /** @param login the options with which this broker logs in to others; empty if it does not on this listener */
    private static void addEntries(Draft draft, Draft.Listener listener, String login, Map<String, String> users) {
        String accepted = users.entrySet().stream()
                .map(user -> " " + quoted("user_" + user.getKey()) + "=" + quoted(user.getValue()))
                .collect(Collectors.joining());
        for (String mechanism : mechanisms(draft, listener)) {
            String key = listener.prefix() + mechanism.toLowerCase(Locale.ROOT) + ".sasl.jaas.config";
            if (mechanism.equals("PLAIN")) {
                draft.setDefault(key, entry(PlainLoginModule.class, login + accepted));
            } else if (ScramMechanism.isScram(mechanism)) {
                draft.setDefault(key, entry(ScramLoginModule.class, login));
            }
        }
    }

    private static String entry(Class<?> module, String options) {
        return module.getName() + " required" + options + ";";
    }

    private static String login(String user, String password) {
        return " username=" + quoted(user) + " password=" + quoted(password);
    }

    private static String quoted(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }
}
