package io.regent.cli;

import io.regent.admin.common.Home;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.slf4j.helpers.NOP_FallbackServiceProvider;

/**
 * Sets the log level: INFO for servers, and no log for other commands, which print what the user needs.
 *
 * <p>Called once, before the first logger is created.
 */
final class Logging {
    private static final String CONFIGURATION = "logback.configurationFile";
    private static final String LEVEL = "regent.log.level";
    private static final String LIBRARIES_LEVEL = "regent.log.level.libraries";
    private static final String LEVEL_VARIABLE = "REGENT_LOG_LEVEL";
    private static final String SERVER_LEVEL = "INFO";
    /** The JIT warm-up runs a server's code, logging included. */
    private static final Set<String> SERVERS = Set.of("zookeeper", "broker", "warm-up");

    /** These are run often and briefly, and do not start Logback only to have it print nothing. */
    private static final Set<String> CLIENTS = Set.of("topic", "produce", "consume", "group", "user", "health");

    private Logging() {}

    static void configure(String[] arguments) {
        Path file = Home.configuration("logback.xml");
        boolean isConfiguredByUser = System.getProperty(CONFIGURATION) != null;
        if (!isConfiguredByUser && Files.exists(file)) {
            System.setProperty(CONFIGURATION, file.toString());
        }
        boolean server = arguments.length > 0 && SERVERS.contains(arguments[0]);
        String level = level(server, System.getenv(LEVEL_VARIABLE));
        setDefault(LEVEL, level);
        // At INFO the libraries print their whole environment and configuration.
        setDefault(LIBRARIES_LEVEL, server && level.equals(SERVER_LEVEL) ? "WARN" : level);
        if (arguments.length > 0
                && CLIENTS.contains(arguments[0])
                && !isConfiguredByUser
                && System.getProperty(LEVEL).equals("OFF")) {
            setDefault("slf4j.provider", NOP_FallbackServiceProvider.class.getName());
            setDefault("slf4j.internal.verbosity", "WARN");
        }
    }

    private static void setDefault(String property, String value) {
        if (System.getProperty(property) == null) {
            System.setProperty(property, value);
        }
    }

    static String level(boolean server, String wanted) {
        if (wanted != null && !wanted.isBlank()) {
            return wanted.strip();
        }
        return server ? SERVER_LEVEL : "OFF";
    }
}
