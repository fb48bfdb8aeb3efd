package io.regent.broker.config;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import java.security.GeneralSecurityException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.security.PasswordEncoder;
import org.apache.kafka.security.PasswordEncoderConfigs;

/**
 * Encrypts and decrypts the passwords in a broker's dynamic configuration, with Kafka's encoder and in its format.
 *
 * <p>Thread-safe. Each password that is new to it takes some milliseconds.
 */
public final class StoredPasswords {
    static final String SECRET = PasswordEncoderConfigs.PASSWORD_ENCODER_SECRET_CONFIG;

    /** Kafka encrypts the value of every key that ends with one of these. */
    private static final List<String> ENDINGS = List.of(
            SslConfigs.SSL_KEYSTORE_PASSWORD_CONFIG,
            SslConfigs.SSL_KEY_PASSWORD_CONFIG,
            SslConfigs.SSL_KEYSTORE_KEY_CONFIG,
            SslConfigs.SSL_KEYSTORE_CERTIFICATE_CHAIN_CONFIG,
            SslConfigs.SSL_TRUSTSTORE_PASSWORD_CONFIG,
            SslConfigs.SSL_TRUSTSTORE_CERTIFICATES_CONFIG,
            SaslConfigs.SASL_JAAS_CONFIG);

    /** Many times the passwords of a broker. Every change reads them all, also on ZooKeeper's thread. */
    private static final int MAX_CACHED = 1_000;

    private final Optional<PasswordEncoder> current;
    private final Optional<PasswordEncoder> old;
    private final LoadingCache<String, Optional<Password>> decrypted;

    public StoredPasswords(AbstractConfig config) {
        current = encoder(config, SECRET);
        old = encoder(config, PasswordEncoderConfigs.PASSWORD_ENCODER_OLD_SECRET_CONFIG);
        decrypted = CacheBuilder.newBuilder()
                .maximumSize(MAX_CACHED)
                .build(CacheLoader.from(stored -> decrypt(current, stored).or(() -> decrypt(old, stored))));
    }

    private static Optional<PasswordEncoder> encoder(AbstractConfig config, String secretKey) {
        String keyFactory = config.getString(PasswordEncoderConfigs.PASSWORD_ENCODER_KEYFACTORY_ALGORITHM_CONFIG);
        String cipher = config.getString(PasswordEncoderConfigs.PASSWORD_ENCODER_CIPHER_ALGORITHM_CONFIG);
        int keyLength = config.getInt(PasswordEncoderConfigs.PASSWORD_ENCODER_KEY_LENGTH_CONFIG);
        int iterations = config.getInt(PasswordEncoderConfigs.PASSWORD_ENCODER_ITERATIONS_CONFIG);
        return Optional.ofNullable(config.getPassword(secretKey))
                .map(secret -> PasswordEncoder.encrypting(secret, keyFactory, cipher, keyLength, iterations));
    }

    public static boolean isPassword(String key) {
        return ENDINGS.stream().anyMatch(key::endsWith);
    }

    /**
     * These values as they are stored.
     *
     * @throws ConfigException if there is a password and no secret, or the encoder's settings are invalid
     */
    public Map<String, String> encrypt(Map<String, String> values) {
        Map<String, String> stored = new HashMap<>(values);
        stored.replaceAll((key, value) -> isPassword(key) ? encrypt(key, new Password(value)) : value);
        return stored;
    }

    private String encrypt(String key, Password password) {
        PasswordEncoder encoder = current.orElseThrow(() -> new ConfigException(
                "Password encoder secret not configured: " + key + " is a password, and storing it needs " + SECRET));
        try {
            return encoder.encode(password);
        } catch (GeneralSecurityException e) {
            throw new ConfigException("Cannot encrypt " + key + " with the settings of password.encoder.*: " + e);
        }
    }

    /** The stored values in clear text, without the passwords that neither secret decrypts. */
    public Map<String, String> decrypt(Map<String, String> stored) {
        Map<String, String> values = new HashMap<>();
        stored.forEach((key, value) -> {
            if (isPassword(key)) {
                decrypted.getUnchecked(value).ifPresent(password -> values.put(key, password.value()));
            } else {
                values.put(key, value);
            }
        });
        return values;
    }

    /**
     * For each stored password that the old secret decrypts, its replacement under the current secret.
     *
     * @return new stored values by the old ones
     * @throws ConfigException as {@link #encrypt(Map)}
     */
    public Map<String, String> replacements(Map<String, String> stored) {
        Map<String, String> replacements = new HashMap<>();
        stored.forEach((key, value) -> {
            if (isPassword(key)) {
                decrypt(old, value).ifPresent(password -> replacements.put(value, encrypt(key, password)));
            }
        });
        return replacements;
    }

    private static Optional<Password> decrypt(Optional<PasswordEncoder> encoder, String stored) {
        try {
            return encoder.isEmpty()
                    ? Optional.empty()
                    : Optional.of(encoder.get().decode(stored));
        } catch (GeneralSecurityException | RuntimeException wrongSecretOrFormat) {
            // The message could quote a value that was stored in clear text.
            return Optional.empty();
        }
    }
}
