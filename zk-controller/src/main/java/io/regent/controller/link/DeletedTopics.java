package io.regent.controller.link;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.regent.controller.core.decision.Announcements;
import io.regent.metadata.ClusterImage;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The deletions of topics that were announced in one term, numbered from 0, and how many of them each broker has
 * confirmed. A broker keeps its metadata when it registers again, and the complete state names no topic that is gone,
 * so its next channel takes the missed deletions from here. Any thread.
 */
final class DeletedTopics {

    /** Older deletions are forgotten. A Kafka broker that has missed those lists their topics until it restarts. */
    static final int MAX_PARTITIONS = 200_000;

    /** A topic takes about 2 KB here, however few partitions it has. */
    static final int MAX_TOPICS = 10_000;

    /** Each image has only the deleted topic. */
    @GuardedBy("this")
    private final TreeMap<Long, ClusterImage> deletions = new TreeMap<>();

    @GuardedBy("this")
    private final Map<Integer, Long> confirmed = new HashMap<>();
    /** The recorded deletions that have not ended. */
    @GuardedBy("this")
    private final Set<String> underWay = new HashSet<>();

    @GuardedBy("this")
    private long count;

    @GuardedBy("this")
    private int partitions;

    /** Records the deletions that this announcement is the first to name; returns how many the term has had. */
    synchronized long record(Announcements announcements) {
        ClusterImage image = announcements.image();
        Set<String> names = image.deletions().keySet();
        underWay.retainAll(names);
        for (String name : names) {
            if (!underWay.contains(name)
                    && announcements.updateMetadata().values().stream().anyMatch(named -> named.sizeOf(name) > 0)) {
                underWay.add(name);
                image.topic(name).ifPresent(topic -> add(ClusterImage.of(List.of(), List.of(topic), Set.of(name))));
            }
        }
        return count;
    }

    @GuardedBy("this")
    private void add(ClusterImage deletion) {
        deletions.put(count++, deletion);
        partitions += deletion.partitionCount();
        while (partitions > MAX_PARTITIONS || deletions.size() > MAX_TOPICS) {
            partitions -= deletions.pollFirstEntry().getValue().partitionCount();
        }
    }

    /** The deletions with numbers in this range, without its end. */
    synchronized List<ClusterImage> between(long from, long to) {
        return from >= to ? List.of() : List.copyOf(deletions.subMap(from, to).values());
    }

    /**
     * How many deletions the broker has confirmed; none if it is new in this term, since it may have been away when the
     * term began.
     */
    synchronized long confirmedBy(int brokerId) {
        return confirmed.getOrDefault(brokerId, 0L);
    }

    synchronized void confirm(int brokerId, long upTo) {
        confirmed.merge(brokerId, upTo, Math::max);
    }
}
