package io.regent.controller.port;

import java.util.Comparator;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A release line of Apache Kafka, as in {@code inter.broker.protocol.version}. */
public record KafkaVersion(int major, int minor) implements Comparable<KafkaVersion> {
    private static final Pattern FORM = Pattern.compile("(\\d{1,4})\\.(\\d{1,4})([.-].*)?");

    /** Reads forms such as {@code 2.8}, {@code 2.8.2} and {@code 2.8-IV1}; empty for any other text. */
    public static Optional<KafkaVersion> parse(String text) {
        Matcher parts = FORM.matcher(text.trim());
        return parts.matches()
                ? Optional.of(new KafkaVersion(Integer.parseInt(parts.group(1)), Integer.parseInt(parts.group(2))))
                : Optional.empty();
    }

    public boolean isBefore(KafkaVersion other) {
        return compareTo(other) < 0;
    }

    @Override
    public int compareTo(KafkaVersion other) {
        return Comparator.comparingInt(KafkaVersion::major)
                .thenComparingInt(KafkaVersion::minor)
                .compare(this, other);
    }

    @Override
    public String toString() {
        return major + "." + minor;
    }
}
