package io.regent.broker.group;

import com.google.common.collect.Iterables;
import io.regent.broker.budget.StateBudget;
import io.regent.broker.group.records.GroupRecords;
import io.regent.broker.group.records.RecordHeap;
import io.regent.broker.group.settings.GroupKeys;
import io.regent.common.ExpiryClock;
import io.regent.kafka4.common.errors.ApiException;
import io.regent.kafka4.common.errors.CoordinatorLoadInProgressException;
import io.regent.kafka4.common.errors.GroupMaxSizeReachedException;
import io.regent.kafka4.common.protocol.ApiMessage;
import io.regent.kafka4.coordinator.common.runtime.CoordinatorRecord;
import io.regent.kafka4.coordinator.group.generated.GroupMetadataKey;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Accounts for the live records of one partition's modern groups, and refuses growth beyond the {@link StateBudget}.
 * Used by the partition's events only.
 */
final class GroupMemory {
    /**
     * An existing group may always return to its former size, and exceed that by this share of the budget. The margin
     * is for members that were away during the load, and for those that return before their old sessions have ended.
     */
    private static final int SHARE_OF_MARGIN = 16;

    private static final class Account {
        final Map<ApiMessage, Long> bytes = new HashMap<>();

        /** The size of the members, their subscriptions and the topology, without assignments. */
        long chosenBytes;

        /** The highest {@link #chosenBytes} that was loaded, or for which the budget had room. */
        long grantedBytes;

        /** When a record of the group was last appended or loaded. */
        long changedMs;

        long growth(Stream<CoordinatorRecord> changes) {
            return changes.mapToLong(change -> RecordHeap.bytesOf(change) - bytes.getOrDefault(change.key(), 0L))
                    .sum();
        }
    }

    private final StateBudget budget;
    private final ExpiryClock clock;
    private final Map<String, Account> accounts = new HashMap<>();
    private long inheritedBytes;

    GroupMemory(StateBudget budget, ExpiryClock clock) {
        this.clock = clock;
        this.budget = budget;
    }

    static StateBudget newBudget(long configuredBytes) {
        return new StateBudget(
                "consumer and streams groups",
                "Delete unused groups with 'regent group delete', or raise the heap or " + GroupKeys.MAX_BYTES + ".",
                configuredBytes);
    }

    /** Whether the log has live records of a modern group with this id. */
    boolean isModern(String group) {
        return accounts.containsKey(group);
    }

    /** Whether this is a modern group of which a record was appended or loaded within the given time. */
    boolean hasChangedWithin(String group, long durationMs) {
        return isModern(group) && clock.earlierMs() - accounts.get(group).changedMs < durationMs;
    }

    /** The keys of a modern group's live records. Members follow their assignments, as their tombstones must. */
    List<ApiMessage> keysOf(String group) {
        return accounts.getOrDefault(group, new Account()).bytes.keySet().stream()
                .sorted(Comparator.comparing(key -> GroupRecords.isChosenByClient(CoordinatorRecord.tombstone(key))))
                .toList();
    }

    /**
     * The error for a group's changes that do not fit. Members that have joined must be able to rebalance and leave, so
     * only what a client adds is refused. The client of an existing group gets an error that it retries, since it may
     * replace a member whose session has yet to end.
     */
    Optional<ApiException> refusalOf(String group, List<CoordinatorRecord> changes) {
        if (!Iterables.any(changes, GroupRecords::isChosenByClient)) {
            return Optional.empty();
        }
        // Count only the last record of each key: a returning static member's record is written twice.
        Map<ApiMessage, CoordinatorRecord> last = new HashMap<>();
        changes.forEach(change -> last.put(change.key(), change));
        boolean wasClassic = last.remove(new GroupMetadataKey().setGroup(group)) != null;
        Account account = accounts.getOrDefault(group, new Account());
        long added = account.growth(last.values().stream().filter(GroupRecords::isChosenByClient));
        if (added <= 0) {
            return Optional.empty();
        }
        long growth = account.growth(last.values().stream());
        boolean exists = wasClassic || isModern(group);
        boolean withinMargin =
                account.chosenBytes + added - account.grantedBytes <= budget.maxBytes() / SHARE_OF_MARGIN;
        if (budget.hasRoom(growth) || (exists && withinMargin && budget.isBelowCeiling(growth))) {
            return Optional.empty();
        }
        budget.refusals().incrementAndGet();
        String reason = "The consumer and streams groups of this broker would exceed their " + budget.maxBytes()
                + " bytes of memory. Delete unused groups, or raise " + GroupKeys.MAX_BYTES + " and the heap.";
        return Optional.of(
                exists ? new CoordinatorLoadInProgressException(reason) : new GroupMaxSizeReachedException(reason));
    }

    /** Must be called for every record that is loaded. */
    void inherit(CoordinatorRecord stored) {
        long bytes = RecordHeap.bytesOf(stored);
        inheritedBytes += bytes;
        budget.inheritedBytes().addAndGet(bytes);
        account(stored, true);
    }

    /** Must be called for every record that is appended. */
    void add(CoordinatorRecord change) {
        account(change, false);
    }

    private void account(CoordinatorRecord change, boolean isInherited) {
        GroupRecords.modernGroupOf(change).ifPresent(group -> {
            Account account = accounts.computeIfAbsent(group, first -> new Account());
            account.changedMs = clock.laterMs();
            long after = RecordHeap.bytesOf(change);
            Long before = after == 0 ? account.bytes.remove(change.key()) : account.bytes.put(change.key(), after);
            long growth = after - Objects.requireNonNullElse(before, 0L);
            if (GroupRecords.isChosenByClient(change)) {
                account.chosenBytes += growth;
            }
            if (isInherited || budget.hasRoom(growth)) {
                account.grantedBytes = Math.max(account.grantedBytes, account.chosenBytes);
            }
            budget.usedBytes().addAndGet(growth);
            if (account.bytes.isEmpty()) {
                accounts.remove(group);
            }
        });
    }

    void release() {
        accounts.values().stream()
                .flatMap(account -> account.bytes.values().stream())
                .forEach(bytes -> budget.usedBytes().addAndGet(-bytes));
        accounts.clear();
        budget.inheritedBytes().addAndGet(-inheritedBytes);
        inheritedBytes = 0;
    }
}
