package io.regent.admin.common;

import java.time.Duration;

/**
 * The reason why a command failed, in one line for the user. The command line prints it and exits with 1.
 *
 * <p>Its stack trace is never printed. For a defect of Regent itself throw any other exception.
 */
public final class CommandFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public CommandFailure(String message) {
        super(message);
    }

    public CommandFailure(String message, Throwable cause) {
        super(message, cause);
    }

    /** @throws CommandFailure naming the option, unless its value is in this range */
    public static void requireWithin(String option, long value, long min, long max) {
        if (value < min || value > max) {
            throw new CommandFailure(option + " must be between " + min + " and " + max + ", not " + value);
        }
    }

    /** @throws CommandFailure naming the option, unless its duration is in this range */
    public static void requireWithin(String option, Duration value, Duration min, Duration max) {
        if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
            throw new CommandFailure(
                    option + " must be between " + Units.duration(min) + " and " + Units.duration(max));
        }
    }
}
