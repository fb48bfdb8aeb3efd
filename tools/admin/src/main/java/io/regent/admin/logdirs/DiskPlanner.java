package io.regent.admin.logdirs;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.topics.Selection;
import io.regent.broker.log.DiskSpace;
import io.regent.metadata.BrokerDisks.Volume;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * Chooses and checks moves between the disks of one broker. Pure functions.
 *
 * <p>A disk's <i>fill</i> is the share that its logs take of the space available to logs, which is their size plus the
 * free space. Disks of equal fill run out together as their logs grow, whatever their sizes and their other files. All
 * moves run at once, so none may count on the space that another one frees.
 */
public final class DiskPlanner {
    /** Two fills that differ by less than this share of the higher one are even. More precision is not worth a copy. */
    private static final double TOLERANCE = 0.05;

    private static final Comparator<Replica> BY_SIZE =
            Comparator.comparingLong(Replica::bytes).thenComparing(Replica::partition, Selection.BY_NAME);

    private record Replica(TopicPartition partition, long bytes) {}

    private DiskPlanner() {}

    /**
     * Returns the running moves, and those that even out the disks after them. No replica moves twice.
     *
     * @throws CommandFailure if a directory is offline
     */
    public static List<Move> balance(LogDirs dirs) {
        requireOnline(dirs);
        List<Move> moves = new ArrayList<>(dirs.running());
        List<Disk> disks = disksAfter(dirs, moves);
        for (Optional<Move> next = next(dirs, disks); next.isPresent(); next = next(dirs, disks)) {
            moves.add(next.get());
            disks.forEach(disk -> disk.apply(moves.getLast(), dirs));
        }
        return moves;
    }

    /** @throws CommandFailure if a directory is offline, since brokers then refuse to begin any copy */
    public static void requireOnline(LogDirs dirs) {
        for (LogDir dir : dirs.all()) {
            if (!dir.isOnline()) {
                throw new CommandFailure("broker " + dirs.broker() + " moves no replica while its log directory "
                        + dir.path() + " is offline; repair it or remove it from log.dirs, and restart the broker");
            }
        }
    }

    /** Returns the bytes that the destination of these moves lacks for them and the running ones, or 0 if they fit. */
    public static long missingBytes(LogDirs dirs, List<Move> moves) {
        Map<TopicPartition, Move> all = new TreeMap<>(Selection.BY_NAME);
        Stream.concat(dirs.running().stream(), moves.stream()).forEach(move -> all.put(move.partition(), move));
        return disksAfter(dirs, all.values()).stream()
                .filter(disk -> moves.stream().anyMatch(move -> !move.stays() && disk.paths.contains(move.to())))
                .mapToLong(disk -> Math.max(0, -disk.roomBytes))
                .sum();
    }

    private static List<Disk> disksAfter(LogDirs dirs, Collection<Move> moves) {
        List<Disk> disks = dirs.disks().stream().map(Disk::new).toList();
        moves.forEach(move -> disks.forEach(disk -> disk.apply(move, dirs)));
        return disks;
    }

    /** Prefers the fullest source and the emptiest destination. */
    private static Optional<Move> next(LogDirs dirs, List<Disk> disks) {
        List<Disk> byFill =
                disks.stream().sorted(Comparator.comparingDouble(Disk::fill)).toList();
        for (Disk from : byFill.reversed()) {
            for (Disk to : byFill) {
                Optional<Replica> replica = best(from, to);
                if (replica.isPresent()) {
                    return dirs.move(replica.get().partition(), to.paths.getFirst());
                }
            }
        }
        return Optional.empty();
    }

    /** Finds the replica that evens out two disks best, and leaves the destination emptier than the source was. */
    private static Optional<Replica> best(Disk from, Disk to) {
        long maxBytes = Math.min(to.roomBytes, (long) (((1 - TOLERANCE) * from.fill() - to.fill()) * to.capacityBytes));
        long idealBytes = (long) ((from.fill() - to.fill()) / (1.0 / from.capacityBytes + 1.0 / to.capacityBytes));
        // An empty name sorts before all replicas of its size.
        Replica bound = new Replica(new TopicPartition("", 0), Math.min(idealBytes, maxBytes) + 1);
        return Stream.of(from.movable.lower(bound), from.movable.higher(bound))
                .filter(Objects::nonNull)
                .filter(replica ->
                        replica.bytes() > 0 && replica.bytes() <= maxBytes && replica.bytes() < 2 * idealBytes)
                .min(Comparator.comparingLong(replica -> Math.abs(replica.bytes() - idealBytes)));
    }

    /** A file system, as it will be after the moves that have been applied to it. */
    private static final class Disk {
        private final List<String> paths;
        private final NavigableSet<Replica> movable = new TreeSet<>(BY_SIZE);
        private final long capacityBytes;
        private long logBytes;
        private long roomBytes;

        Disk(List<LogDir> dirs) {
            paths = dirs.stream().map(LogDir::path).toList();
            dirs.forEach(
                    dir -> dir.replicas().forEach((partition, bytes) -> movable.add(new Replica(partition, bytes))));
            logBytes = dirs.stream().mapToLong(LogDir::bytes).sum();
            // Disks of unknown size count as equal and unlimited.
            Optional<Volume> volume = dirs.getFirst().volume();
            capacityBytes = volume.map(known -> Math.max(1, logBytes + known.usableBytes()))
                    .orElse(Long.MAX_VALUE);
            roomBytes = volume.map(Disk::roomBytes).orElse(Long.MAX_VALUE);
        }

        /** Regent's brokers pause a copy at 1.5 times their reserve. */
        private static long roomBytes(Volume volume) {
            return Math.min(
                    volume.roomBytes(),
                    volume.usableBytes() - DiskSpace.automaticReserveBytes(volume.totalBytes()) * 3 / 2);
        }

        double fill() {
            return (double) logBytes / capacityBytes;
        }

        void apply(Move move, LogDirs dirs) {
            if (paths.contains(move.from()) && !move.stays()) {
                movable.remove(new Replica(move.partition(), move.bytes()));
                logBytes -= move.bytes();
            }
            if (paths.contains(move.to())) {
                logBytes += dirs.remainingBytes(move);
                roomBytes -= dirs.remainingBytes(move);
            }
        }
    }
}
