package io.regent.it.random;

import io.regent.metadata.PartitionState;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;

/**
 * Checks that a broker has every committed offset of the partitions in whose ISR it is. Such a broker may be elected at
 * any moment, so this finds a loss without the luck of an election at the right time.
 */
final class IsrWatch implements Client {
    private static final int PAUSE_MS = 400;
    private static final short LIST_OFFSETS_VERSION = 4;

    private final int broker;
    private final List<TopicPartition> partitions;
    private final Ledger ledger;
    private final StoredStates states;
    private final Connection connection;
    private volatile boolean inBlackout;

    IsrWatch(int broker, Cluster cluster, StoredStates states, List<TopicPartition> partitions, Ledger ledger) {
        this.broker = broker;
        this.partitions = partitions;
        this.ledger = ledger;
        this.states = states;
        this.connection = new Connection(cluster, broker);
    }

    /**
     * Says whether all brokers have lost power. An ISR is never empty, so a damaged replica may then remain as its last
     * member for as long as the partition has no leader.
     */
    void setInBlackout(boolean inBlackout) {
        this.inBlackout = inBlackout;
    }

    @Override
    public int step() throws Exception {
        Map<TopicPartition, Long> committed =
                partitions.stream().collect(Collectors.toMap(partition -> partition, ledger::end));
        for (var end : logEnds(partitions).entrySet()) {
            if (end.getValue() < committed.get(end.getKey())) {
                examine(end.getKey(), committed.get(end.getKey()));
            }
        }
        return PAUSE_MS;
    }

    /**
     * Reads the log's end between two reads of the state. If they are equal, the broker was in the ISR when it
     * responded.
     */
    private void examine(TopicPartition partition, long committedEnd) throws Exception {
        Optional<PartitionState> state = states.of(partition);
        if (state.isEmpty() || !state.get().isr().contains(broker)) {
            return;
        }
        if (inBlackout && !state.get().hasLeader() && state.get().isr().size() == 1) {
            return;
        }
        Long end = logEnds(List.of(partition)).get(partition);
        if (end != null && end < committedEnd && state.equals(states.of(partition))) {
            throw new AssertionError("Broker %d is in the ISR but has lost %s. Its log ends at %d, and the state is %s"
                    .formatted(broker, ledger.describe(partition, committedEnd - 1), end, state.get()));
        }
    }

    /** The result lacks the partitions for which the broker gives no offset. */
    private Map<TopicPartition, Long> logEnds(List<TopicPartition> wanted) throws IOException {
        Map<TopicPartition, ListOffsetsPartition> latest = new HashMap<>();
        wanted.forEach(partition -> latest.put(
                partition,
                new ListOffsetsPartition()
                        .setPartitionIndex(partition.partition())
                        .setTimestamp(ListOffsetsRequest.LATEST_TIMESTAMP)));
        ListOffsetsRequest request = ListOffsetsRequest.Builder.forReplica(
                        LIST_OFFSETS_VERSION, ListOffsetsRequest.DEBUGGING_REPLICA_ID)
                .setTargetTimes(ListOffsetsRequest.toListOffsetsTopics(latest))
                .build();
        Map<TopicPartition, Long> ends = new HashMap<>();
        for (var topic : connection
                .send(request, ListOffsetsResponse.class)
                .map(ListOffsetsResponse::topics)
                .orElse(List.of())) {
            topic.partitions().stream()
                    .filter(each -> each.errorCode() == Errors.NONE.code())
                    .forEach(each -> ends.put(new TopicPartition(topic.name(), each.partitionIndex()), each.offset()));
        }
        return ends;
    }

    @Override
    public void close() throws IOException {
        connection.close();
    }

    @Override
    public String toString() {
        return "the ISR watch of broker " + broker;
    }
}
