package io.regent.metadata;

import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The last registration of each broker that a controller has handled. A broker with another epoch has restarted since, and the
 * partition states do not show that yet. Immutable.
 *
 * @param controllerEpoch the last term that kept this record; Apache Kafka's controllers keep none
 * @param brokers by broker id
 */
public record KnownBrokers(int controllerEpoch, SortedMap<Integer, Entry> brokers) {

    /** No term has kept a record. */
    public static final KnownBrokers NONE = new KnownBrokers(-1, new TreeMap<>());

    /** @param minIsr the static {@code min.insync.replicas} of that registration, or {@link #UNKNOWN_MIN_ISR} */
    public record Entry(long epoch, int minIsr) {}

    /** The broker has not responded to the query for its settings yet. */
    public static final int UNKNOWN_MIN_ISR = 0;

    public KnownBrokers {
        brokers = Collections.unmodifiableSortedMap(new TreeMap<>(brokers));
    }

    public Optional<Entry> entry(int brokerId) {
        return Optional.ofNullable(brokers.get(brokerId));
    }

    /** Whether this is the last registration of the broker that was handled. */
    public boolean has(int brokerId, long brokerEpoch) {
        Entry entry = brokers.get(brokerId);
        return entry != null && entry.epoch() == brokerEpoch;
    }

    /** The broker's static {@code min.insync.replicas}, or {@link #UNKNOWN_MIN_ISR}. */
    public int minIsr(int brokerId) {
        Entry entry = brokers.get(brokerId);
        return entry == null ? UNKNOWN_MIN_ISR : entry.minIsr();
    }
}
