package io.regent.controller.link;

import io.regent.metadata.ClusterImage;
import io.regent.metadata.TopicImage;
import java.util.BitSet;
import java.util.Optional;

/**
 * The partitions of one topic that are still to be sent to a broker, with the image that has the newest state of each.
 *
 * <p>That is usually one image for all. Only when changes of several decisions wait is there one for each partition.
 * Used by one thread.
 */
final class PendingTopic {

    private final BitSet numbers = new BitSet();
    /** The partitions that are new to the broker. */
    private final BitSet newCount = new BitSet();
    /**
     * The partitions that are held back. They go together: a producer that saw some of them would put its keys
     * elsewhere.
     */
    private final BitSet held = new BitSet();

    /** Those of them that were not released yet. */
    private final BitSet awaited = new BitSet();

    /** The newest. */
    private ClusterImage image = ClusterImage.EMPTY;
    /** By number; null while {@link #image} holds for all. */
    private ClusterImage[] images;

    boolean isEmpty() {
        return numbers.isEmpty();
    }

    int size() {
        return numbers.cardinality();
    }

    /** How many partitions are new to the broker. */
    int newCount() {
        return newCount.cardinality();
    }

    /**
     * Adds partitions. Older states of them are replaced, but a partition that was new stays new.
     *
     * @param isNew the partitions that are new to the broker; may contain others
     * @param isHeld the partitions to hold back; may contain others
     */
    @SuppressWarnings("ReferenceEquality") // Compare by identity; deep comparison is expensive and rarely helps.
    void add(ClusterImage newest, BitSet added, BitSet isNew, BitSet isHeld) {
        if (newest != image || images != null) {
            setImage(newest, added);
        }
        numbers.or(added);
        isNew.and(added);
        newCount.or(isNew);
        if (held.intersects(added)) {
            release(numbers);
        }
        isHeld.and(added);
        held.or(isHeld);
        awaited.or(isHeld);
    }

    boolean contains(int number) {
        return numbers.get(number);
    }

    boolean isNew(int number) {
        return newCount.get(number);
    }

    void allAreNew() {
        newCount.or(numbers);
    }

    void release(BitSet released) {
        awaited.andNot(released);
        if (awaited.isEmpty()) {
            held.clear();
        }
    }

    private void setImage(ClusterImage newest, BitSet added) {
        BitSet others = (BitSet) numbers.clone();
        others.andNot(added);
        if (others.isEmpty()) {
            image = newest;
            images = null;
            return;
        }
        ClusterImage[] each = new ClusterImage[Math.max(numbers.length(), added.length())];
        for (int number = others.nextSetBit(0); number >= 0; number = others.nextSetBit(number + 1)) {
            each[number] = imageOf(number);
        }
        for (int number = added.nextSetBit(0); number >= 0; number = added.nextSetBit(number + 1)) {
            each[number] = newest;
        }
        image = newest;
        images = each;
    }

    void remove(BitSet removed) {
        numbers.andNot(removed);
        newCount.andNot(removed);
        held.andNot(removed);
        release(removed);
    }

    private ClusterImage imageOf(int number) {
        return images == null ? image : images[number];
    }

    /**
     * The partitions that may be sent now.
     *
     * @param onlyNew whether to return only those that are new to the broker
     */
    BitSet ready(boolean onlyNew) {
        BitSet ready = (BitSet) (onlyNew ? newCount : numbers).clone();
        ready.andNot(held);
        return ready;
    }

    /**
     * Removes and returns the first of these partitions, up to about this size.
     *
     * @param ready some of the waiting partitions; reduced to those that are returned
     */
    TopicStates take(String name, BitSet ready, int maxBytes) {
        // A topic that was deleted since needs no bytes, since it is left out of the request.
        Optional<TopicImage> topic = image.topic(name);
        int each = topic.isPresent() ? ControlRequestBuilder.partitionBytes(topic.get()) : 0;
        int size = ready.cardinality();
        int most = each == 0 ? size : 1 + (maxBytes - 1) / each;
        if (most < size) {
            ready.clear(endOf(most, ready), ready.length());
        }
        BitSet takenNew = (BitSet) newCount.clone();
        takenNew.and(ready);
        numbers.andNot(ready);
        newCount.andNot(ready);
        return new TopicStates(name, ready, takenNew, image, images, each * Math.min(size, most));
    }

    /** The number after the first so many. */
    private static int endOf(int count, BitSet bits) {
        int end = 0;
        for (int i = 0; i < count; i++) {
            end = bits.nextSetBit(end) + 1;
        }
        return end;
    }
}
