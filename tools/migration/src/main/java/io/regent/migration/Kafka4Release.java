package io.regent.migration;

import java.util.Comparator;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A release of Apache Kafka, and whether a cluster may move to it. Immutable. */
public record Kafka4Release(int major, int minor, int patch) {
    /**
     * Older releases erase the eligible leader replicas of the export when a broker reports its directories. Kafka 4.0
     * also opens its logs without the dynamic defaults, so that the file's retention time deletes records.
     */
    public static final Kafka4Release OLDEST = new Kafka4Release(4, 3, 0);

    public static final Kafka4Release NEWEST_TESTED = new Kafka4Release(4, 4, 0);

    private static final Pattern VERSION = Pattern.compile("(\\d{1,9})\\.(\\d{1,9})\\.(\\d{1,9})");
    private static final Comparator<Kafka4Release> BY_LINE =
            Comparator.comparingInt(Kafka4Release::major).thenComparingInt(Kafka4Release::minor);

    /** Empty unless the text begins with three numbers. */
    public static Optional<Kafka4Release> parse(String version) {
        return Optional.of(VERSION.matcher(version))
                .filter(Matcher::lookingAt)
                .map(parts -> new Kafka4Release(
                        Integer.parseInt(parts.group(1)),
                        Integer.parseInt(parts.group(2)),
                        Integer.parseInt(parts.group(3))));
    }

    /** Only Kafka 4 promises to read what the classes of 3.9 write. */
    public boolean isAccepted() {
        return major == OLDEST.major
                && BY_LINE.thenComparingInt(Kafka4Release::patch).compare(this, OLDEST) >= 0;
    }

    public boolean isNewerThanTested() {
        return BY_LINE.compare(this, NEWEST_TESTED) > 0;
    }

    @Override
    public String toString() {
        return major + "." + minor + "." + patch;
    }
}
