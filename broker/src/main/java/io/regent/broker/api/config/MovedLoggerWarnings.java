package io.regent.broker.api.config;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import java.util.List;
import org.slf4j.LoggerFactory;

/**
 * Warns of logging settings that have lost their effect on {@link MovedLoggers}. Any thread may call it, provided that
 * {@link LogbackLoggers#isInUse}.
 */
final class MovedLoggerWarnings {
    private MovedLoggerWarnings() {}

    /** Checks every logger of this process that has a setting. */
    static void checkAll() {
        ((LoggerContext) LoggerFactory.getILoggerFactory())
                .getLoggerList().stream()
                        .filter(logger -> logger.getName().startsWith("io.regent."))
                        .forEach(MovedLoggerWarnings::check);
    }

    static void check(Logger former) {
        if (!isConfigured(former)) {
            return;
        }
        LoggerContext context = former.getLoggerContext();
        List<String> missed = MovedLoggers.movedOutOf(former.getName()).stream()
                .filter(name -> misses(former, context.getLogger(name)))
                .toList();
        if (missed.isEmpty()) {
            return;
        }
        Logger log = context.getLogger(MovedLoggerWarnings.class);
        // A configuration that silences everything but the former name must not hide this warning.
        if (log.getLevel() == null) {
            log.setLevel(Level.WARN);
        }
        log.warn(
                "The settings of the logger {} do not apply to classes that have moved. To include them, configure {}.",
                former.getName(),
                String.join(", ", missed));
    }

    private static boolean misses(Logger former, Logger present) {
        return !isConfigured(present)
                && (hasOwnOutput(former) || !former.getEffectiveLevel().equals(present.getEffectiveLevel()));
    }

    private static boolean isConfigured(Logger logger) {
        return logger.getLevel() != null || hasOwnOutput(logger);
    }

    private static boolean hasOwnOutput(Logger logger) {
        return !logger.isAdditive() || logger.iteratorForAppenders().hasNext();
    }
}
