package io.regent.broker.api.config;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Lets the topics of one response share their config entries where they have the same overrides. Tools describe or
 * create all topics at once, and 35 objects for each of 200,000 topics would fill the heap. Thread-safe.
 */
public final class SharedEntries<T> {
    /** Clusters have few kinds of topics. The bound keeps a search short, whatever the hashes of the overrides are. */
    static final int MAX_KINDS = 256;

    private final Function<Map<String, String>, List<T>> describe;

    @GuardedBy("this")
    private final Map<Map<String, String>, List<T>> known = new HashMap<>();

    public SharedEntries(Function<Map<String, String>, List<T>> describe) {
        this.describe = describe;
    }

    /** The entries of a topic with these overrides. They must not be changed. */
    public synchronized List<T> of(Map<String, String> overrides) {
        if (known.size() == MAX_KINDS) {
            known.clear();
        }
        return known.computeIfAbsent(overrides, describe);
    }
}
