package io.regent.broker.group;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Table;
import io.regent.kafka4.coordinator.group.generated.OffsetCommitKey;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The unfinished writers of committed offsets, by key and by group. A writer is any number that identifies it, such as
 * a producer id. No lookup scans other groups. Not thread-safe.
 */
final class OffsetWriters {
    private final Table<String, OffsetCommitKey, Set<Long>> writers = HashBasedTable.create();

    void add(OffsetCommitKey key, long writer) {
        writers.row(key.group()).computeIfAbsent(key, first -> new HashSet<>()).add(writer);
    }

    /** @return whether the key had this writer */
    boolean remove(OffsetCommitKey key, long writer) {
        Set<Long> ofKey = writers.get(key.group(), key);
        if (ofKey == null || !ofKey.remove(writer)) {
            return false;
        }
        if (ofKey.isEmpty()) {
            removeAll(key);
        }
        return true;
    }

    void removeAll(OffsetCommitKey key) {
        writers.remove(key.group(), key);
    }

    boolean contains(OffsetCommitKey key) {
        return writers.contains(key.group(), key);
    }

    boolean contains(OffsetCommitKey key, long writer) {
        return contains(key) && writers.get(key.group(), key).contains(writer);
    }

    boolean containsGroup(String group) {
        return writers.containsRow(group);
    }

    List<OffsetCommitKey> keysOf(String group) {
        return List.copyOf(writers.row(group).keySet());
    }
}
