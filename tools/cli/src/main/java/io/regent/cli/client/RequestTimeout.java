package io.regent.cli.client;

import io.regent.cli.common.UnitOptions;
import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** {@code --timeout} of the commands that wait only for the cluster. Filled by the command line; one thread. */
public final class RequestTimeout {
    /** Longer than a failover of Apache Kafka with its default ZooKeeper session. */
    public static final Duration DEFAULT = Duration.ofSeconds(30);

    /** Kafka's clients take timeouts as an int of milliseconds, and add some of them up. */
    private static final Duration MAX = Duration.ofDays(1);

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            converter = Converter.class,
            description = "How long to wait for a response of the cluster, such as 5s (default: 30s).")
    private Duration timeout = DEFAULT;

    public Duration get() {
        return timeout;
    }

    /** For a timeout of a client. */
    public static final class Converter implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            Duration timeout = UnitOptions.parseDuration(text);
            if (timeout.toMillis() < 1 || timeout.compareTo(MAX) > 0) {
                throw new TypeConversionException("'" + text + "' is not between 1ms and 1d");
            }
            return timeout;
        }
    }
}
