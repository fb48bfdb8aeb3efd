package io.regent.broker;

import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/** A broker could not start. The message gives the reason in one line, for the user. */
public final class StartupException extends RuntimeException {
    public StartupException(String message) {
        super(message);
    }

    private StartupException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Unwraps the cause of a failed start. A {@code StartupException} is returned as it is. */
    public static StartupException of(Throwable failure) {
        Throwable cause = failure;
        while ((cause instanceof CompletionException || cause instanceof ExecutionException)
                && cause.getCause() != null) {
            cause = cause.getCause();
        }
        if (cause instanceof StartupException startup) {
            return startup;
        }
        String text = cause.getMessage() == null ? cause.toString() : cause.getMessage();
        return new StartupException(text.replace('\n', ' '), cause);
    }
}
