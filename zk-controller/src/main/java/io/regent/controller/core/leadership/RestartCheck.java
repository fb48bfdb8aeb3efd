package io.regent.controller.core.leadership;

import io.regent.metadata.Assignment;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.PartitionId;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicImage;
import io.regent.metadata.WriteRefusal;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What would happen to partitions if some brokers stopped. Other brokers in maintenance count as stopped, and replicas
 * on a disk that is short of space as missing. A partition that these brokers do not make worse is not listed. A
 * running reassignment may end or be cancelled at any time, so both outcomes count too. Pure.
 *
 * @param atRisk would go offline or refuse writes, which waiting or stopping fewer brokers can avoid; sorted
 * @param neverSafe have too few replicas for any restart, and lose no more than by the restart of one replica of a
 *     healthy partition; sorted
 */
public record RestartCheck(List<Risk> atRisk, List<Risk> neverSafe) {

    /** Tells which replicas are on a disk that is short of space. ZooKeeper does not show that. */
    public interface Space {
        boolean isShort(int brokerId, PartitionId partition);
    }

    /**
     * A partition as its leader would see it after the stop. Stalls, fences and the like cannot be foreseen.
     *
     * @param remaining the members of the ISR that would still run
     * @param shortOfSpace those of the remaining members whose disk is short of space
     * @param minIsr capped at the number of replicas, as brokers do
     */
    public record Risk(
            PartitionId partition,
            Replicas replicas,
            Replicas isr,
            Replicas remaining,
            Replicas shortOfSpace,
            int minIsr)
            implements WriteRefusal.Leader {
        public WriteRefusal refusal() {
            return WriteRefusal.of(this, /* fromProducer= */ true, /* acksAll= */ true);
        }

        @Override
        public int isrSize() {
            return remaining.size();
        }

        /** A leader that is short hands over to a member with room, so only the number of those matters. */
        @Override
        public boolean lacksSpace() {
            return remaining.size() - shortOfSpace.size() < minIsr;
        }

        @Override
        public boolean isStalled() {
            return false;
        }

        @Override
        public boolean isFenced() {
            return false;
        }

        @Override
        public boolean lacksConfig() {
            return false;
        }

        @Override
        public boolean lacksConfirmedTime() {
            return false;
        }

        public boolean goesOffline() {
            return remaining.isEmpty();
        }

        private boolean isUnavoidable() {
            return replicas.size() == 1 || (replicas.size() == minIsr && !goesOffline());
        }
    }

    public static RestartCheck of(Set<Integer> stopping, ClusterImage image, Space space) {
        Map<Boolean, List<Risk>> byUnavoidable = partitionsOn(stopping, image).stream()
                .flatMap(partition -> risk(partition, stopping, image, space).stream())
                .collect(Collectors.partitioningBy(Risk::isUnavoidable, Collectors.toUnmodifiableList()));
        return new RestartCheck(byUnavoidable.get(false), byUnavoidable.get(true));
    }

    /** The partitions with a replica on any of these brokers, sorted, without those that are being deleted. */
    public static List<PartitionId> partitionsOn(Set<Integer> brokerIds, ClusterImage image) {
        return brokerIds.stream()
                .flatMap(id -> image.topicsOf(id).stream())
                .map(TopicImage::name)
                .distinct()
                .sorted()
                .filter(topic -> !image.isBeingDeleted(topic))
                .flatMap(topic -> IntStream.range(
                                0, image.topic(topic).orElseThrow().partitionCount())
                        .mapToObj(number -> new PartitionId(topic, number)))
                .filter(partition ->
                        image.assignment(partition).replicas().stream().anyMatch(brokerIds::contains))
                .toList();
    }

    /** Why a reassignment to this target would make it unsafe to stop the brokers that are in maintenance. */
    public static Optional<String> whyNotReassign(PartitionId partition, Replicas target, ClusterImage image) {
        Replicas marked = target.filter(image.marks()::isInMaintenance);
        if (marked.isEmpty()) {
            return Optional.empty();
        }
        int before = image.assignment(partition)
                .origin()
                .filter(id -> !image.marks().isInMaintenance(id))
                .size();
        return target.size() - marked.size() < Math.min(before, minIsr(partition, target, image))
                ? Optional.of(
                        "it would depend on the brokers " + marked + ", which may stop until they leave maintenance")
                : Optional.empty();
    }

    /** The first risk that can be avoided, or else the first one. */
    private static Optional<Risk> risk(PartitionId partition, Set<Integer> stopping, ClusterImage image, Space space) {
        Assignment assignment = image.assignment(partition);
        Replicas isr = image.state(partition).isr();
        IntPredicate isOnline = id -> image.isReplicaOnline(id, partition);
        Optional<Risk> present = risk(partition, assignment.replicas(), isr, isOnline, stopping, image, space);
        if (!assignment.isReassigning()) {
            return present;
        }
        // When the reassignment ends, all of its target is in sync, also the replicas that are offline now.
        Optional<Risk> ended =
                risk(partition, assignment.target(), assignment.target(), id -> true, stopping, image, space);
        Optional<Risk> cancelled = risk(
                partition, assignment.origin(), isr.without(assignment.adding()), isOnline, stopping, image, space);
        return Stream.of(present, ended, cancelled)
                .flatMap(Optional::stream)
                .min(Comparator.comparing(Risk::isUnavoidable));
    }

    private static Optional<Risk> risk(
            PartitionId partition,
            Replicas replicas,
            Replicas isr,
            IntPredicate isOnline,
            Set<Integer> stopping,
            ClusterImage image,
            Space space) {
        Replicas running = isr.filter(isOnline);
        if (running.stream().noneMatch(stopping::contains)) {
            return Optional.empty();
        }
        Replicas remaining =
                running.filter(id -> !stopping.contains(id) && !image.marks().isInMaintenance(id));
        IntPredicate isShort = id -> space.isShort(id, partition);
        Risk after = new Risk(
                partition, replicas, isr, remaining, remaining.filter(isShort), minIsr(partition, replicas, image));
        boolean isWorse = switch (after.refusal()) {
            case NONE -> false;
            // A broker that is short itself must be able to stop, or nobody could replace its disk.
            case SHORT_OF_SPACE -> !running.filter(stopping::contains).stream().allMatch(isShort);
            default -> true;
        };
        return isWorse ? Optional.of(after) : Optional.empty();
    }

    private static int minIsr(PartitionId partition, Replicas replicas, ClusterImage image) {
        return Math.min(replicas.size(), MinIsr.highest(replicas, partition.topic(), image));
    }
}
