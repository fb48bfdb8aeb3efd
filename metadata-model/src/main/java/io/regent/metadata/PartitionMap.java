package io.regent.metadata;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * An immutable map from partitions to values. It is usually empty, but has an entry for every partition after a power
 * cut. So an entry is only a slot in the list of its {@link PartitionGroup}, and an {@link Editor} copies that list
 * once, however many slots it changes.
 */
public final class PartitionMap<V> {
    /** The lists are never changed. A partition without a value has null, and no list ends with null. */
    private final PMap<PartitionGroup, List<V>> groups;

    private PartitionMap(PMap<PartitionGroup, List<V>> groups) {
        this.groups = groups;
    }

    static <V> PartitionMap<V> empty() {
        return new PartitionMap<>(HashTreePMap.empty());
    }

    Optional<V> get(PartitionId partition) {
        return hasGroups() ? valueIn(slots(PartitionGroup.of(partition)), partition) : Optional.empty();
    }

    private boolean hasGroups() {
        return !groups.isEmpty();
    }

    /** The partitions that have a value, sorted. */
    List<PartitionId> partitions() {
        return groups.keySet().stream()
                .sorted()
                .flatMap(group -> numbers(group).mapToObj(number -> new PartitionId(group.topic(), number)))
                .toList();
    }

    /** The numbers of the group's partitions that have a value, ascending. */
    private IntStream numbers(PartitionGroup group) {
        List<V> slots = slots(group);
        return IntStream.range(0, slots.size())
                .filter(slot -> slots.get(slot) != null)
                .map(slot -> group.index() * PartitionGroup.SIZE + slot);
    }

    private List<V> slots(PartitionGroup group) {
        List<V> slots = groups.get(group);
        return slots == null ? List.of() : slots;
    }

    /** The partition's number may be negative, since it can come from a client. */
    private static <V> Optional<V> valueIn(List<V> slots, PartitionId partition) {
        int slot = partition.partition() % PartitionGroup.SIZE;
        return slot >= 0 && slot < slots.size() ? Optional.ofNullable(slots.get(slot)) : Optional.empty();
    }

    Editor<V> edit() {
        return new Editor<>(this);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof PartitionMap<?> that && groups.equals(that.groups);
    }

    @Override
    public int hashCode() {
        return groups.hashCode();
    }

    /**
     * Makes the next map. Reads see the edits so far. An edited group that has no value left is removed. Used by one
     * thread.
     */
    static final class Editor<V> {
        private final Map<PartitionGroup, List<V>> edited = new HashMap<>();
        private PartitionMap<V> base;

        private Editor(PartitionMap<V> base) {
            this.base = base;
        }

        Optional<V> get(PartitionId partition) {
            List<V> slots = edited.isEmpty() ? null : edited.get(PartitionGroup.of(partition));
            return slots == null ? base.get(partition) : valueIn(slots, partition);
        }

        /** Sets the partition's value, or removes it. */
        void set(PartitionId partition, Optional<V> value) {
            if (value.isPresent() || get(partition).isPresent()) {
                set(open(PartitionGroup.of(partition)), partition.partition(), value.orElse(null));
            }
        }

        private static <V> void set(List<V> slots, int number, V value) {
            int slot = number % PartitionGroup.SIZE;
            while (slots.size() <= slot) {
                slots.add(null);
            }
            slots.set(slot, value);
            while (!slots.isEmpty() && slots.getLast() == null) {
                slots.removeLast();
            }
        }

        void removeTopic(String topic) {
            Stream.concat(base.groups.keySet().stream(), edited.keySet().stream())
                    .filter(group -> group.topic().equals(topic))
                    .toList()
                    .forEach(group -> open(group).clear());
        }

        boolean mayHaveValues() {
            return base.hasGroups() || !edited.isEmpty();
        }

        private List<V> open(PartitionGroup group) {
            return edited.computeIfAbsent(group, any -> new ArrayList<>(base.slots(group)));
        }

        /** The map with all edits so far. The editor can still be used afterwards. */
        PartitionMap<V> build() {
            for (Map.Entry<PartitionGroup, List<V>> group : edited.entrySet()) {
                base = new PartitionMap<>(
                        group.getValue().isEmpty()
                                ? base.groups.minus(group.getKey())
                                : base.groups.plus(group.getKey(), group.getValue()));
            }
            edited.clear();
            return base;
        }
    }
}
