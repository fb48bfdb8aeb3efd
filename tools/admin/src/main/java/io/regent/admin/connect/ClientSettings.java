package io.regent.admin.connect;

import com.google.common.collect.ImmutableMap;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.InputFile;
import io.regent.broker.config.PropertiesFile;
import io.regent.common.ExceptionText;
import io.regent.zk.client.ZkSecurity;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.utils.LogContext;
import org.apache.kafka.common.utils.Time;

/**
 * How a command connects to a cluster: the keys of Kafka's clients, and the {@code zookeeper.*} keys of a broker.
 *
 * <p>Immutable; any thread.
 */
public final class ClientSettings {

    /** Empty settings. A login to ZooKeeper can still come from the JVM's JAAS file. */
    public static final ClientSettings NONE = new ClientSettings(Map.of());

    private static final Pattern ZOOKEEPER_KEY = Pattern.compile("(regent\\.)?zookeeper\\..*");
    private static final Pattern STACK_TRACE = Pattern.compile("(?s)\\R\\tat .*");
    private static final String PLAINTEXT = "PLAINTEXT";

    /** The JDK's errors for a store of another type than JKS, and than PKCS12. */
    private static final Pattern WRONG_STORE_TYPE = Pattern.compile("Invalid keystore format|toDerInputStream rejects");

    /** The security keys of librdkafka, with those that Kafka's Java clients read instead. */
    private static final ImmutableMap<String, String> LIBRDKAFKA_KEYS = ImmutableMap.of(
            "sasl.mechanisms", SaslConfigs.SASL_MECHANISM,
            "sasl.username", SaslConfigs.SASL_JAAS_CONFIG,
            "sasl.password", SaslConfigs.SASL_JAAS_CONFIG,
            "sasl.kerberos.keytab", SaslConfigs.SASL_JAAS_CONFIG,
            "ssl.ca.location", SslConfigs.SSL_TRUSTSTORE_LOCATION_CONFIG,
            "ssl.certificate.location", SslConfigs.SSL_KEYSTORE_LOCATION_CONFIG,
            "ssl.key.location", SslConfigs.SSL_KEYSTORE_LOCATION_CONFIG);

    private final Map<String, String> keys;

    private ClientSettings(Map<String, String> keys) {
        this.keys = Map.copyOf(keys);
    }

    public static ClientSettings of(Map<String, String> keys) {
        return new ClientSettings(keys);
    }

    /**
     * Reads a properties file, and checks it by loading the stores and the login that it names.
     *
     * @throws CommandFailure naming the file and what is wrong with it
     */
    public static ClientSettings read(Path file) {
        return read(file, warning -> {});
    }

    /** Like {@link #read(Path)}, but reports suspicious settings to {@code warnings}, even if the check then fails. */
    public static ClientSettings read(Path file, Consumer<String> warnings) {
        PropertiesFile read = InputFile.properties(file, PropertiesFile::readSkippingMarks);
        read.warnings().forEach(warnings);
        ClientSettings settings = of(read.values());
        LIBRDKAFKA_KEYS.forEach((theirs, ours) -> {
            if (settings.keys.containsKey(theirs) && !settings.keys.containsKey(ours)) {
                warnings.accept(
                        file + ": " + theirs + " is a key of kcat and librdkafka, and has no effect; use " + ours);
            }
        });
        try {
            settings.checkJaasEntry(file);
            settings.newChannelBuilder().close();
            var _ = ZkSecurity.of(settings.resolved());
            return settings;
        } catch (KafkaException | IllegalArgumentException e) {
            throw new CommandFailure("invalid settings in " + file + ": " + settings.explain(e), e);
        }
    }

    /** Rewords the failures of logins and stores, whose messages hide the cause or contain a stack trace. */
    private String explain(RuntimeException failure) {
        String text = ExceptionText.withCauses(failure);
        if (text.contains("the client is being asked for a password")) {
            return "Kerberos found no credentials; check that the keytab or the ticket cache is readable and has the principal";
        }
        if (text.contains("error occurred while retrieving token")) {
            return "cannot get an OAuth token; check the JAAS options, and that "
                    + SaslConfigs.SASL_OAUTHBEARER_TOKEN_ENDPOINT_URL + " responds and has a trusted certificate";
        }
        if (text.contains("Could not find a 'KafkaClient' entry")) {
            return protocol() + " needs a JAAS entry, as in: " + SaslConfigs.SASL_JAAS_CONFIG + "=" + sampleLogin();
        }
        if (WRONG_STORE_TYPE.matcher(text).find()) {
            return keys.keySet().stream()
                    .filter(key -> key.endsWith("store.location")
                            && text.contains(keys.get(key).strip()))
                    .sorted()
                    .map(key -> "; for a PEM file, set " + key.replace(".location", ".type") + "=PEM")
                    .collect(Collectors.joining("", text, ""));
        }
        return STACK_TRACE.matcher(text).replaceFirst("");
    }

    private String sampleLogin() {
        String mechanism = keys.getOrDefault(SaslConfigs.SASL_MECHANISM, keys.getOrDefault("sasl.mechanisms", ""));
        String withPassword = " required username=\"NAME\" password=\"PASSWORD\";";
        return switch (mechanism.strip()) {
            case "PLAIN" -> PlainLoginModule.class.getName() + withPassword;
            case "SCRAM-SHA-256", "SCRAM-SHA-512" -> ScramLoginModule.class.getName() + withPassword;
            default -> "MODULE required OPTIONS;";
        };
    }

    /**
     * Checks the JAAS entry with a fixed error message. Kafka's parser quotes the word at which it fails, which may be
     * part of the password.
     */
    private void checkJaasEntry(Path file) {
        if (keys.containsKey(SaslConfigs.SASL_JAAS_CONFIG)) {
            Map<String, ?> values = parsed().values();
            try {
                JaasContext.loadClientContext(values);
            } catch (IllegalArgumentException | KafkaException e) {
                throw new CommandFailure(
                        "invalid settings in " + file + ": " + SaslConfigs.SASL_JAAS_CONFIG
                                + " must be one allowed login module, as in: MODULE required username=\"NAME\" password=\"PASSWORD\";");
            }
        }
    }

    public ClientSettings withBootstrap(List<String> addresses) {
        Map<String, String> changed = new HashMap<>(keys);
        changed.put(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG, String.join(",", addresses));
        return of(changed);
    }

    /** The settings for Kafka's clients. */
    public Map<String, String> kafka() {
        Map<String, String> kafka = new HashMap<>(keys);
        kafka.keySet().removeIf(ZOOKEEPER_KEY.asMatchPredicate());
        return kafka;
    }

    /** The value of {@code zookeeper.connect}, with which no command connects. */
    public Optional<String> zooKeeperConnect() {
        return Optional.ofNullable(keys.get("zookeeper.connect")).map(String::strip);
    }

    /** @throws CommandFailure naming the key or the store that is wrong */
    public ZkSecurity zooKeeper() {
        try {
            return ZkSecurity.of(resolved());
        } catch (ConfigException e) {
            throw new CommandFailure(e.getMessage(), e);
        }
    }

    /** The value of {@code security.protocol}, in upper case. */
    public String protocol() {
        return keys.getOrDefault(CommonClientConfigs.SECURITY_PROTOCOL_CONFIG, PLAINTEXT)
                .strip()
                .toUpperCase(Locale.ROOT);
    }

    /** Whether connections to brokers have neither TLS nor a login. */
    public boolean isPlaintext() {
        return protocol().equals(PLAINTEXT);
    }

    /** Describes the security for reports, as in "secured by SASL_SSL with SCRAM-SHA-512"; empty for plaintext. */
    public Optional<String> description() {
        if (isPlaintext()) {
            return Optional.empty();
        }
        String mechanism = keys.getOrDefault(SaslConfigs.SASL_MECHANISM, SaslConfigs.DEFAULT_SASL_MECHANISM);
        return Optional.of(
                "secured by " + protocol() + (protocol().startsWith("SASL") ? " with " + mechanism.strip() : ""));
    }

    /**
     * Kafka's builder of client connections with these settings. The caller closes it.
     *
     * @throws KafkaException if a setting is wrong, or a store cannot be loaded
     */
    public ChannelBuilder newChannelBuilder() {
        return ClientUtils.createChannelBuilder(parsed(), Time.SYSTEM, new LogContext());
    }

    /**
     * Returns the settings with the variables of {@code config.providers} replaced, as Kafka's clients do for their own
     * keys.
     */
    private Map<String, Object> resolved() {
        return new AbstractConfig(new ConfigDef(), keys, false).originals();
    }

    private AbstractConfig parsed() {
        return new AbstractConfig(AdminClientConfig.configDef(), kafka(), false);
    }

    /** Shows no values, as some are passwords. */
    @Override
    public String toString() {
        return description().orElse("plaintext");
    }
}
