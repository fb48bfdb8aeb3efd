package io.regent.lab.compare;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.ActiveController;
import io.regent.admin.connect.BrokerProbe;
import io.regent.admin.connect.ZooKeeperView;
import io.regent.lab.drill.system.BrokerAddress;
import io.regent.lab.drill.system.ClusterUnderTest;
import io.regent.lab.node.KafkaClients;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.requests.MetadataResponse;

/**
 * Reads {@link StoredMetadata}: from ZooKeeper where its address is known, and otherwise from a broker. Writes nothing.
 */
final class MetadataReader {
    private static final int TIMEOUT_MS = 10_000;

    private MetadataReader() {}

    /** @throws CommandFailure when no broker responds, or ZooKeeper does not */
    static StoredMetadata read(ClusterUnderTest cluster, Optional<String> topic) {
        StoredMetadata known = fromAnyBroker(cluster.clients(), topic);
        if (known.isKRaft() || cluster.zooKeeper().isEmpty()) {
            return known;
        }
        try (ZooKeeperView znodes = ZooKeeperView.connect(
                cluster.zooKeeper().get(), TIMEOUT_MS, cluster.clientSettings().zooKeeper())) {
            List<Integer> epochs = IntStream.range(0, known.leaderEpochs().size())
                    .mapToObj(partition ->
                            znodes.stateOf(topic.orElseThrow(), partition).leaderEpoch())
                    .toList();
            return new StoredMetadata(known.brokers(), znodes.controller(), known.voters(), epochs);
        }
    }

    private static StoredMetadata fromAnyBroker(KafkaClients clients, Optional<String> topic) {
        List<BrokerAddress> brokers = Stream.of(clients.bootstrap().split(",", -1))
                .map(address -> BrokerAddress.parse("--against", address.strip()))
                .toList();
        String reason = "";
        for (BrokerAddress broker : brokers) {
            try (BrokerProbe probe = clients.probe(broker.host(), broker.port(), TIMEOUT_MS)) {
                return from(probe, topic);
            } catch (IOException e) {
                reason = Objects.requireNonNullElse(e.getMessage(), "the connection was closed");
            }
        }
        throw new CommandFailure("no broker responds at " + clients.bootstrap() + ": " + reason);
    }

    private static StoredMetadata from(BrokerProbe probe, Optional<String> topic) throws IOException {
        MetadataResponse metadata = probe.metadata(topic.stream().toList());
        SortedMap<Integer, Long> voters = new TreeMap<>();
        if (probe.isKRaft()) {
            probe.quorum()
                    .orElseThrow(() -> new IOException("DescribeQuorum names no leader"))
                    .currentVoters()
                    .forEach(voter -> voters.put(voter.replicaId(), voter.logEndOffset()));
        }
        List<Integer> epochs = metadata.topicMetadata().stream()
                .flatMap(found -> found.partitionMetadata().stream())
                .sorted(Comparator.comparingInt(MetadataResponse.PartitionMetadata::partition))
                .map(partition -> partition.leaderEpoch.orElse(ActiveController.UNKNOWN_EPOCH))
                .toList();
        return new StoredMetadata(metadata.brokersById().keySet(), probe.controller(), voters, epochs);
    }
}
