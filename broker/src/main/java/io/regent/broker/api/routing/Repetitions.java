package io.regent.broker.api.routing;

import java.util.HashSet;
import java.util.Set;

/**
 * Selects the entries of one request that get a description. Kafka describes a thing as often as a request names it. A
 * repetition costs the client a few bytes, but may cost the broker megabytes, so only the first few are served. Used by
 * one thread.
 */
public final class Repetitions {
    public static final int MAX_SERVED = 16;

    private final Set<Object> seen = new HashSet<>();
    private int repeated;

    public boolean admits(Object entry) {
        return seen.add(entry) || ++repeated <= MAX_SERVED;
    }
}
