package io.regent.controller.link;

import io.regent.metadata.ClusterImage;
import io.regent.metadata.PartitionSet;
import io.regent.metadata.TopicId;
import io.regent.metadata.TopicImage;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/**
 * The partitions of one topic in a request, with the images that have their states. Immutable in effect; any thread.
 */
final class TopicStates {

    private final String name;
    private final BitSet numbers;
    private final BitSet newNumbers;
    private final ClusterImage image;
    private final ClusterImage[] images;
    private final Optional<TopicImage> topic;
    private final int bytes;

    /**
     * @param numbers which partitions
     * @param newNumbers those that are new to the broker
     * @param image the newest image, with the states of all partitions if {@code images} is null
     * @param images the image with the state of each partition, by number; or null
     * @param bytes about how much space they need in the request
     */
    TopicStates(String name, BitSet numbers, BitSet newNumbers, ClusterImage image, ClusterImage[] images, int bytes) {
        this.name = name;
        this.numbers = numbers;
        this.newNumbers = newNumbers;
        this.image = image;
        this.images = images;
        this.topic = image.topic(name);
        this.bytes = bytes;
    }

    String name() {
        return name;
    }

    int bytes() {
        return bytes;
    }

    int size() {
        return numbers.cardinality();
    }

    /** The first partition from this number on; negative when there is none. */
    int next(int from) {
        return numbers.nextSetBit(from);
    }

    boolean isNew(int number) {
        return newNumbers.get(number);
    }

    /** Whether some of them are new to the broker. */
    boolean hasNew() {
        return !newNumbers.isEmpty();
    }

    /**
     * The same without partitions of a deleted topic, even if a topic of that name was created again. Perhaps none are
     * left.
     */
    TopicStates withoutFormerTopic(ClusterImage newest) {
        Optional<TopicId> id = newest.topic(name).map(TopicImage::identity);
        if (images == null && topic.map(TopicImage::identity).equals(id)) {
            return this;
        }
        BitSet same = new BitSet();
        for (int number = next(0); number >= 0; number = next(number + 1)) {
            // A topic created by an old tool has no id at first. It is the same topic when it gets one.
            TopicId idThen = topic(number).map(TopicImage::identity).orElse(TopicId.NONE);
            same.set(number, id.isPresent() && (!idThen.isPresent() || idThen.equals(id.get())));
        }
        BitSet sameNew = (BitSet) newNumbers.clone();
        sameNew.and(same);
        return new TopicStates(name, same, sameNew, image, images, bytes);
    }

    void addTo(PartitionSet.Builder partitions) {
        partitions.addAll(name, numbers);
    }

    /** The same in two parts. Only with two partitions or more. */
    List<TopicStates> halves() {
        int middle = numbers.nextSetBit(0);
        for (int i = size() / 2; i > 0; i--) {
            middle = numbers.nextSetBit(middle + 1);
        }
        return List.of(between(0, middle), between(middle, numbers.length()));
    }

    private TopicStates between(int from, int to) {
        BitSet some = new BitSet(to);
        some.set(from, to);
        BitSet someNew = (BitSet) some.clone();
        some.and(numbers);
        someNew.and(newNumbers);
        return new TopicStates(name, some, someNew, image, images, bytes * some.cardinality() / size());
    }

    /** The image with the state of this partition. */
    ClusterImage image(int number) {
        return images == null ? image : images[number];
    }

    /** The topic in the newest image; empty if it is deleted there. */
    Optional<TopicImage> newest() {
        return topic;
    }

    /** The topic in the image of this partition; empty if it is deleted there. */
    Optional<TopicImage> topic(int number) {
        return images == null ? topic : images[number].topic(name);
    }

    /** The topic in the image of the last partition; empty if it is deleted there. */
    Optional<TopicImage> topicOfLastPartition() {
        return topic(numbers.length() - 1);
    }

    /** Whether both have the same partitions with the same images. */
    @SuppressWarnings("ReferenceEquality") // Compare by identity; deep comparison is expensive and rarely helps.
    boolean hasSameContent(TopicStates other) {
        if (image != other.image || !name.equals(other.name) || !numbers.equals(other.numbers)) {
            return false;
        }
        if (images == null && other.images == null) {
            return true;
        }
        for (int number = next(0); number >= 0; number = next(number + 1)) {
            if (image(number) != other.image(number)) {
                return false;
            }
        }
        return true;
    }

    @Override
    public String toString() {
        return name + numbers;
    }
}
