package io.regent.controller.decision;

import io.regent.metadata.ClusterDelta;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.LeaderClaims;
import io.regent.metadata.PartitionGroup;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.TopicId;
import io.regent.metadata.TopicImage;
import io.regent.metadata.znode.LeaderClaimsZnode;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Makes the writes that store the claims of one decision. A partition's claims go into the same commit as its state. A group whose
 * partitions are spread over several commits is written with each, and has the old claims of the partitions that come later. Its
 * results are pure; used by one thread.
 */
final class ClaimWrites {

    private final ClusterImage before;
    private final ClusterImage after;

    /** The changed groups that no commit has written yet. */
    private final SortedSet<PartitionGroup> unwritten;

    /** The groups of the open commit. */
    private final SortedSet<PartitionGroup> open = new TreeSet<>();

    /** The partitions whose new claims are in the open commit or an earlier one, by topic. */
    private final Map<String, BitSet> added = new HashMap<>();

    /** Whether a group that was written still has a znode. */
    private final Map<PartitionGroup, Boolean> exists = new HashMap<>();

    ClaimWrites(ClusterDelta delta) {
        this.before = delta.before();
        this.after = delta.after();
        this.unwritten = new TreeSet<>(after.storesClaims() ? delta.claimGroups() : Set.of());
    }

    /** Deletes the znodes from before a term of another controller, whose claims are void. Called before any entry is added. */
    List<Write> deleteVoid() {
        List<Write> deletes = new ArrayList<>();
        if (!before.knownBrokers().isKept()) {
            for (PartitionGroup group : unwritten) {
                if (before.hasClaims(group)
                        && before.numbersWithClaims(group).findAny().isEmpty()) {
                    deletes.add(new Write.Delete(LeaderClaimsZnode.path(group), Write.ANY_VERSION));
                    exists.put(group, false);
                }
            }
        }
        return deletes;
    }

    /** Whether the partition's entry must be written: its claims have changed, or the state that they belong to. */
    boolean concerns(PartitionId partition) {
        LeaderClaims claims = after.claims(partition);
        return after.storesClaims()
                && (!claims.equals(before.claims(partition))
                        || (!claims.isEmpty() && !after.state(partition).equals(before.state(partition))));
    }

    /** Whether there is any entry, before or after the decision. */
    boolean hasAny() {
        return after.storesClaims() && (before.hasClaims() || after.hasClaims());
    }

    /** Whether the open commit writes this group already. */
    boolean isOpen(PartitionGroup group) {
        return open.contains(group);
    }

    /** The most bytes that the write of this group takes. */
    int maxBytes(PartitionGroup group) {
        int entries = Math.min(PartitionGroup.SIZE, (int) numbers(group).count());
        int replicas = Math.max(mostReplicas(before, group), mostReplicas(after, group));
        return Write.OVERHEAD_BYTES
                + LeaderClaimsZnode.path(group).length()
                + LeaderClaimsZnode.maxBytes(entries, replicas);
    }

    private static int mostReplicas(ClusterImage image, PartitionGroup group) {
        return image.topic(group.topic()).map(TopicImage::mostReplicas).orElse(0);
    }

    /** Adds the partition's new entry to the open commit. */
    void add(PartitionId partition) {
        addedOf(partition.topic()).set(partition.partition());
        open.add(PartitionGroup.of(partition));
    }

    /** The groups that changed without a partition of this decision: those of deleted topics, and those with outdated entries. */
    List<PartitionGroup> rest() {
        return List.copyOf(unwritten);
    }

    /** Adds all of a group to the open commit. */
    void addAll(PartitionGroup group) {
        numbers(group).forEach(addedOf(group.topic())::set);
        open.add(group);
    }

    /** The writes of the open commit, after which the next one is open. */
    List<Write> close() {
        List<Write> writes = new ArrayList<>();
        for (PartitionGroup group : open) {
            String path = LeaderClaimsZnode.path(group);
            LeaderClaimsZnode.Content content = content(group);
            boolean existed = exists.getOrDefault(group, before.hasClaims(group));
            if (!content.entries().isEmpty()) {
                byte[] data = LeaderClaimsZnode.encode(content);
                writes.add(existed ? new Write.Set(path, data, Write.ANY_VERSION) : new Write.Create(path, data));
            } else if (existed) {
                writes.add(new Write.Delete(path, Write.ANY_VERSION));
            }
            exists.put(group, !content.entries().isEmpty());
            if (after.topic(group.topic()).isPresent()) {
                unwritten.remove(group);
            }
        }
        open.clear();
        return writes;
    }

    private BitSet addedOf(String topic) {
        return added.computeIfAbsent(topic, name -> new BitSet());
    }

    /** The partitions that have claims before the decision, followed by those that have claims after it. */
    private IntStream numbers(PartitionGroup group) {
        return IntStream.concat(before.numbersWithClaims(group), after.numbersWithClaims(group));
    }

    private LeaderClaimsZnode.Content content(PartitionGroup group) {
        List<LeaderClaimsZnode.Entry> entries = new ArrayList<>();
        BitSet isAdded = addedOf(group.topic());
        for (int number : numbers(group).sorted().distinct().toArray()) {
            PartitionId partition = new PartitionId(group.topic(), number);
            ClusterImage image = isAdded.get(number) ? after : before;
            PartitionState state = image.state(partition);
            LeaderClaims claims = image.claims(partition);
            if (!claims.isEmpty()) {
                entries.add(new LeaderClaimsZnode.Entry(number, state.version(), state.controllerEpoch(), claims));
            }
        }
        return new LeaderClaimsZnode.Content(
                after.topic(group.topic()).map(TopicImage::id).orElse(TopicId.NONE), entries);
    }
}
