package io.regent.metadata;

import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.PMap;
import org.pcollections.PSet;

/**
 * The progress of a topic's deletion: which replicas have confirmed that their log is deleted. Immutable.
 *
 * <p>Not stored in ZooKeeper: a new term starts over, and replicas without a log confirm at once.
 *
 * @param deleted the id of the topic after its deletion, as long as its {@code /admin/delete_topics} znode may still
 *     exist; {@link TopicId#NONE} before
 */
public record TopicDeletion(PMap<Integer, PSet<Integer>> confirmedByBroker, TopicId deleted) {

    /** A requested deletion that no replica has confirmed yet. */
    public static final TopicDeletion REQUESTED = new TopicDeletion(HashTreePMap.empty(), TopicId.NONE);

    /** Whether this broker has confirmed the deletion of its replica. */
    public boolean isConfirmed(int brokerId, int partition) {
        return confirmedByBroker.getOrDefault(brokerId, HashTreePSet.empty()).contains(partition);
    }

    /** The progress after this broker has confirmed another partition. */
    public TopicDeletion confirm(int brokerId, int partition) {
        PSet<Integer> partitions = confirmedByBroker.getOrDefault(brokerId, HashTreePSet.empty());
        return new TopicDeletion(confirmedByBroker.plus(brokerId, partitions.plus(partition)), deleted);
    }

    /** The deletion once the topic with this id is gone. */
    public TopicDeletion done(TopicId topic) {
        return new TopicDeletion(HashTreePMap.empty(), topic);
    }
}
