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

    /** These may run a broker or set levels later. No other command starts Logback only to have it print nothing. */
    private static final Set<String> HOSTS = Set.of("container", "drill", "compare");

    private Logging() {}

    static void configure(String[] arguments) {
        Path file = Home.configuration("logback.xml");
        boolean isConfiguredByUser = System.getProperty(CONFIGURATION) != null;
        if (!isConfiguredByUser && Files.exists(file)) {
            System.setProperty(CONFIGURATION, file.toString());
        }
        String command = arguments.length == 0 ? "" : arguments[0];
        boolean server = SERVERS.contains(command);
        String level = level(server, System.getenv(LEVEL_VARIABLE));
        setDefault(LEVEL, level);
        // At INFO the libraries print their whole environment and configuration.
        setDefault(LIBRARIES_LEVEL, server && level.equals(SERVER_LEVEL) ? "WARN" : level);
        if (!server
                && !HOSTS.contains(command)
                && !command.startsWith("@")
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
