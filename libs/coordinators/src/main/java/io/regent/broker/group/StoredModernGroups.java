package io.regent.broker.group;

import io.regent.kafka4.common.protocol.ApiMessage;
import io.regent.kafka4.coordinator.common.runtime.CoordinatorRecord;
import io.regent.kafka4.coordinator.group.generated.ConsumerGroupRegularExpressionValue;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The last value of each key of the modern groups in a log. The state machine expects their records in the order in
 * which it wrote them, but compaction removes some records, even during a load. So only this final state is replayed,
 * and no tombstone. Filled by the loader, then read by one event.
 */
final class StoredModernGroups {
    private final Map<String, Map<ApiMessage, CoordinatorRecord>> live = new LinkedHashMap<>();
    private final Set<ApiMessage> leftovers = new LinkedHashSet<>();
    private final Set<String> unreplicated = new HashSet<>();
    private long nextOffset;

    void add(String group, CoordinatorRecord change, long offset, boolean isReplicated) {
        Map<ApiMessage, CoordinatorRecord> records = live.computeIfAbsent(group, first -> new LinkedHashMap<>());
        leftovers.remove(change.key());
        records.remove(change.key());
        if (change.value() != null) {
            if (change.value().message() instanceof ConsumerGroupRegularExpressionValue resolved) {
                // The stored version refers to another broker's image of the topics. Version 0 makes
                // the group match its expression again.
                resolved.setVersion(0);
            }
            records.put(change.key(), change);
        } else if (records.isEmpty()) {
            live.remove(group);
        }
        if (!isReplicated) {
            unreplicated.add(group);
            nextOffset = offset + 1;
        }
    }

    /**
     * Drops a modern group because a later record made it a classic one. A broker that skips modern records leaves them
     * in the log.
     */
    void supersede(String group) {
        leftovers.addAll(Objects.requireNonNullElse(live.remove(group), Map.<ApiMessage, CoordinatorRecord>of())
                .keySet());
    }

    Set<String> groups() {
        return live.keySet();
    }

    Stream<CoordinatorRecord> records() {
        return live.values().stream().flatMap(records -> records.values().stream());
    }

    /** The tombstones that superseded groups lack. */
    List<CoordinatorRecord> missingTombstones() {
        return leftovers.stream().map(CoordinatorRecord::tombstone).toList();
    }

    /** The groups with records above the high watermark, all of which are below {@link #nextOffset}. */
    Set<String> unreplicated() {
        return unreplicated;
    }

    long nextOffset() {
        return nextOffset;
    }
}
