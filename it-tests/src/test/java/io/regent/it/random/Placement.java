package io.regent.it.random;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/** A partition of {@link AvailabilityIT}, and the disks of its replicas. */
record Placement(TopicPartition id, Use use, int minIsr, List<Disk> disks) {
    record Disk(int broker, int number) {
        static final List<Disk> ALL = Setup.BROKERS.stream()
                .flatMap(
                        broker -> IntStream.rangeClosed(1, Setup.LOG_DIRS).mapToObj(number -> new Disk(broker, number)))
                .toList();

        @Override
        public String toString() {
            return "disk-" + broker + "." + number;
        }
    }

    enum Use {
        KEPT,
        /** The leader writes its time into the records. */
        STAMPED,
        /** The records are overdue after a second, so no consumer is expected to get them. */
        EXPIRING
    }

    private record Shape(String topic, Use use, int replicas, int minIsr) {}

    private static final List<Shape> TOPICS = List.of(
            new Shape("kept-2of3", Use.KEPT, 3, 2),
            new Shape("kept-2of2", Use.KEPT, 2, 2),
            new Shape("kept-1of2", Use.KEPT, 2, 1),
            new Shape("stamped-2of3", Use.STAMPED, 3, 2),
            new Shape("stamped-1of1", Use.STAMPED, 1, 1),
            new Shape("expiring-1of3", Use.EXPIRING, 3, 1));

    /** Each broker is the preferred leader of a partition of each topic. */
    static List<Placement> draw(long seed) {
        Dice dice = new Dice(seed, "placement");
        List<Placement> all = new ArrayList<>();
        for (Shape shape : TOPICS) {
            for (int number = 0; number < Setup.BROKERS.size(); number++) {
                List<Disk> disks = Stream.concat(
                                Stream.of(Setup.BROKERS.get(number)), dice.shuffled(Setup.BROKERS).stream())
                        .distinct()
                        .limit(shape.replicas())
                        .map(broker -> new Disk(broker, dice.between(1, Setup.LOG_DIRS)))
                        .toList();
                all.add(new Placement(new TopicPartition(shape.topic(), number), shape.use(), shape.minIsr(), disks));
            }
        }
        // Retention is then tested on every disk with room, even while its broker is alone.
        for (Disk disk : Disk.ALL) {
            all.add(new Placement(
                    new TopicPartition("expiring-1of1", Disk.ALL.indexOf(disk)), Use.EXPIRING, 1, List.of(disk)));
        }
        return all;
    }

    List<Integer> brokers() {
        return disks.stream().map(Disk::broker).toList();
    }

    Map<String, String> topicSettings() {
        return Map.of(
                "min.insync.replicas", Integer.toString(minIsr),
                "message.timestamp.type", use == Use.STAMPED ? "LogAppendTime" : "CreateTime",
                "retention.ms",
                        Long.toString(
                                use == Use.EXPIRING ? 1_000 : Duration.ofDays(7).toMillis()));
    }

    @Override
    public String toString() {
        return id + " on " + disks;
    }
}
