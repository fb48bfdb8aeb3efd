package io.regent.view.cluster;

import io.regent.broker.metadata.PartitionMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;

/** Says in words why a partition's state changed, by what the controller announced with it. Pure functions. */
final class Reasons {
    private Reasons() {}

    /** @param alive whether the controller counts a broker as live now */
    static String of(Optional<PartitionMetadata> before, Optional<PartitionMetadata> after, IntPredicate alive) {
        if (after.isEmpty()) {
            return "the partition is deleted";
        }
        return before.isEmpty() ? "new partition" : of(before.get(), after.get(), alive);
    }

    private static String of(PartitionMetadata before, PartitionMetadata after, IntPredicate alive) {
        if (!after.hasLeader()) {
            return "no live replica may lead"
                    + (before.hasLeader() ? ": " + down(List.of(before.leader()), alive) : "");
        }
        if (!before.replicas().equals(after.replicas())) {
            return reassigned(
                    without(after.replicas(), before.replicas()), without(before.replicas(), after.replicas()));
        }
        if (before.hasLeader() && before.leader() != after.leader()) {
            return leaderChanged(before, after, alive);
        }
        if (!before.hasLeader()) {
            return "broker " + after.leader() + " is back and leads";
        }
        List<Integer> left = without(before.isr(), after.isr());
        List<Integer> joined = without(after.isr(), before.isr());
        if (!left.isEmpty()) {
            return down(left, alive);
        }
        return joined.isEmpty() ? "new epoch" : brokers(joined) + " in sync again";
    }

    private static String reassigned(List<Integer> added, List<Integer> removed) {
        if (!added.isEmpty()) {
            return brokers(added) + " added by a reassignment";
        }
        return removed.isEmpty()
                ? "a reassignment changed the order of the replicas"
                : brokers(removed) + " removed by a reassignment";
    }

    private static String leaderChanged(PartitionMetadata before, PartitionMetadata after, IntPredicate alive) {
        if (!before.isr().contains(after.leader())) {
            return "no replica in sync was live: broker " + after.leader() + " leads, and records may be lost";
        }
        if (!alive.test(before.leader())) {
            return "broker " + before.leader() + " is down";
        }
        if (after.leader() == after.replicas().getFirst()) {
            return "the preferred replica leads again";
        }
        return "broker " + before.leader() + " gave up the lead";
    }

    private static String down(List<Integer> left, IntPredicate alive) {
        return left.stream().noneMatch(alive::test) ? brokers(left) + " down" : brokers(left) + " no longer in sync";
    }

    private static String brokers(List<Integer> ids) {
        String names = ids.stream().map(String::valueOf).collect(Collectors.joining(", "));
        return ids.size() == 1 ? "broker " + names + " is" : "brokers " + names + " are";
    }

    private static List<Integer> without(List<Integer> all, List<Integer> taken) {
        List<Integer> rest = new ArrayList<>(all);
        rest.removeAll(taken);
        return rest;
    }
}
