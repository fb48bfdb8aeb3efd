package io.regent.broker.network.login;

import io.regent.broker.plugin.PluginGuard;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import javax.security.auth.kerberos.KerberosPrincipal;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.network.ChannelBuilders;
import org.apache.kafka.common.security.auth.AuthenticationContext;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.KafkaPrincipalBuilder;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder;
import org.apache.kafka.common.security.kerberos.KerberosShortNamer;
import org.apache.kafka.common.security.ssl.SslPrincipalMapper;
import org.apache.kafka.common.utils.Utils;

/** Names the users of a listener's connections, by {@code principal.builder.class} and the mapping rules. Immutable. */
final class Principals {
    private final Map<String, ?> config;
    private final boolean isBuilder;
    private final Optional<PluginGuard> guard;
    /** Null where the listener has no use for it, as Kafka's builder expects. */
    private final SslPrincipalMapper certificateNames;

    private final KerberosShortNamer kerberosNames;

    /** @throws ConfigException if a rule is malformed, or if a secured listener's builder is of the wrong type */
    Principals(SecuritySettings settings) {
        config = settings.values();
        Object named = config.get(BrokerSecurityConfigs.PRINCIPAL_BUILDER_CLASS_CONFIG);
        isBuilder = named == null || KafkaPrincipalBuilder.class.isAssignableFrom((Class<?>) named);
        // On PLAINTEXT the class is ignored; a warning was logged at startup.
        if (!isBuilder && settings.protocol() != SecurityProtocol.PLAINTEXT) {
            throw new ConfigException(
                    BrokerSecurityConfigs.PRINCIPAL_BUILDER_CLASS_CONFIG, named, "it is not a KafkaPrincipalBuilder");
        }
        guard = isBuilder && named != null && !named.equals(DefaultKafkaPrincipalBuilder.class)
                ? Optional.of(new PluginGuard(BrokerSecurityConfigs.PRINCIPAL_BUILDER_CLASS_CONFIG, (Class<?>) named))
                : Optional.empty();
        certificateNames = settings.protocol() == SecurityProtocol.SSL ? certificateNames() : null;
        kerberosNames = settings.hasSasl()
                        && list(BrokerSecurityConfigs.SASL_ENABLED_MECHANISMS_CONFIG)
                                .contains(SaslConfigs.GSSAPI_MECHANISM)
                ? kerberosNames()
                : null;
    }

    private SslPrincipalMapper certificateNames() {
        String key = BrokerSecurityConfigs.SSL_PRINCIPAL_MAPPING_RULES_CONFIG;
        return parse(key, () -> SslPrincipalMapper.fromRules((String) config.get(key)));
    }

    private KerberosShortNamer kerberosNames() {
        String key = BrokerSecurityConfigs.SASL_KERBEROS_PRINCIPAL_TO_LOCAL_RULES_CONFIG;
        return parse(key, () -> KerberosShortNamer.fromUnparsedRules(defaultRealm(), list(key)));
    }

    private <T> T parse(String key, Supplier<T> rules) {
        try {
            return rules.get();
        } catch (IllegalArgumentException e) {
            throw new ConfigException(key, config.get(key), e.getMessage());
        }
    }

    private List<String> list(String key) {
        return config.get(key) instanceof List<?> items
                ? items.stream().map(String::valueOf).toList()
                : List.of();
    }

    /** The JDK reveals it only as the realm of a name that has none. */
    private static String defaultRealm() {
        try {
            return new KerberosPrincipal("name").getRealm();
        } catch (IllegalArgumentException noDefault) {
            return "";
        }
    }

    /** Whether the builder is a plug-in, which may block. */
    boolean isPlugin() {
        return guard.isPresent();
    }

    /** Each login gets a builder of its own, as in Kafka: builders need not be thread-safe. */
    KafkaPrincipal of(AuthenticationContext context) {
        if (!isBuilder) {
            return KafkaPrincipal.ANONYMOUS;
        }
        KafkaPrincipalBuilder builder = null;
        try {
            builder = ChannelBuilders.createPrincipalBuilder(config, kerberosNames, certificateNames);
            return Objects.requireNonNull(builder.build(context), "principal.builder.class returned no principal");
        } catch (Throwable e) {
            guard.ifPresent(plugin -> plugin.report("build", e));
            throw e;
        } finally {
            if (builder instanceof AutoCloseable closeable) {
                Utils.closeQuietly(closeable, "principal builder");
            }
        }
    }
}
