package io.regent.common;

import com.google.common.base.Throwables;
import java.nio.file.NoSuchFileException;
import java.util.Objects;

/** Turns an exception into the reason that a message gives. Pure functions, which never return null. */
public final class ExceptionText {
    private ExceptionText() {}

    /** Returns the exception's message, or its class if it has no message. */
    public static String of(Throwable failure) {
        return Objects.requireNonNullElseGet(failure.getMessage(), failure::toString);
    }

    public static String ofRootCause(Throwable failure) {
        return of(Throwables.getRootCause(failure));
    }

    /**
     * Joins the messages of an exception and its causes, each once. Kafka's outermost message seldom says what is
     * wrong.
     */
    public static String withCauses(Throwable failure) {
        return Throwables.getCausalChain(failure).stream()
                .filter(each ->
                        each.getCause() == null || !each.getCause().toString().equals(each.getMessage()))
                .map(each -> each instanceof NoSuchFileException ? "no such file" : of(each))
                .reduce((outer, inner) -> outer.contains(inner) ? outer : outer + ": " + inner)
                .orElseThrow();
    }
}
