package io.regent.metadata;

import com.google.common.collect.Interner;
import com.google.common.collect.Interners;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * An immutable, ordered list of broker ids: a replica list or an ISR.
 *
 * <p>A cluster has hundreds of thousands of these but few different ones, so equal lists are the same object. Safe for
 * use by any thread.
 */
public final class Replicas {

    /**
     * Up to this many ids, comparing all pairs is the fastest check for duplicates. It runs for each list that is read.
     */
    private static final int SHORT_LIST = 32;

    private static final Interner<Replicas> INTERNER = Interners.newWeakInterner();

    /** Caches recent lists by hash, because the interner's lookup is usually the slowest part of creating a list. */
    private static final AtomicReferenceArray<Replicas> RECENT = new AtomicReferenceArray<>(1024);

    /** The empty list. */
    public static final Replicas NONE = of();

    private final int[] ids;
    /** Caches the result of {@link #alone()}. A race is harmless, because all threads compute equal values. */
    private volatile Assignment alone;

    private Replicas(int[] ids) {
        this.ids = ids;
    }

    private static Replicas interned(int[] ids) {
        int slot = Arrays.hashCode(ids) & (RECENT.length() - 1);
        Replicas recent = RECENT.get(slot);
        if (recent == null || !Arrays.equals(recent.ids, ids)) {
            recent = INTERNER.intern(new Replicas(ids));
            RECENT.set(slot, recent);
        }
        return recent;
    }

    /** Returns an {@link Assignment} of these replicas, with no adding or removing replicas. */
    Assignment alone() {
        Assignment made = alone;
        if (made == null) {
            made = Assignment.of(this, NONE, NONE);
            alone = made;
        }
        return made;
    }

    /** The list of these ids, in this order. Duplicates are kept; code that reads external input must reject them. */
    public static Replicas of(int... ids) {
        return interned(ids.clone());
    }

    /** The list of these ids, in the collection's order. */
    public static Replicas of(Collection<Integer> ids) {
        return interned(ids.stream().mapToInt(Integer::intValue).toArray());
    }

    /** How many ids are in the list. */
    public int size() {
        return ids.length;
    }

    /** Whether the list has no id. */
    public boolean isEmpty() {
        return ids.length == 0;
    }

    /** The id at this position, from 0. */
    public int get(int index) {
        return ids[index];
    }

    /** Whether this broker is in the list. */
    public boolean contains(int brokerId) {
        for (int id : ids) {
            if (id == brokerId) {
                return true;
            }
        }
        return false;
    }

    /** Whether each id of the other list is in this one. */
    public boolean containsAll(Replicas other) {
        for (int id : other.ids) {
            if (!contains(id)) {
                return false;
            }
        }
        return true;
    }

    /** Whether an id occurs twice. */
    public boolean hasDuplicates() {
        if (ids.length > SHORT_LIST) {
            return IntStream.of(ids).distinct().count() != ids.length;
        }
        for (int i = 1; i < ids.length; i++) {
            for (int j = 0; j < i; j++) {
                if (ids[i] == ids[j]) {
                    return true;
                }
            }
        }
        return false;
    }

    /** The ids for which the predicate holds, in this list's order. */
    public Replicas filter(IntPredicate predicate) {
        // Most calls keep all ids, and then allocate nothing.
        int count = 0;
        while (count < ids.length && predicate.test(ids[count])) {
            count++;
        }
        if (count == ids.length) {
            return this;
        }
        int[] kept = Arrays.copyOf(ids, ids.length - 1);
        for (int i = count + 1; i < ids.length; i++) {
            if (predicate.test(ids[i])) {
                kept[count++] = ids[i];
            }
        }
        return count == 0 ? NONE : interned(count == kept.length ? kept : Arrays.copyOf(kept, count));
    }

    /** This list without that id. */
    public Replicas without(int brokerId) {
        return filter(id -> id != brokerId);
    }

    /** This list without the ids of the other. */
    public Replicas without(Replicas other) {
        return filter(id -> !other.contains(id));
    }

    /** This list, followed by the ids of the other that are not in it. */
    public Replicas union(Replicas other) {
        if (containsAll(other)) {
            return this;
        }
        int[] all = Arrays.copyOf(ids, ids.length + other.ids.length);
        int count = ids.length;
        for (int id : other.ids) {
            if (!contains(id)) {
                all[count++] = id;
            }
        }
        return Arrays.equals(all, 0, count, other.ids, 0, other.ids.length)
                ? other
                : interned(Arrays.copyOf(all, count));
    }

    /** The ids in order. */
    public IntStream stream() {
        return IntStream.of(ids);
    }

    /** The ids in order, as a list of boxed values. */
    public List<Integer> toList() {
        return stream().boxed().collect(Collectors.toUnmodifiableList());
    }

    @Override
    public boolean equals(Object other) {
        return this == other || (other instanceof Replicas that && Arrays.equals(ids, that.ids));
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(ids);
    }

    @Override
    public String toString() {
        return Arrays.toString(ids);
    }

    /** Whether both lists have the same ids, in any order. */
    public boolean hasSameIds(Replicas other) {
        return size() == other.size() && containsAll(other);
    }
}
