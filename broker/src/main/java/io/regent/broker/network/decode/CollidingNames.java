package io.regent.broker.network.decode;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.errors.InvalidRequestException;

/**
 * Finds different names or ids in one request that have the same hash. Handlers put them into hash tables, mostly as
 * part of a key that has no order, and each lookup would then compare them all. Used by one thread.
 */
final class CollidingNames {
    private final Map<Integer, Object> first = new HashMap<>();
    private final SetMultimap<Integer, Object> further = HashMultimap.create();

    /** @throws InvalidRequestException when more than {@link NamedLists#MAX_REPEATS} names have this name's hash */
    void add(Object name) {
        Integer hash = name.hashCode();
        if (!first.computeIfAbsent(hash, _ -> name).equals(name)
                && further.put(hash, name)
                && further.get(hash).size() >= NamedLists.MAX_REPEATS) {
            throw new InvalidRequestException("its names cause too many hash collisions");
        }
    }
}
