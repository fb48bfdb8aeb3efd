package io.regent.testing;

import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Describes a test's exception in one line, for the summary of {@code .ci/run}. */
final class FailureLine {

    /** A long message keeps this many characters of each end, since a program's output has its error last. */
    private static final int KEPT_CHARACTERS = 140;

    private static final int MAX_FRAMES = 3;

    /** Causes may form a cycle. */
    private static final int MAX_CAUSES = 20;

    private FailureLine() {}

    /** Returns the lines of the test's class that led to the exception, its message, and its root cause. */
    static String of(String testClass, Throwable thrown) {
        String lines = Stream.of(thrown.getStackTrace())
                .filter(frame -> frame.getClassName().startsWith(testClass))
                .limit(MAX_FRAMES)
                .map(frame -> ":" + frame.getLineNumber())
                .collect(Collectors.joining());
        List<Throwable> chain = Stream.iterate(thrown, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .toList();
        Throwable root = chain.getLast();
        String cause = thrown.toString().contains(root.toString()) ? "" : "; caused by " + describe(root);
        return lines + " " + describe(thrown) + cause;
    }

    private static String describe(Throwable thrown) {
        String message =
                Objects.requireNonNullElse(thrown.getMessage(), "").strip().replaceAll("\\s+", " ");
        return thrown.getClass().getSimpleName() + (message.isEmpty() ? "" : ": " + shorten(message));
    }

    private static String shorten(String text) {
        return text.length() <= 2 * KEPT_CHARACTERS
                ? text
                : text.substring(0, KEPT_CHARACTERS) + " ... " + text.substring(text.length() - KEPT_CHARACTERS);
    }
}
