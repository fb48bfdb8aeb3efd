package io.regent.controller.sim.check;

import io.regent.controller.sim.SimBroker;
import io.regent.controller.sim.SimNode;
import io.regent.controller.sim.SimWorld;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.message.UpdateMetadataRequestData.UpdateMetadataPartitionState;

/** Compares the metadata of the brokers with the image of Regent's controller. Once all is sent, they are equal. */
public final class MetadataViews {
    private record View(
            int leader,
            int leaderEpoch,
            int version,
            List<Integer> isr,
            List<Integer> replicas,
            List<Integer> offline) {
        static View of(UpdateMetadataPartitionState sent) {
            return new View(
                    sent.leader(),
                    sent.leaderEpoch(),
                    sent.zkVersion(),
                    sent.isr(),
                    sent.replicas(),
                    sent.offlineReplicas());
        }

        static View of(ClusterImage image, PartitionId partition) {
            PartitionState state = image.state(partition);
            Replicas replicas = image.assignment(partition).replicas();
            return new View(
                    state.leader(),
                    state.leaderEpoch(),
                    state.version(),
                    state.isr().toList(),
                    replicas.toList(),
                    replicas.filter(id -> !image.isReplicaOnline(id, partition)).toList());
        }
    }

    private MetadataViews() {}

    /** The differences on all running brokers that the controller can reach. */
    public static List<String> differences(SimWorld world) {
        return world.activeController().stream()
                .flatMap(active -> world.nodes().values().stream()
                        .filter(node -> node.isRunning() && world.canNotify(active, node))
                        .flatMap(node -> differences(active, node.broker()).stream()
                                .map(difference -> "the metadata of broker " + node.id() + " has " + difference)))
                .toList();
    }

    private static List<String> differences(SimNode active, SimBroker broker) {
        ClusterImage image = active.loop().status().image();
        List<String> differences = new ArrayList<>();
        Set<Integer> listed = new TreeSet<>(image.brokersInMetadata().keySet());
        listed.add(active.id());
        if (!broker.liveBrokers().equals(listed)) {
            differences.add("the brokers " + broker.liveBrokers() + " instead of " + listed);
        }
        if (!broker.controller().equals(OptionalInt.of(active.id()))) {
            differences.add("the controller " + broker.controller() + " instead of " + active.id());
        }
        for (TopicImage topic : image.topics()) {
            for (int number = 0; number < topic.partitionCount() && !image.isBeingDeleted(topic.name()); number++) {
                PartitionId partition = new PartitionId(topic.name(), number);
                Optional<View> known =
                        Optional.ofNullable(broker.metadata().get(partition)).map(View::of);
                if (topic.state(number).exists() && !known.equals(Optional.of(View.of(image, partition)))) {
                    differences.add(known + " for " + partition + " instead of " + View.of(image, partition));
                }
            }
        }
        return differences;
    }
}
