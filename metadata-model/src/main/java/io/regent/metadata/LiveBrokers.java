package io.regent.metadata;

import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The live brokers in the order of their ids. Successive images share this object until a broker changes, so the
 * channel of each broker sees in constant time that the list is the same. Immutable.
 */
final class LiveBrokers {
    static final LiveBrokers NONE = new LiveBrokers(Map.of());

    private final SortedMap<Integer, BrokerRegistration> byId;

    /** Every replica of a decision is checked against these. */
    private final int[] ids;

    LiveBrokers(Map<Integer, BrokerRegistration> brokers) {
        this.byId = Collections.unmodifiableSortedMap(new TreeMap<>(brokers));
        this.ids = byId.keySet().stream().mapToInt(Integer::intValue).toArray();
    }

    SortedMap<Integer, BrokerRegistration> byId() {
        return byId;
    }

    boolean contains(int brokerId) {
        return Arrays.binarySearch(ids, brokerId) >= 0;
    }
}
