package io.regent.broker.api.config;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Properties;

/** Knows the present names of the loggers whose classes have moved since a release. Any thread may call it. */
final class MovedLoggers {
    private static final Properties NEW_NAMES = load();

    private MovedLoggers() {}

    /** Returns the loggers that this name of a class or a package covered in a release, and no longer covers. */
    static List<String> movedOutOf(String name) {
        return NEW_NAMES.stringPropertyNames().stream()
                .filter(former -> covers(name, former))
                .map(NEW_NAMES::getProperty)
                .filter(present -> !covers(name, present))
                .distinct()
                .sorted()
                .toList();
    }

    private static boolean covers(String name, String logger) {
        return logger.equals(name) || logger.startsWith(name + ".");
    }

    private static Properties load() {
        try (InputStream table = MovedLoggers.class.getResourceAsStream("moved-loggers.properties")) {
            Properties names = new Properties();
            names.load(table);
            return names;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
