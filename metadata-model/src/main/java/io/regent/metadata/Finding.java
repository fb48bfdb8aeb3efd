package io.regent.metadata;

import java.util.List;
import java.util.Optional;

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
}
