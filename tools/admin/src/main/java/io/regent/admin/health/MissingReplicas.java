package io.regent.admin.health;

import com.google.common.collect.Maps;
import io.regent.admin.connect.ClusterClient;
import io.regent.admin.connect.Contact;
import io.regent.broker.metadata.PartitionMetadata;
import io.regent.broker.replica.control.MissingLogs;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.requests.ElectLeadersRequest;

/**
 * The partitions that a running broker keeps offline as its {@link MissingLogs}. Immutable.
 *
 * @param brokers the broker of each partition's only replica
 */
public record MissingReplicas(Map<TopicPartition, Node> brokers) {

    /** The first version with unclean elections. */
    private static final short ELECTION_VERSION = 1;

    /** Asks the running brokers that have an offline replica of one of these partitions without a leader. */
    public static MissingReplicas read(ClusterClient cluster, Map<TopicPartition, PartitionMetadata> partitions) {
        Map<TopicPartition, Node> brokers = new HashMap<>();
        for (Node broker : cluster.contact().brokers()) {
            Set<TopicPartition> offline = Maps.filterValues(
                            partitions,
                            state -> !state.hasLeader()
                                    && state.offlineReplicas().contains(broker.id()))
                    .keySet();
            if (!offline.isEmpty()) {
                Set<String> topics = new BrokerDetails(
                                broker, cluster.destination().settings())
                        .obstacles().join().stream()
                                .filter(finding -> finding.code().equals(MissingLogs.FINDING.code()))
                                .flatMap(finding -> finding.topics().stream())
                                .collect(Collectors.toSet());
                offline.stream()
                        .filter(name -> topics.contains(name.topic()))
                        .forEach(name -> brokers.put(name, broker));
            }
        }
        return new MissingReplicas(Map.copyOf(brokers));
    }

    Optional<Integer> brokerOf(TopicPartition partition) {
        return Optional.ofNullable(brokers.get(partition)).map(Node::id);
    }

    /**
     * Has the brokers start these partitions with empty logs. The responses say nothing about that, since only the
     * controller can elect the leaders.
     */
    public void giveUp(ClusterClient cluster) {
        brokers.keySet().stream()
                .collect(Collectors.groupingBy(brokers::get))
                .forEach((broker, partitions) -> cluster.send(
                        Contact.addressOf(broker),
                        new ElectLeadersRequest.Builder(ElectionType.UNCLEAN, partitions, 0).build(ELECTION_VERSION)));
    }
}
