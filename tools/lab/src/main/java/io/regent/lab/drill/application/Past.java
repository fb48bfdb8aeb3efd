package io.regent.lab.drill.application;

import io.regent.admin.common.CommaList;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.Units;
import io.regent.cli.common.UnitOptions;
import java.util.Locale;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * What a cluster holds before a drill begins.
 *
 * @param partitions besides those of the drill
 * @param bytes of records in these partitions, before replication
 * @param commits offsets that groups have committed, each a record in {@code __consumer_offsets}
 */
public record Past(int partitions, long bytes, long commits) {
    private static final Past USED = new Past(4_000, 1_000_000_000, 6_000_000);
    private static final Past SMALLEST = new Past(100, 0, 0);
    private static final int MAX_PARTITIONS = 1_000_000;
    private static final long MAX_COMMITS = 10_000_000_000L;

    /** A broker's jars and connections, and the segments of the internal topics and of the drill's own. */
    private static final int OTHER_FILES = 500;

    /** Reads a list such as {@code used,commits=1000}, in which later items override earlier ones. */
    public static final class Converter implements ITypeConverter<Past> {
        @Override
        public Past convert(String text) {
            Past past = SMALLEST;
            for (String item : CommaList.parse(text)) {
                past = item.equalsIgnoreCase("used") ? USED : past.with(item);
            }
            return past;
        }
    }

    private Past with(String item) {
        int valueStart = item.indexOf('=') + 1;
        String value = item.substring(valueStart);
        return switch (item.substring(0, valueStart).toLowerCase(Locale.ROOT)) {
            case "partitions=" -> new Past((int) number("partitions", value, 1, MAX_PARTITIONS), bytes, commits);
            case "bytes=" -> new Past(partitions, value.equals("0") ? 0 : UnitOptions.parseSize(value), commits);
            case "commits=" -> new Past(partitions, bytes, number("commits", value, 0, MAX_COMMITS));
            default ->
                throw new TypeConversionException(
                        "'" + item + "' is none of used, partitions=N, bytes=SIZE and commits=N");
        };
    }

    private static long number(String name, String text, long min, long max) {
        long number = text.matches("[0-9]{1,18}") ? Long.parseLong(text) : -1;
        if (number < min || number > max) {
            throw new TypeConversionException(
                    name + " must be between " + min + " and " + max + ", not '" + text + "'");
        }
        return number;
    }

    /**
     * @param fileLimit how many files a broker may have open
     * @throws CommandFailure if the brokers could not open a segment of each replica
     */
    public void requireFiles(int replicationFactor, int brokers, long fileLimit) {
        long files = Math.ceilDiv((long) partitions * replicationFactor, brokers) + OTHER_FILES;
        if (files > fileLimit) {
            throw new CommandFailure("--past needs about " + files + " open files for each broker, but the limit is "
                    + fileLimit + ": raise it with ulimit -n, or use more --brokers or fewer partitions");
        }
    }

    public String description() {
        return "a past of " + Units.count(partitions, "partition") + ", " + Units.bytes(bytes) + " of records and "
                + Units.count(commits, "committed offset");
    }
}
