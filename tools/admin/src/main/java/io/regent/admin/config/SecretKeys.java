package io.regent.admin.config;

import com.google.common.base.Splitter;
import io.regent.broker.BrokerConfig;
import io.regent.broker.config.DynamicKeys;
import java.util.Collection;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Knows which values must not be typed as arguments or printed. Pure functions. */
public final class SecretKeys {
    private static final DynamicKeys KEYS = new DynamicKeys(BrokerConfig.definitions());

    /** The keys of plug-ins have no type, so only their names can tell. */
    private static final Pattern SECRET_NAME =
            Pattern.compile("(?i)passw|passphrase|secret|jaas|credential|(token|key|user\\.info)$");

    private SecretKeys() {}

    public static boolean isDefined(String key) {
        return KEYS.definition(key).isPresent();
    }

    public static boolean isSecret(String key) {
        return isDefined(key) ? KEYS.isSensitive(key) : SECRET_NAME.matcher(key).find();
    }

    /** A broker's message without the secrets and their words, since the parser of JAAS entries quotes single words. */
    public static String redact(String message, Collection<String> secrets) {
        String words = secrets.stream()
                .flatMap(secret -> Stream.concat(
                        Stream.of(secret),
                        Stream.of("[\\s\"'=;]+", "[^\\w.$-]+")
                                .flatMap(gap -> Splitter.onPattern(gap).splitToStream(secret))))
                .filter(word -> !word.isBlank())
                .map(Pattern::quote)
                .collect(Collectors.joining("|"));
        return words.isEmpty() ? message : message.replaceAll("(?<![\\w.])(" + words + ")(?!\\.?\\w)", "(hidden)");
    }
}
