package io.regent.cli.transaction;

import io.regent.cli.common.UnitOptions;
import java.time.Duration;
import picocli.CommandLine.Option;

/** How long a transaction must have been idle to count as hanging. Filled by the command line; one thread. */
final class MaxTimeoutOption {
    static final String NAME = "--max-transaction-timeout";

    @Option(
            names = NAME,
            paramLabel = "TIME",
            converter = UnitOptions.DurationConverter.class,
            description =
                    "The brokers' transaction.max.timeout.ms. A transaction with a newer record does not count as hanging (default: 15m).")
    private Duration timeout = Duration.ofMinutes(15);

    Duration get() {
        return timeout;
    }
}
