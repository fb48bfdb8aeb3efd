package io.regent.broker.group;

import io.regent.broker.budget.Creator;
import io.regent.broker.budget.StateBudget;
import io.regent.broker.group.records.ClassicHeap;
import io.regent.broker.group.records.RecordHeap;
import io.regent.common.Blocking;
import io.regent.kafka4.common.message.JoinGroupRequestData;
import io.regent.kafka4.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import io.regent.kafka4.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import io.regent.kafka4.coordinator.common.runtime.CoordinatorRecord;
import io.regent.kafka4.coordinator.group.Group;
import io.regent.kafka4.coordinator.group.GroupCoordinatorShard;
import io.regent.kafka4.coordinator.group.GroupMetadataManager;
import io.regent.kafka4.coordinator.group.classic.ClassicGroup;
import io.regent.kafka4.coordinator.group.generated.OffsetCommitKey;
import io.regent.kafka4.coordinator.group.generated.OffsetCommitValue;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetFetchResponse;
import org.apache.kafka.common.requests.RequestContext;

/**
 * Keeps one partition's classic groups, and the offsets of all its groups, within their {@link StateBudget}. Beyond the
 * budget new groups wait, and beyond its ceiling so do new members and first offsets. Nothing is ever dropped.
 *
 * <p>Classic groups change without records, and an account for each offset would itself take much memory. So the whole
 * partition is measured again whenever a share of it may have changed. That bounds both the error and the average work
 * for a request. Used by the partition's events only.
 */
final class ClassicMemory {
    /** The changes between two measurements, as a divisor of the partition's size. */
    private static final int SHARE_OF_CHANGES = 8;

    /** Further changes, as a divisor of the budget, so that a small partition is not measured for each commit. */
    private static final int SHARE_OF_SLACK = 1_024;

    /** A group whose members take this share of the budget may be leaking them, and leaves the reserve to others. */
    private static final int SHARE_OF_LARGE_GROUP = 4;

    /** A partition of this size is measured in about a millisecond, which is not worth a change of threads. */
    private static final long MAX_QUICK_BYTES = 1_000_000;

    private final StateBudget budget;
    private final GroupCoordinatorShard shard;
    private final GroupMetadataManager groups;
    private final GroupTimers timers;
    private final OpenTransactions transactions;
    private final Set<String> largeGroups = new HashSet<>();
    private long measuredBytes;
    private long inheritedBytes;
    private long changedBytes;
    private int measuredTimeouts;
    private boolean hasDeleted;

    ClassicMemory(StateBudget budget, GroupCoordinatorShard shard, GroupTimers timers, OpenTransactions transactions) {
        this.budget = budget;
        this.shard = shard;
        this.groups = ShardInternals.groupsOf(shard);
        this.timers = timers;
        this.transactions = transactions;
    }

    static StateBudget newBudget(long configuredBytes) {
        return new StateBudget(
                "classic groups and committed offsets",
                "Delete unused groups with 'regent group delete', or raise the heap or " + StateBudget.MAX_BYTES + ".",
                configuredBytes);
    }

    /** Must be called before a request that would create the group. Throws an error that clients retry. */
    void admitGroup(String id, RequestContext client) {
        if (groups.maybeGroup(id, GroupPartition.LATEST) == null) {
            admitIf(budget.hasRoom(0), client);
            changedBytes += ClassicHeap.ofEmptyGroup(id);
        }
    }

    /** Must be called before a classic join. Throws an error that clients retry. */
    void admitMember(JoinGroupRequestData join, RequestContext client) {
        Group group = groups.maybeGroup(join.groupId(), GroupPartition.LATEST);
        if (group instanceof ClassicGroup classic && addsMember(join, classic)) {
            admitIf(largeGroups.contains(join.groupId()) ? budget.hasRoom(0) : budget.isBelowCeiling(0), client);
        } else if (join.memberId().isEmpty()) {
            admitGroup(join.groupId(), client);
        }
        changedBytes += ClassicHeap.ofMember(join.memberId(), join.protocols());
    }

    private static boolean addsMember(JoinGroupRequestData join, ClassicGroup group) {
        return join.memberId().isEmpty()
                ? !group.hasStaticMember(join.groupInstanceId())
                : group.isPendingMember(join.memberId());
    }

    /** Must be called before offsets are written. Throws an error that clients retry. */
    void admitOffsets(List<CoordinatorRecord> offsets, RequestContext client) {
        if (!budget.isBelowCeiling(0)
                && offsets.stream().anyMatch(offset -> offset.key() instanceof OffsetCommitKey key && isNew(key))) {
            throw refusal(client);
        }
    }

    private boolean isNew(OffsetCommitKey key) {
        var topic = new OffsetFetchRequestTopics().setName(key.topic()).setPartitionIndexes(List.of(key.partition()));
        var request = new OffsetFetchRequestGroup().setGroupId(key.group()).setTopics(List.of(topic));
        return shard.fetchOffsets(request, GroupPartition.LATEST).topics().getFirst().partitions().stream()
                .anyMatch(offset -> offset.errorCode() == Errors.NONE.code()
                        && offset.committedOffset() == OffsetFetchResponse.INVALID_OFFSET);
    }

    private void admitIf(boolean fits, RequestContext client) {
        if (!fits) {
            throw refusal(client);
        }
        budget.admitted(Creator.of(client));
    }

    private RuntimeException refusal(RequestContext client) {
        budget.refused(Creator.of(client));
        // Sarama reports nothing when a commit gets one of the coordinator errors, but it reports a timeout.
        boolean isCommit = client.header.apiKey() == ApiKeys.OFFSET_COMMIT;
        return (isCommit ? Errors.REQUEST_TIMED_OUT : Errors.COORDINATOR_LOAD_IN_PROGRESS).exception();
    }

    /** Must be called for every record that is replayed after the load. */
    void replayed(CoordinatorRecord change) {
        if (change.value() == null) {
            hasDeleted = true;
            changedBytes += ClassicHeap.GROUP_BYTES;
        } else if (change.value().message() instanceof OffsetCommitValue offset) {
            changedBytes += ClassicHeap.OFFSET_BYTES + offset.metadata().length();
        }
    }

    /** Must be called when a classic group is stored, since it may have new assignments. */
    void stored(CoordinatorRecord group) {
        changedBytes += RecordHeap.bytesOf(group);
    }

    void measureIfMuchChanged() {
        if (changedBytes > measuredBytes / SHARE_OF_CHANGES + budget.maxBytes() / SHARE_OF_SLACK) {
            measure();
        }
    }

    /**
     * Notices even a small change that may have made room. Each member has a timeout, so their number shows a leave.
     */
    void settle() {
        if (hasDeleted || timers.size() != measuredTimeouts) {
            measure();
        } else {
            measureIfMuchChanged();
        }
    }

    /** Must be called at the end of the load, which is never refused. */
    void inherit() {
        measure();
        inheritedBytes = measuredBytes;
        budget.inheritedBytes().addAndGet(inheritedBytes);
    }

    private void measure() {
        // This visits every offset, and a request may have brought it to a network thread.
        if (measuredBytes + changedBytes > MAX_QUICK_BYTES) {
            Blocking.begins();
        }
        largeGroups.clear();
        long bytes = ClassicHeap.OFFSET_BYTES * transactions.offsetCount();
        for (String id : groups.groupIds()) {
            var all = new OffsetFetchRequestGroup().setGroupId(id).setTopics(null);
            bytes += ClassicHeap.ofOffsets(shard.fetchOffsets(all, GroupPartition.LATEST));
            if (groups.group(id) instanceof ClassicGroup classic) {
                long memberBytes = ClassicHeap.ofMembers(classic);
                bytes += ClassicHeap.ofEmptyGroup(id) + memberBytes;
                if (memberBytes > budget.maxBytes() / SHARE_OF_LARGE_GROUP) {
                    largeGroups.add(id);
                }
            }
        }
        budget.usedBytes().addAndGet(bytes - measuredBytes);
        measuredBytes = bytes;
        measuredTimeouts = timers.size();
        changedBytes = 0;
        hasDeleted = false;
    }

    void release() {
        budget.usedBytes().addAndGet(-measuredBytes);
        budget.inheritedBytes().addAndGet(-inheritedBytes);
    }
}
