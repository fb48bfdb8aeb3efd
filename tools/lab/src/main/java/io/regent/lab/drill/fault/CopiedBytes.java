package io.regent.lab.drill.fault;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionReplica;

/**
 * Adds up what each broker receives and sends for reassignments, from successive readings of the sizes of logs. What a
 * new replica gains until it is in the ISR counts as received by its broker, and as sent by the partition's leader.
 *
 * <p>Thread-safe.
 */
final class CopiedBytes {
    private final Set<TopicPartitionReplica> settled;
    private final Map<TopicPartition, Integer> senders;
    private final Map<TopicPartitionReplica, Long> sizes = new HashMap<>();
    private final Map<Integer, Long> received = new TreeMap<>();
    private final Map<Integer, Long> sent = new TreeMap<>();

    /** Both arguments are as before the first reassignment. */
    CopiedBytes(Set<TopicPartitionReplica> existing, Map<TopicPartition, Integer> leaders) {
        this.senders = new HashMap<>(leaders);
        this.settled = new HashSet<>(existing);
    }

    /** @param inSync whether the replica was in the ISR before its size was read */
    synchronized void read(TopicPartitionReplica replica, long size, int leader, boolean inSync) {
        if (settled.contains(replica)) {
            return;
        }
        long gained = Math.max(0, size - sizes.getOrDefault(replica, 0L));
        sizes.put(replica, size);
        received.merge(replica.brokerId(), gained, Long::sum);
        TopicPartition partition = new TopicPartition(replica.topic(), replica.partition());
        // A new replica that leads already has its last bytes from the leader before it.
        if (leader != replica.brokerId()) {
            senders.put(partition, leader);
        }
        sent.merge(senders.getOrDefault(partition, leader), gained, Long::sum);
        if (inSync) {
            settled.add(replica);
        }
    }

    /** Of a receiver and a sender with equal bytes, the receiver. */
    synchronized DrainOutcome.Traffic busiest() {
        return Stream.concat(traffic(received, true), traffic(sent, false))
                .reduce(
                        new DrainOutcome.Traffic(Node.noNode().id(), true, 0),
                        (most, next) -> next.bytes() > most.bytes() ? next : most);
    }

    private static Stream<DrainOutcome.Traffic> traffic(Map<Integer, Long> bytes, boolean received) {
        return bytes.entrySet().stream()
                .map(each -> new DrainOutcome.Traffic(each.getKey(), received, each.getValue()));
    }
}
