package io.regent.broker.replica.serving;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * The slots of a {@link FetchSet} that the next read has to look at. Any thread may mark one, under a lock that is
 * never held for long. All else is called under the set's lock.
 */
final class DueSlots {

    private static final Comparator<FetchSlot> FAIR_ORDER = Comparator.comparingLong(slot -> slot.rank);

    /** Marked since the last {@link #collect}. A slot is here once at most, as in {@link #due}. */
    @GuardedBy("this")
    private final List<FetchSlot> marked = new ArrayList<>();

    private final List<FetchSlot> due = new ArrayList<>();

    /** The fetch that waits on the set, or null. */
    volatile FetchWait waiting;

    void mark(FetchSlot slot) {
        if (!slot.marked) {
            synchronized (this) {
                if (!slot.marked) {
                    slot.marked = true;
                    marked.add(slot);
                }
            }
        }
    }

    /**
     * All due slots, in the order in which they are read. Their marks are cleared, so that a change from now on marks
     * them again.
     */
    List<FetchSlot> collect() {
        synchronized (this) {
            for (FetchSlot slot : marked) {
                slot.marked = false;
                if (!slot.due && !slot.isDropped()) {
                    slot.due = true;
                    due.add(slot);
                }
            }
            marked.clear();
        }
        due.sort(FAIR_ORDER);
        return due;
    }

    /** The slots of the last {@link #collect}, without those that were removed since. */
    List<FetchSlot> collected() {
        return due;
    }

    void removeIf(Predicate<FetchSlot> done) {
        int kept = 0;
        for (int i = 0; i < due.size(); i++) {
            FetchSlot slot = due.get(i);
            slot.due = !done.test(slot);
            if (slot.due) {
                due.set(kept++, slot);
            }
        }
        while (due.size() > kept) {
            due.removeLast();
        }
    }
}
