package io.regent.metadata;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * One result of checking a node against its cluster. Immutable.
 *
 * @param code stable, for scripts: lower case with hyphens, such as {@code listener-missing}
 * @param message says what was found and what follows from it
 * @param key the configuration key concerned
 * @param nodes the ids of the nodes concerned, in ascending order
 * @param remedy one sentence; empty only for {@link Level#INFO}
 */
public record Finding(
        String code, Level level, String message, Optional<String> key, List<Integer> nodes, String remedy) {
    /** The most names in one message. */
    private static final int MAX_NAMES = 10;

    /** From the most serious to the least. */
    public enum Level {
        /** The node would not start, would stand back, or would harm the cluster. */
        ERROR,
        /** The check could not be made, so nothing is known. */
        UNKNOWN,
        WARNING,
        INFO
    }

    public Finding {
        nodes = nodes.stream().sorted().toList();
    }

    /** The first names, and how many more there are, for a message. */
    public static String some(Collection<?> names) {
        String first = names.stream().limit(MAX_NAMES).map(String::valueOf).collect(Collectors.joining(", "));
        return names.size() > MAX_NAMES ? first + " and " + (names.size() - MAX_NAMES) + " more" : first;
    }
}
