package io.regent.controller.event;

import io.regent.metadata.ClusterImage;
import io.regent.metadata.ImageEditor;
import io.regent.metadata.KnownBrokers;
import io.regent.metadata.LeaderClaims;
import io.regent.metadata.Operations;
import io.regent.metadata.PartitionGroup;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import io.regent.metadata.StateZxids;
import io.regent.metadata.TopicImage;
import io.regent.metadata.znode.LeaderClaimsZnode;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What ZooKeeper holds for a new term about earlier ones, besides the image. Another controller may have changed partition states since
 * any of it was written. Immutable.
 *
 * @param operations what controllers have stored of them: neither marks nor a head
 * @param isWritable whether the znodes of known brokers and claims exist, so that the term can keep them current
 */
public record StoredHistory(
        KnownBrokers knownBrokers,
        SortedMap<PartitionGroup, LeaderClaimsZnode.Content> claims,
        StateZxids stateZxids,
        Operations operations,
        boolean isWritable) {

    /** Nothing is known, and nothing is stored. */
    public static final StoredHistory NONE =
            new StoredHistory(KnownBrokers.NONE, new TreeMap<>(), StateZxids.NONE, Operations.NONE, false);

    public StoredHistory {
        claims = Collections.unmodifiableSortedMap(new TreeMap<>(claims));
    }

    public StoredHistory with(StateZxids zxids) {
        return new StoredHistory(knownBrokers, claims, zxids, operations, isWritable);
    }

    /** The image with the known brokers, the progress of the plan, and with those claims that still hold. */
    public ClusterImage addTo(ClusterImage loaded) {
        ImageEditor editor = loaded.edit().loadKnownBrokers(knownBrokers, isWritable);
        editor.setOperations(operations
                .withMarks(loaded.marks())
                .withHead(loaded.operations().head()));
        claims.forEach((group, content) -> editor.loadClaims(group, valid(loaded, group, content)));
        return editor.image();
    }

    /** Marks each claims znode that is empty or has outdated entries, so that it is deleted or rewritten. */
    public void removeOutdated(ImageEditor editor, ClusterImage image) {
        claims.forEach((group, content) -> {
            if (content.entries().isEmpty()
                    || !content.entries().stream().allMatch(entry -> isCurrent(image, group, content, entry))) {
                editor.rewriteClaims(group);
            }
        });
    }

    private static SortedMap<Integer, LeaderClaims> valid(
            ClusterImage image, PartitionGroup group, LeaderClaimsZnode.Content content) {
        SortedMap<Integer, LeaderClaims> valid = new TreeMap<>();
        for (LeaderClaimsZnode.Entry entry : content.entries()) {
            PartitionId partition = new PartitionId(group.topic(), entry.partition());
            LeaderClaims claims = isCurrent(image, group, content, entry)
                    ? entry.claims()
                    : doubtsOnly(image, partition, entry.claims());
            if (!claims.isEmpty() && PartitionGroup.of(partition).equals(group)) {
                valid.put(entry.partition(), claims);
            }
        }
        return valid;
    }

    private static boolean isCurrent(
            ClusterImage image,
            PartitionGroup group,
            LeaderClaimsZnode.Content content,
            LeaderClaimsZnode.Entry entry) {
        PartitionState state = image.state(new PartitionId(group.topic(), entry.partition()));
        // The topic may have got its id since. A later topic of this name has states of another controller epoch.
        boolean mayBeSameTopic = !content.topicId().isPresent()
                || image.topic(group.topic()).map(TopicImage::id).equals(Optional.of(content.topicId()));
        return mayBeSameTopic
                && state.exists()
                && state.version() == entry.partitionEpoch()
                && state.controllerEpoch() == entry.controllerEpoch();
    }

    /** A doubt can only make an election more careful, so it outlives a change of the state, until the partition has a leader. */
    private static LeaderClaims doubtsOnly(ClusterImage image, PartitionId partition, LeaderClaims stored) {
        PartitionState state = image.state(partition);
        boolean isUnreadable = state.isUnreadable()
                || image.topic(partition.topic())
                        .filter(TopicImage::isUnreadable)
                        .isPresent();
        Replicas doubtful = stored.doubtful()
                .filter(id -> isUnreadable || (!state.hasLeader() && state.isr().contains(id)));
        return new LeaderClaims(Replicas.NONE, Replicas.NONE, doubtful);
    }
}
