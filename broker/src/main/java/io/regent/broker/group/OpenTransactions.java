package io.regent.broker.group;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.coordinator.group.CoordinatorRecord;
import org.apache.kafka.coordinator.group.generated.GroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;

/**
 * The groups that have offsets in an open transaction, by producer id. The clean-up of groups without members does not
 * look for them: a group that it deleted would lose the offsets when the transaction is committed (KAFKA-19163).
 *
 * <p>Used by the partition's events only.
 */
final class OpenTransactions {
    private final Map<Long, Set<String>> groups = new HashMap<>();

    void add(long producerId, CoordinatorRecord offset) {
        if (offset.key().message() instanceof OffsetCommitKey key) {
            groups.computeIfAbsent(producerId, id -> new HashSet<>()).add(key.group());
        }
    }

    void end(long producerId) {
        groups.remove(producerId);
    }

    /** Leaves out the deletions of groups that have offsets in an open transaction. */
    List<CoordinatorRecord> spare(List<CoordinatorRecord> deletions) {
        return groups.isEmpty()
                ? deletions
                : deletions.stream()
                        .filter(deletion -> !deletesOpenGroup(deletion))
                        .toList();
    }

    private boolean deletesOpenGroup(CoordinatorRecord deletion) {
        return deletion.key().message() instanceof GroupMetadataKey key && haveOffsetsOf(key.group());
    }

    boolean haveOffsetsOf(String group) {
        return groups.values().stream().anyMatch(open -> open.contains(group));
    }
}
