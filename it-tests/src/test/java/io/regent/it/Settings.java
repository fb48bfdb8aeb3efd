package io.regent.it;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;

/** Builds the settings of brokers and clients. */
final class Settings {
    static final String SCRAM_MODULE = "org.apache.kafka.common.security.scram.ScramLoginModule required";
    static final String PLAIN_MODULE = "org.apache.kafka.common.security.plain.PlainLoginModule required";

    /** With these timeouts, clients wait for a stopped cluster as long as a test may take. */
    static final Map<String, String> THROUGH_AN_OUTAGE = Map.of(
            "delivery.timeout.ms",
            "900000",
            "max.block.ms",
            "900000",
            "transaction.timeout.ms",
            "900000",
            "default.api.timeout.ms",
            "900000",
            // A client that has reconnected to the first broker must learn of the others before a test kills that one.
            "metadata.max.age.ms",
            "1000");

    private Settings() {}

    /** Later maps override earlier ones. */
    @SafeVarargs
    static Map<String, String> merged(Map<String, String>... parts) {
        Map<String, String> all = new TreeMap<>();
        for (Map<String, String> part : parts) {
            all.putAll(part);
        }
        return all;
    }

    static Map<String, String> prefixed(String prefix, Map<String, String> settings) {
        Map<String, String> all = new TreeMap<>();
        settings.forEach((key, value) -> all.put(prefix + key, value));
        return all;
    }

    /** A Java client's keys for SASL_SSL, without its trust store. */
    static Map<String, String> sasl(String mechanism, String jaasEntry) {
        return Map.of("security.protocol", "SASL_SSL", "sasl.mechanism", mechanism, "sasl.jaas.config", jaasEntry);
    }

    /** A JAAS entry with a user's name and password. */
    static String login(String module, String user, String password) {
        return "%s username=\"%s\" password=\"%s\";".formatted(module, user, password);
    }

    static Path write(Path file, Map<String, String> settings) throws IOException {
        Properties properties = new Properties();
        properties.putAll(settings);
        try (OutputStream out = Files.newOutputStream(file)) {
            properties.store(out, null);
        }
        return file;
    }
}
