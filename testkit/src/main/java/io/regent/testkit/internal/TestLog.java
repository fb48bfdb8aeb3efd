package io.regent.testkit.internal;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.System.Logger.Level;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.helpers.NOPLogger;

/**
 * Writes the brokers' log lines through the test's SLF4J, of any version, or to standard error if that has no provider.
 * Thread-safe.
 */
public final class TestLog {
    private static final String PREFIX = "io.regent.";

    private TestLog() {}

    /**
     * @param name of the brokers' logger. A library's gets a prefix, since the test may have the same library.
     * @param cause may be null
     */
    public static void write(String name, Level level, String message, Throwable cause) {
        String ownName = name.startsWith(PREFIX) ? name : PREFIX + name;
        Thread thread = Thread.currentThread();
        ClassLoader ofBrokers = thread.getContextClassLoader();
        // A provider that starts with this line looks for its configuration there.
        thread.setContextClassLoader(TestLog.class.getClassLoader());
        try {
            Logger logger = LoggerFactory.getLogger(ownName);
            if (logger instanceof NOPLogger) {
                String trace = cause == null ? "" : stackTrace(cause);
                System.err.printf("%s %s - %s%n%s", level, ownName, message, trace);
            } else {
                write(logger, level, message, cause);
            }
        } finally {
            thread.setContextClassLoader(ofBrokers);
        }
    }

    private static void write(Logger logger, Level level, String message, Throwable cause) {
        switch (level) {
            case ERROR -> logger.error(message, cause);
            case WARNING -> logger.warn(message, cause);
            case INFO -> logger.info(message, cause);
            default -> logger.debug(message, cause);
        }
    }

    private static String stackTrace(Throwable cause) {
        StringWriter text = new StringWriter();
        cause.printStackTrace(new PrintWriter(text));
        return text.toString();
    }
}
