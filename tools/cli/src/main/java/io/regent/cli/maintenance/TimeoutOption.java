package io.regent.cli.maintenance;

import io.regent.admin.common.Units;
import io.regent.admin.operations.Polling;
import io.regent.admin.output.Output;
import io.regent.cli.common.UnitOptions;
import java.time.Duration;
import picocli.CommandLine.Option;

/** {@code --timeout} of {@code enter}, {@code leave} and {@code abandon}. Filled by the command line; one thread. */
final class TimeoutOption {
    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            defaultValue = "10m",
            converter = UnitOptions.DurationConverter.class,
            description =
                    "How long to wait, such as 30s (default: ${DEFAULT-VALUE}). Then the command says what is missing, and exits with 1.")
    private Duration timeout;

    /** Starts the time. */
    Polling start(Output output) {
        return new Polling(output, timeout);
    }

    /** The beginning of the line that reports a timeout. */
    String expired() {
        return "Timed out after " + Units.duration(timeout);
    }
}
