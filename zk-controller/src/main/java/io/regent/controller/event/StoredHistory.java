package io.regent.controller.event;

import io.regent.metadata.ClusterImage;
import io.regent.metadata.ImageEditor;
import io.regent.metadata.KnownBrokers;
import io.regent.metadata.LeaderClaims;
import io.regent.metadata.Operations;
import io.regent.metadata.PartitionGroup;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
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
        Operations operations,
        boolean isWritable) {

    /** Nothing is known, and nothing is stored. */
    public static final StoredHistory NONE =
            new StoredHistory(KnownBrokers.NONE, new TreeMap<>(), Operations.NONE, false);

    public StoredHistory {
        claims = Collections.unmodifiableSortedMap(new TreeMap<>(claims));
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

    /** Claims hold only through an unbroken series of Regent's terms. In such a series only a leader can have written the state since. */
    private SortedMap<Integer, LeaderClaims> valid(
            ClusterImage image, PartitionGroup group, LeaderClaimsZnode.Content content) {
        SortedMap<Integer, LeaderClaims> valid = new TreeMap<>();
        for (LeaderClaimsZnode.Entry entry : content.entries()) {
            PartitionId partition = new PartitionId(group.topic(), entry.partition());
            PartitionState state = image.state(partition);
            boolean isUnreadable = state.isUnreadable()
                    || image.topic(group.topic())
                            .filter(TopicImage::isUnreadable)
                            .isPresent();
            boolean holds =
                    isUnreadable || (isOfTopic(image, group, content) && state.version() >= entry.partitionEpoch());
            if (holds
                    && knownBrokers.isKept()
                    && !entry.claims().isEmpty()
                    && PartitionGroup.of(partition).equals(group)) {
                valid.put(entry.partition(), entry.claims());
            }
        }
        return valid;
    }

    private boolean isCurrent(
            ClusterImage image,
            PartitionGroup group,
            LeaderClaimsZnode.Content content,
            LeaderClaimsZnode.Entry entry) {
        PartitionState state = image.state(new PartitionId(group.topic(), entry.partition()));
        return knownBrokers.isKept()
                && !entry.claims().isEmpty()
                && isOfTopic(image, group, content)
                && state.exists()
                && state.version() == entry.partitionEpoch()
                && state.controllerEpoch() == entry.controllerEpoch();
    }

    /** A topic that had no id may have got one since. */
    private static boolean isOfTopic(ClusterImage image, PartitionGroup group, LeaderClaimsZnode.Content content) {
        return !content.topicId().isPresent()
                || image.topic(group.topic()).map(TopicImage::id).equals(Optional.of(content.topicId()));
    }
}
