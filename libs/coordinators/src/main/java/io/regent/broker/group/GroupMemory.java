package io.regent.broker.group;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Table;
import io.regent.kafka4.common.errors.GroupMaxSizeReachedException;
import io.regent.kafka4.common.protocol.ApiMessage;
import io.regent.kafka4.common.protocol.ObjectSerializationCache;
import io.regent.kafka4.coordinator.common.runtime.CoordinatorRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Estimates the heap of one partition's modern groups by their live records, and refuses growth beyond a budget. Used
 * by the partition's events only.
 */
final class GroupMemory {
    /** The fixed cost of a record in objects and map entries. */
    private static final int BYTES_PER_RECORD = 400;

    /**
     * The bytes of heap per byte of a record. A partition takes four bytes in a record, but a hash table's entry in
     * memory.
     */
    private static final int EXPANSION = 16;

    private static final int SHARE_OF_HEAP = 4;

    /** The memory limit that all partitions of a broker share, and how much of it is used. */
    record Budget(long maxBytes, AtomicLong usedBytes) {
        static Budget ofHeap() {
            return new Budget(Runtime.getRuntime().maxMemory() / SHARE_OF_HEAP, new AtomicLong());
        }
    }

    private final Budget budget;
    private final Table<String, ApiMessage, Long> bytes = HashBasedTable.create();

    GroupMemory(Budget budget) {
        this.budget = budget;
    }

    /** Whether the log has live records of a modern group with this id. */
    boolean isModern(String group) {
        return bytes.containsRow(group);
    }

    /** The keys of the live records of a modern group. */
    List<ApiMessage> keysOf(String group) {
        return List.copyOf(bytes.row(group).keySet());
    }

    /**
     * Members that have joined must be able to rebalance and leave, so only what a client adds is refused.
     *
     * @throws GroupMaxSizeReachedException if these changes add a member or enlarge a subscription, and exceed the
     *     budget
     */
    void requireRoom(List<CoordinatorRecord> changes) {
        // Count only the last record of each key: a returning static member's record is written twice.
        Map<ApiMessage, CoordinatorRecord> last = new HashMap<>();
        changes.forEach(change -> last.put(change.key(), change));
        boolean clientAdds = last.values().stream()
                        .filter(GroupRecords::isChosenByClient)
                        .mapToLong(this::growth)
                        .sum()
                > 0;
        if (clientAdds
                && budget.usedBytes().get()
                                + last.values().stream().mapToLong(this::growth).sum()
                        > budget.maxBytes()) {
            throw new GroupMaxSizeReachedException("The consumer and streams groups of this broker have reached their "
                    + budget.maxBytes() + " bytes of memory. Delete unused groups, or give the broker a larger heap.");
        }
    }

    /** Accounts for a record. Must be called for every record that is loaded or appended. */
    void add(CoordinatorRecord change) {
        GroupRecords.modernGroupOf(change).ifPresent(group -> {
            long after = bytesOf(change);
            Long before = after == 0 ? bytes.remove(group, change.key()) : bytes.put(group, change.key(), after);
            budget.usedBytes().addAndGet(after - Objects.requireNonNullElse(before, 0L));
        });
    }

    void release() {
        bytes.values().forEach(each -> budget.usedBytes().addAndGet(-each));
        bytes.clear();
    }

    private long growth(CoordinatorRecord change) {
        return GroupRecords.modernGroupOf(change)
                .map(group -> bytesOf(change) - Objects.requireNonNullElse(bytes.get(group, change.key()), 0L))
                .orElse(0L);
    }

    private static long bytesOf(CoordinatorRecord change) {
        if (change.value() == null) {
            return 0;
        }
        ObjectSerializationCache cache = new ObjectSerializationCache();
        return BYTES_PER_RECORD
                + change.key().size(cache, (short) 0)
                + (long) EXPANSION
                        * change.value().message().size(cache, change.value().version());
    }
}
