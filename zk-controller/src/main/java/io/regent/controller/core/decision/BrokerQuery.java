package io.regent.controller.core.decision;

import io.regent.controller.core.event.Event;
import io.regent.metadata.LogQuestion;
import io.regent.metadata.PartitionId;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Something that the controller needs to know from one registration of a broker. It changes nothing there. Immutable.
 */
public sealed interface BrokerQuery {

    int brokerId();

    long brokerEpoch();

    /**
     * Where the broker's logs of these partitions end. The response is {@link Event.LogEndsReceived}, at once or in
     * parts.
     *
     * @param number distinguishes the responses to this query from those to earlier ones
     */
    record LogEnds(int brokerId, long brokerEpoch, long number, SortedMap<PartitionId, LogQuestion> questions)
            implements BrokerQuery {
        public LogEnds {
            questions = Collections.unmodifiableSortedMap(new TreeMap<>(questions));
        }
    }

    /** The broker's static settings, which ZooKeeper lacks. The response is {@link Event.SettingsReceived}. */
    record Settings(int brokerId, long brokerEpoch) implements BrokerQuery {}
}
