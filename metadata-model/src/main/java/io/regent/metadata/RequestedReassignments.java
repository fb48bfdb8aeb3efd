package io.regent.metadata;

import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The content of {@code /admin/reassign_partitions}, with the id and version of the znode. Tools may replace the znode
 * at any time, and the controller must not overwrite requests that it has not read. Immutable.
 *
 * @param targets the target replicas by partition; empty if the znode does not exist or is unreadable, or if all
 *     reassignments are done
 * @param czxid the transaction that created the znode
 * @param version its {@code dataVersion}
 */
public record RequestedReassignments(Optional<SortedMap<PartitionId, Replicas>> targets, long czxid, int version) {

    /** The znode does not exist or is unreadable. */
    public static final RequestedReassignments NONE =
            new RequestedReassignments(Optional.empty(), -1, ZnodeCopy.ABSENT);

    public RequestedReassignments {
        targets = targets.map(orders -> Collections.unmodifiableSortedMap(new TreeMap<>(orders)));
    }

    /** The content of a znode as read. */
    public static RequestedReassignments read(SortedMap<PartitionId, Replicas> targets, long czxid, int version) {
        return new RequestedReassignments(Optional.of(targets), czxid, version);
    }

    /**
     * Whether this is newer than the other, which may include writes that are not confirmed yet. A missing znode always
     * counts as newer.
     */
    public boolean isNewerThan(RequestedReassignments known) {
        return targets.isEmpty() || czxid > known.czxid || (czxid == known.czxid && version > known.version);
    }

    /** The reassignments that remain: the znode is overwritten with them, or deleted if there are none. */
    public RequestedReassignments left(SortedMap<PartitionId, Replicas> rest) {
        return rest.isEmpty()
                ? new RequestedReassignments(Optional.empty(), czxid, version)
                : new RequestedReassignments(Optional.of(rest), czxid, version + 1);
    }
}
