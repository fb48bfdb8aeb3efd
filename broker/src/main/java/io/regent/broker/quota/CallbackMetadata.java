package io.regent.broker.quota;

import io.regent.broker.metadata.MetadataCache;
import io.regent.broker.metadata.MetadataSnapshot;
import io.regent.broker.metadata.TopicMetadata;
import io.regent.broker.plugin.PluginFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.server.quota.ClientQuotaCallback;

/** Shows a quota plug-in the cluster after each change, since its quotas may depend on who leads which partitions. */
public record CallbackMetadata(ClientQuotaCallback callback, String clusterId, ListenerName listener)
        implements MetadataCache.Listener {
    @Override
    public void onUpdate(MetadataSnapshot now, Set<TopicPartition> deleted) {
        List<PartitionInfo> partitions = new ArrayList<>();
        for (TopicMetadata topic : now.topics()) {
            topic.partitions()
                    .forEach(partition -> partitions.add(new PartitionInfo(
                            topic.name(),
                            partition.partition(),
                            node(now, partition.leader()),
                            nodes(now, partition.replicas()),
                            nodes(now, partition.isr()),
                            nodes(now, partition.offlineReplicas()))));
        }
        show(new Cluster(
                clusterId,
                now.aliveBrokers().stream()
                        .flatMap(broker -> broker.node(listener.value()).stream())
                        .toList(),
                partitions,
                Set.of(),
                now.topicNames().stream().filter(Topic::isInternal).collect(Collectors.toSet()),
                now.node(now.controllerId().orElse(-1), listener).orElse(null)));
    }

    private void show(Cluster cluster) {
        try {
            callback.updateClusterMetadata(cluster);
        } catch (PluginFailure logged) {
            // The next update shows the whole cluster again.
        }
    }

    private Node[] nodes(MetadataSnapshot now, List<Integer> ids) {
        return ids.stream().map(id -> node(now, id)).toArray(Node[]::new);
    }

    private Node node(MetadataSnapshot now, int id) {
        return now.node(id, listener).orElseGet(() -> new Node(id, "", -1));
    }
}
