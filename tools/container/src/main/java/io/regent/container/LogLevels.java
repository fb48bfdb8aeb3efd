package io.regent.container;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.LoggerFactory;

/** Translates the levels of Kafka's loggers to those of Regent. The start script sets the root's level. */
final class LogLevels {

    private static final String LOGGERS = "KAFKA_LOG4J_LOGGERS";
    private static final String ONE_LOGGER = "LOG4J_LOGGER_";
    private static final Set<String> LEVELS = Set.of("TRACE", "DEBUG", "INFO", "WARN", "ERROR", "FATAL", "OFF");

    /** By the names of Kafka's loggers in lower case, since a variable's name has lost the case. */
    private static final Map<String, String> COUNTERPARTS = Map.ofEntries(
            Map.entry("kafka", "io.regent"),
            Map.entry("kafka.authorizer.logger", "kafka.authorizer.logger"),
            Map.entry("kafka.cluster", "io.regent.broker.replica"),
            Map.entry("kafka.controller", "io.regent.controller"),
            Map.entry("kafka.coordinator.group", "io.regent.broker.group"),
            Map.entry("kafka.coordinator.transaction", "io.regent.broker.txn"),
            Map.entry("kafka.log", "io.regent.broker.log"),
            Map.entry("kafka.log.logcleaner", "io.regent.broker.log.cleaner"),
            Map.entry("kafka.network", "io.regent.broker.network"),
            Map.entry("kafka.request.logger", "kafka.request.logger"),
            Map.entry("kafka.server", "io.regent.broker"),
            Map.entry("kafka.zookeeper", "io.regent.zk"));

    private LogLevels() {}

    /** The level for each of Regent's loggers that the variables name. */
    static Map<String, String> of(Draft draft) {
        List<String> entries = new ArrayList<>(Splitter.on(',')
                .trimResults(CharMatcher.anyOf("\"' \n"))
                .omitEmptyStrings()
                .splitToList(draft.variable(LOGGERS).orElse("")));
        for (String variable : draft.variablesLike(ONE_LOGGER + ".+")) {
            String logger = variable.substring(ONE_LOGGER.length())
                    .toLowerCase(Locale.ROOT)
                    .replace('_', '.');
            entries.add(logger + "=" + draft.variables().get(variable).replaceFirst(",.*", ""));
        }
        Map<String, String> levels = new TreeMap<>();
        List<String> unknown = new ArrayList<>();
        for (String entry : entries) {
            String logger = entry.replaceFirst("=.*", "").strip();
            String level = entry.replaceFirst(".*=", "").strip().toUpperCase(Locale.ROOT);
            String own = COUNTERPARTS.getOrDefault(
                    logger.toLowerCase(Locale.ROOT), logger.startsWith("kafka.") ? null : logger);
            if (!entry.contains("=") || !LEVELS.contains(level)) {
                draft.noEffect(
                        List.of("The log level " + entry),
                        "write LOGGER=LEVEL, with a level from TRACE to ERROR, or OFF");
            } else if (own == null) {
                unknown.add(entry);
            } else {
                levels.put(own, level.equals("FATAL") ? "ERROR" : level);
            }
        }
        draft.noEffect(unknown, "Regent has no such logger");
        draft.noEffect(
                draft.variablesLike("KAFKA_LOG4J_(?!LOGGERS$|ROOT_LOGLEVEL$).*|LOG4J_(?!LOGGER_|ROOTLOGGER$).*"),
                "Regent logs to the console through Logback; set levels with KAFKA_LOG4J_ROOT_LOGLEVEL and " + LOGGERS);
        return levels;
    }

    static void apply(Map<String, String> levels) {
        levels.forEach((name, level) -> {
            if (LoggerFactory.getLogger(name) instanceof ch.qos.logback.classic.Logger logger) {
                logger.setLevel(ch.qos.logback.classic.Level.valueOf(level));
            }
        });
    }
}
