package io.regent.controller.status;

import io.regent.metadata.Assignment;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.TopicDeletion;
import io.regent.metadata.TopicImage;

/** The numbers that the metrics show of an image. */
record ImageCounts(
        int liveBrokers,
        int partitions,
        int offlinePartitions,
        int imbalancedPartitions,
        int topicsToDelete,
        int replicasToDelete,
        int topicsIneligibleToDelete,
        int replicasIneligibleToDelete) {

    /** Counts each image once for all gauges, since 200,000 partitions take milliseconds. Any thread. */
    static final class Cache {
        private ClusterImage counted = ClusterImage.EMPTY;
        private ImageCounts counts = count(ClusterImage.EMPTY);

        // Compares by identity: a deep comparison takes longer than counting again.
        @SuppressWarnings("ReferenceEquality")
        synchronized ImageCounts of(ClusterImage image) {
            if (image != counted) {
                counts = count(image);
                counted = image;
            }
            return counts;
        }
    }

    /** As in Kafka, partitions of topics that are being deleted count neither as offline nor as imbalanced. */
    static ImageCounts count(ClusterImage image) {
        int partitions = 0;
        int offline = 0;
        int imbalanced = 0;
        for (TopicImage topic : image.topics()) {
            boolean stays = !image.isBeingDeleted(topic.name());
            for (int number = 0; number < topic.partitionCount(); number++) {
                if (!topic.hasPartition(number)) {
                    continue;
                }
                partitions++;
                PartitionState state = topic.state(number);
                if (stays && !isOnline(image, topic, number)) {
                    offline++;
                }
                if (stays && state.leader() != topic.assignment(number).preferredLeader()) {
                    imbalanced++;
                }
            }
        }
        Deletions deletions = new Deletions(image);
        return new ImageCounts(
                image.brokers().size(),
                partitions,
                offline,
                imbalanced,
                deletions.topics,
                deletions.replicas,
                deletions.ineligibleTopics,
                deletions.ineligibleReplicas);
    }

    private static boolean isOnline(ClusterImage image, TopicImage topic, int number) {
        PartitionState state = topic.state(number);
        return state.hasLeader() && image.isReplicaOnline(state.leader(), new PartitionId(topic.name(), number));
    }

    /**
     * The topics and replicas that are still to be deleted. As in Kafka, an offline replica and its topic are
     * ineligible until the replica is online again.
     */
    private static final class Deletions {
        private int topics;
        private int replicas;
        private int ineligibleTopics;
        private int ineligibleReplicas;

        Deletions(ClusterImage image) {
            image.deletions()
                    .forEach((name, deletion) -> image.topic(name).ifPresent(topic -> {
                        int ineligibleBefore = ineligibleReplicas;
                        for (int number = 0; number < topic.partitionCount(); number++) {
                            count(image, deletion, new PartitionId(name, number), topic.assignment(number));
                        }
                        topics++;
                        ineligibleTopics += ineligibleReplicas > ineligibleBefore ? 1 : 0;
                    }));
        }

        private void count(ClusterImage image, TopicDeletion deletion, PartitionId partition, Assignment assignment) {
            for (int broker : assignment.replicas().toList()) {
                if (!deletion.isConfirmed(broker, partition.partition())) {
                    replicas++;
                    ineligibleReplicas += image.isReplicaOnline(broker, partition) ? 0 : 1;
                }
            }
        }
    }
}
