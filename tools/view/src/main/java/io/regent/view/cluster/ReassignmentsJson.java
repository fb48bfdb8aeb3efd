package io.regent.view.cluster;

import io.regent.admin.health.AddedReplicas;
import io.regent.admin.output.Document;
import io.regent.admin.reading.Latest;
import io.regent.broker.cluster.insight.BrokerInsight.Reassignment;
import io.regent.broker.metadata.MetadataSnapshot;
import io.regent.broker.metadata.PartitionMetadata;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/** Writes the running reassignments, with rates that it derives from successive readings. Any thread. */
final class ReassignmentsJson {
    /** A throttled replica copies in bursts, so a rate is the average of this time. */
    private static final long RATE_WINDOW_MS = 20_000;

    /** @param bytesPerSecond empty at the first reading */
    record Move(Reassignment reassignment, OptionalLong bytesPerSecond) {}

    private record Reading(long atMs, Map<TopicPartition, Long> bytesDone) {}

    private final Latest<List<Move>> latest;

    /** The oldest first. Guarded by itself. */
    private final Deque<Reading> readings = new ArrayDeque<>();

    /** @param clockMs a monotonic clock, with any origin */
    ReassignmentsJson(Supplier<CompletableFuture<List<Reassignment>>> source, LongSupplier clockMs) {
        latest =
                new Latest<>(() -> source.get().thenApply(running -> withRates(running, clockMs.getAsLong())), clockMs);
    }

    CompletableFuture<Optional<List<Move>>> read() {
        return latest.read();
    }

    /** The added replicas of the last reading, unless that is too old. */
    AddedReplicas added() {
        return AddedReplicas.of(latest.recent().orElse(List.of()).stream()
                .map(Move::reassignment)
                .toList());
    }

    private List<Move> withRates(List<Reassignment> running, long nowMs) {
        Map<TopicPartition, Long> bytesDone = new HashMap<>();
        running.forEach(each -> bytesDone.put(partition(each), each.bytesDone()));
        synchronized (readings) {
            readings.removeIf(reading -> nowMs - reading.atMs() > RATE_WINDOW_MS);
            List<Move> moves = running.stream()
                    .map(each -> new Move(each, rate(each, nowMs)))
                    .toList();
            readings.addLast(new Reading(nowMs, bytesDone));
            return moves;
        }
    }

    private OptionalLong rate(Reassignment now, long nowMs) {
        for (Reading reading : readings) {
            Long before = reading.bytesDone().get(partition(now));
            if (before != null && reading.atMs() < nowMs) {
                return OptionalLong.of(Math.max(0, now.bytesDone() - before) * 1000 / (nowMs - reading.atMs()));
            }
        }
        return OptionalLong.empty();
    }

    private static TopicPartition partition(Reassignment reassignment) {
        return new TopicPartition(reassignment.topic(), reassignment.partition());
    }

    static Document of(Move move, MetadataSnapshot now) {
        Reassignment each = move.reassignment();
        Optional<Integer> source =
                now.partition(partition(each)).map(PartitionMetadata::leader).filter(now::isAlive);
        Optional<String> obstacle =
                source.isEmpty() ? Optional.of("the partition has no leader to copy from") : obstacle(each, now);
        long rate = move.bytesPerSecond().orElse(0);
        return Document.of("topic", each.topic())
                .with("partition", each.partition())
                .with("adding", each.adding())
                .with("removing", each.removing())
                .with("source", source)
                .with("bytesDone", each.bytesDone())
                .with("bytesToDo", each.bytesToDo())
                .with("bytesPerSecond", move.bytesPerSecond())
                .with("secondsLeft", rate == 0 || obstacle.isPresent() ? null : Math.ceilDiv(each.bytesToDo(), rate))
                .with("obstacle", obstacle);
    }

    /** A reassignment ends only when its whole target is in sync, including the replicas that it keeps. */
    private static Optional<String> obstacle(Reassignment each, MetadataSnapshot now) {
        PartitionMetadata state = now.partition(partition(each)).orElseThrow();
        List<Integer> target = Stream.concat(each.adding().stream(), state.replicas().stream())
                .filter(id -> !each.removing().contains(id))
                .toList();
        return target.stream()
                .filter(id -> !now.isAlive(id))
                .map(id -> "broker " + id + " is down")
                .findFirst()
                .or(() -> target.stream()
                        .filter(state.offlineReplicas()::contains)
                        .map(id -> "the log directory on broker " + id + " has failed")
                        .findFirst())
                .or(() -> each.unmeasured().stream()
                        .map(id -> "broker " + id + " has not reported the size of its replica")
                        .findFirst());
    }
}
