package io.regent.broker.group.convert;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/** The topics and racks of the cluster at one moment. Immutable. */
public interface TopicSnapshot {

    /** A topic equals that of another snapshot only if it has not changed between them. */
    interface Topic {

        String name();

        /** The topic's id, or {@link Uuid#ZERO_UUID} if it has none. */
        Uuid id();

        /** The highest announced partition plus one. Lower partitions may still be unannounced. */
        int partitionCount();

        /** The ids of the brokers that have the partition; empty if it is unannounced. */
        List<Integer> replicas(int partition);
    }

    Optional<Topic> topic(String name);

    /** The names of all topics that have an id. */
    Map<Uuid, String> namesById();

    /** The rack of each live broker, by the broker's id. */
    Map<Integer, Optional<String>> racks();
}
