package io.regent.controller.loop;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Suppresses a warning that was logged recently, since a broker may repeat a refused request many times a second. Used
 * by the loop only.
 */
final class WarningThrottle {

    /** A warning that keeps recurring is logged this often. */
    static final long REPEAT_MS = 60_000;

    /**
     * More than a failover of a large cluster causes in a minute. Beyond it the oldest is forgotten, and may be logged
     * again.
     */
    static final int MAX_REMEMBERED = 10_000;

    /** When each warning was logged, oldest first. */
    private final Map<String, Long> loggedMs = new LinkedHashMap<>();

    /** Returns the warnings that are to be logged now. */
    List<String> due(List<String> warnings, long nowMs) {
        if (warnings.isEmpty()) {
            return warnings;
        }
        loggedMs.values().removeIf(logged -> nowMs - logged >= REPEAT_MS);
        List<String> due = warnings.stream()
                .filter(warning -> loggedMs.putIfAbsent(warning, nowMs) == null)
                .toList();
        while (loggedMs.size() > MAX_REMEMBERED) {
            loggedMs.remove(loggedMs.keySet().iterator().next());
        }
        return due;
    }
}
