package io.regent.broker.log.manager;

import io.regent.broker.log.directory.LogDirectory;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.TopicPartition;

/**
 * Chooses the log directory of a new log: the one requested beforehand (KIP-113), otherwise the one with the fewest
 * logs among those with room. Any thread may call it.
 */
final class LogPlacement {
    /**
     * The limit on remembered choices, beyond which new choices are ignored. A client may choose directories for
     * partitions that are never created.
     */
    private static final int MAX_REMEMBERED = 100_000;

    private final Map<TopicPartition, String> preferred = new ConcurrentHashMap<>();

    /** Remembers the directory for a log that is created later, until this broker stops. */
    void prefer(TopicPartition topicPartition, String logDir) {
        if (preferred.size() < MAX_REMEMBERED || preferred.containsKey(topicPartition)) {
            preferred.put(topicPartition, logDir);
        }
    }

    /** Forgets the choice once the log is created: it does not count for a later log of the same name. */
    void forget(TopicPartition topicPartition) {
        preferred.remove(topicPartition);
    }

    /**
     * @param logsIn how many logs a directory holds
     * @return empty when no directory works
     */
    Optional<LogDirectory> choose(
            TopicPartition topicPartition, List<LogDirectory> live, ToIntFunction<String> logsIn) {
        String wanted = preferred.get(topicPartition);
        return live.stream()
                .min(Comparator.<LogDirectory, Boolean>comparing(
                                dir -> !dir.path().equals(wanted))
                        .thenComparing(dir -> dir.space().last().level())
                        .thenComparingInt(dir -> logsIn.applyAsInt(dir.path())));
    }
}
