package io.regent.common;

import com.google.common.base.Strings;
import java.io.FileWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks conditions that only a bug in Regent can make false. A violation is logged here and thrown. The code that
 * catches it ends the smallest part that is safe to end, such as a connection or a term. Thread-safe.
 */
public final class Invariant {
    private static final Logger LOG = LoggerFactory.getLogger(Invariant.class);

    private Invariant() {}

    /** @param values replace each {@code %s} in the message */
    // Only %s is replaced, and leniently, so this is no format of String.format.
    @SuppressWarnings("AnnotateFormatMethod")
    public static void check(boolean condition, String message, Object... values) {
        if (!condition) {
            throw violated(Strings.lenientFormat(message, values));
        }
    }

    /** The check for the data path: {@code assert Invariant.holds(...)} costs nothing unless assertions are enabled. */
    public static boolean holds(boolean condition, String message) {
        check(condition, message);
        return true;
    }

    /** Logs and records a violation, and returns the exception for the caller to throw. */
    public static Violation violated(String message) {
        Violation violation = new Violation(message);
        LOG.error("Regent has violated an invariant, which is a bug: {}", message, violation);
        return recorded(violation);
    }

    /**
     * Appends a violation to the file that Regent's tests name in a system property, and returns it. A test thus fails
     * even if another thread or process catches the exception. Without the property, this method does nothing.
     */
    public static <T extends Exception> T recorded(T violation) {
        String file = System.getProperty("regent.test.violations");
        if (file != null) {
            try (FileWriter out = new FileWriter(file, StandardCharsets.UTF_8, true)) {
                out.write(violation.getMessage().replace('\n', ' ') + '\n');
            } catch (IOException e) {
                violation.addSuppressed(e);
            }
        }
        return violation;
    }

    /** A violated invariant, which has been logged already. */
    public static final class Violation extends IllegalStateException {
        private static final long serialVersionUID = 1;

        private Violation(String message) {
            super(message);
        }
    }
}
