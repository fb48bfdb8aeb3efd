package io.regent.container;

import io.regent.admin.common.CommandFailure;
import io.regent.zk.client.ZkSecurity;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The variables and files of {@code bitnami/kafka} that are not keys of the broker. */
final class Bitnami {

    /** A regular expression for the keys of this image's users and passwords. */
    static final String LOGIN_KEYS =
            "(client|broker|inter\\.broker|zookeeper)\\.(user|password)s?|(certificate|zookeeper\\.tls\\.\\w+)\\.password";

    private static final List<String> CONFIG_DIRECTORIES =
            List.of("/bitnami/kafka/config", "/opt/bitnami/kafka/config");

    private static final Map<String, String> ALIASES = Map.of(
            "logs.dirs", "log.dirs",
            "segment.bytes", "log.segment.bytes",
            "max.message.bytes", "message.max.bytes",
            "zookeeper.connect.timeout.ms", "zookeeper.connection.timeout.ms",
            "broker.user", "client.users",
            "broker.password", "client.passwords");

    /** Variables that only fill the image's files for clients. */
    private static final String OF_CLIENT_FILES =
            "KAFKA_(CLIENT_LISTENER(_NAME)?|CLIENT_SASL_MECHANISM|CFG_MAX_REQUEST_SIZE|CFG_MAX_PARTITION_FETCH_BYTES)";

    private Bitnami() {}

    /** Whether there is anything to {@link #translate}. */
    static boolean isUsed(Draft draft) {
        return isMeant(draft) || !draft.variablesLike("KAFKA_CFG_.*").isEmpty();
    }

    /**
     * Whether the container was set up for this image. A stray {@code KAFKA_CFG_} variable among plain ones does not
     * show that.
     */
    static boolean isMeant(Draft draft) {
        return (draft.variable("KAFKA_ZOOKEEPER_CONNECT").isEmpty()
                        && !draft.variablesLike("KAFKA_CFG_.*").isEmpty())
                || !draft.variablesLike("ALLOW_PLAINTEXT_LISTENER|KAFKA_ENABLE_KRAFT|BITNAMI_.*"
                                + "|KAFKA_(CLIENT_USERS|INTER_BROKER_USER|CERTIFICATE_PASSWORD|ZOOKEEPER_PROTOCOL)")
                        .isEmpty()
                || draft.files().mounts().stream()
                        .anyMatch(mount -> mount.point().toString().contains("/bitnami"));
    }

    /** @return the SCRAM users that ZooKeeper must hold, with their passwords */
    static Map<String, String> translate(Draft draft) {
        ALIASES.forEach(draft::rename);
        List<String> ofClients = draft.variablesLike(OF_CLIENT_FILES);
        ofClients.forEach(variable -> draft.overrides().remove(Variables.keyOf(variable)));
        draft.noEffect(ofClients, "the image has no producer.properties or consumer.properties");

        chooseInterBrokerListener(draft);
        BitnamiTls.forListeners(draft);
        secureZooKeeper(draft);
        Map<String, String> users = BitnamiLogins.forListeners(draft);

        List<String> unused = draft.overrides().keySet().stream()
                .filter(key -> key.matches(LOGIN_KEYS + "|(zookeeper\\.)?tls\\..*"))
                .toList();
        unused.forEach(draft.overrides()::remove);
        draft.noEffect(
                unused.stream().map(Variables::nameOf).toList(),
                "no connection uses that protocol, or its stores and logins are configured by the broker's keys or a JAAS file");
        return users;
    }

    /** A file in one of the directories at which people mount this image's configuration. */
    static Optional<Path> configFile(Draft draft, String name) {
        return CONFIG_DIRECTORIES.stream()
                .map(directory -> draft.files().path(directory + "/" + name))
                .filter(Files::exists)
                .findFirst();
    }

    static Optional<Path> jaasFile(Draft draft) {
        return configFile(draft, "kafka_jaas.conf");
    }

    private static void chooseInterBrokerListener(Draft draft) {
        List<String> names =
                draft.listeners().stream().map(Draft.Listener::name).toList();
        if (!draft.has("security.inter.broker.protocol") && !names.contains("PLAINTEXT") && !names.isEmpty()) {
            draft.setDefault("inter.broker.listener.name", names.contains("INTERNAL") ? "INTERNAL" : names.getFirst());
        }
    }

    private static void secureZooKeeper(Draft draft) {
        String protocol = oneOf(draft, "KAFKA_ZOOKEEPER_PROTOCOL", "PLAINTEXT", "SASL", "SSL", "SASL_SSL");
        if (protocol.contains("SSL")) {
            BitnamiTls.forZooKeeper(draft);
        }
        if (protocol.contains("SASL") && !draft.has(ZkSecurity.JAAS_CONFIG)) {
            BitnamiLogins.forZooKeeper(draft);
        }
    }

    /** Takes a variable that has one of these values, by default the first. */
    static String oneOf(Draft draft, String variable, String... values) {
        String value = draft.take(variable).orElse(values[0]).strip();
        return Stream.of(values)
                .filter(value::equalsIgnoreCase)
                .findFirst()
                .orElseThrow(() -> new CommandFailure(
                        variable + " must be one of " + String.join(", ", values) + ", not " + value));
    }
}
