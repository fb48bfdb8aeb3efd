package io.regent.cli.migrate;

import io.regent.admin.disk.BrokerProperties;
import io.regent.broker.config.StoredPasswords;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/**
 * {@code --secrets-of}: each broker may encrypt its dynamic passwords with a secret of its own. Filled by the command
 * line; one thread.
 */
final class SecretsOption {
    @Option(
            names = "--secrets-of",
            paramLabel = "FILE",
            description = "The properties of a broker with another password.encoder.secret; may be repeated.")
    private List<Path> files = new ArrayList<>();

    /** Decrypts a broker's settings, and leaves out the passwords that no secret decrypts. */
    UnaryOperator<Map<String, String>> decryption(BrokerProperties first) {
        List<StoredPasswords> secrets = Stream.concat(
                        Stream.of(first), files.stream().map(file -> BrokerProperties.read(file, Map.of())))
                .map(BrokerProperties::passwords)
                .toList();
        return stored -> {
            Map<String, String> clear = new HashMap<>();
            secrets.forEach(secret -> secret.decrypt(stored).forEach(clear::putIfAbsent));
            return clear;
        };
    }
}
