package io.regent.it.storage.mishap;

import java.nio.file.Path;
import java.util.List;

/** A selection among the segments of a replica. Most topics have five. */
enum Segments {
    OLDEST,
    TWO_OLDEST,
    MIDDLE,
    TWO_MIDDLE,
    /** The forty segments after the oldest. */
    FORTY,
    NEWEST,
    EVERY;

    List<Path> among(List<Path> oldestFirst) {
        return switch (this) {
            case OLDEST -> oldestFirst.subList(0, 1);
            case TWO_OLDEST -> oldestFirst.subList(0, 2);
            case MIDDLE -> oldestFirst.subList(2, 3);
            case TWO_MIDDLE -> oldestFirst.subList(1, 3);
            case FORTY -> oldestFirst.subList(1, 41);
            case NEWEST -> List.of(oldestFirst.getLast());
            case EVERY -> oldestFirst;
        };
    }
}
