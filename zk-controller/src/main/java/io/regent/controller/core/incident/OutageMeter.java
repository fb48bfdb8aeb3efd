package io.regent.controller.core.incident;

import io.regent.controller.core.decision.Decision;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.Incident;
import io.regent.metadata.IncidentEntry;
import io.regent.metadata.IncidentEntry.Outage;
import io.regent.metadata.IncidentEntry.StillOut;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionSet;
import io.regent.metadata.PartitionState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Measures for how long partitions have no working leader. It has no clock and does no I/O. One thread.
 *
 * <p>Every node notes since when its peers are down. The controller opens a gap for the partitions that a node led at
 * its fault, or that a decision takes from a working node. A partition leaves the gap when the brokers have
 * acknowledged a leader that is not down, and the gap ends with its last partition. A new controller may have started
 * after the fault, so it also reports which of the gaps that it has found still last. That ends the outages that its
 * predecessors have stored.
 */
final class OutageMeter {
    /** The set holds the partitions that still wait. An inherited gap was found at the beginning of the term. */
    private record Gap(int node, long fromMs, Set<PartitionId> waiting, boolean isInherited, boolean isFoundAtStart) {}

    /** @param toMs {@link Long#MAX_VALUE} while the node is down */
    private record Absence(long fromMs, long toMs) {}

    private final ProcessStart start;
    private final Consumer<IncidentEntry> reports;
    private final Map<Integer, Absence> absences = new TreeMap<>();
    private final List<Gap> gaps = new ArrayList<>();
    private int epoch;
    private long electedMs;
    private boolean isStillOutDue;

    /** Holds from a takeover at the start until the brokers acknowledge it. Any of them may be long dead. */
    private boolean isAtStart;

    OutageMeter(ProcessStart start, Consumer<IncidentEntry> reports) {
        this.start = start;
        this.reports = reports;
    }

    void elected(int newEpoch, long atMs) {
        gaps.clear();
        epoch = newEpoch;
        electedMs = atMs;
        isStillOutDue = true;
    }

    /** @param image the image of this node's term, or an empty one on a standby */
    void down(int node, long sinceMs, ClusterImage image) {
        if (!isDown(node)) {
            absences.put(node, new Absence(sinceMs, Long.MAX_VALUE));
            Set<PartitionId> led = new HashSet<>();
            PartitionSet.ofAll(image).forEach(partition -> {
                if (exists(partition, image) && image.state(partition).leader() == node) {
                    led.add(partition);
                }
            });
            open(new Gap(node, sinceMs, led, false, isAtStart));
        }
    }

    void up(int node, long atMs) {
        absences.computeIfPresent(node, (id, last) -> new Absence(last.fromMs(), Math.min(last.toMs(), atMs)));
    }

    /** Returns when the node went down if it was still down just before this time, and otherwise this time. */
    long downSince(int node, long atMs) {
        return absences.containsKey(node) && absences.get(node).toMs() > atMs - Incident.REGISTRATION_LAG_MS
                ? absences.get(node).fromMs()
                : atMs;
    }

    private boolean isDown(int node) {
        return absences.containsKey(node) && absences.get(node).toMs() == Long.MAX_VALUE;
    }

    void stored(Decision decision, long decidedMs) {
        ClusterImage before = decision.delta().before();
        List<Integer> crashed = DecisionSteps.ofBrokers(decision, decidedMs).stream()
                .filter(step -> step.stage() == Incident.Stage.UNCLEAN_START)
                .map(Incident.Step::node)
                .toList();
        Set<Integer> returned = decision.beginsTerm() ? start.returned(before, electedMs) : Set.of();
        Map<Integer, Set<PartitionId>> lost = new TreeMap<>();
        Consumer<PartitionId> check = partition -> {
            if (exists(partition, before) && exists(partition, decision.image())) {
                PartitionState state = before.state(partition);
                boolean isLost = !isServed(partition, decision.image())
                        || crashed.contains(state.leader())
                        || returned.contains(state.leader())
                        || state.leader() != decision.image().state(partition).leader();
                if (isLost
                        && !state.isr().isEmpty()
                        && gaps.stream().noneMatch(gap -> gap.waiting().contains(partition))) {
                    int last = state.hasLeader() ? state.leader() : state.isr().get(0);
                    lost.computeIfAbsent(last, node -> new HashSet<>()).add(partition);
                }
            }
        };
        if (decision.beginsTerm()) {
            isAtStart = start.takesOverAtStart(before, electedMs);
            PartitionSet.ofAll(before).forEach(check);
            lost.forEach(
                    (node, partitions) -> open(new Gap(node, downSince(node, electedMs), partitions, true, isAtStart)));
        } else {
            decision.changes().forEach(change -> check.accept(change.partition()));
            lost.forEach((node, partitions) -> open(new Gap(node, decidedMs, partitions, false, false)));
        }
    }

    private void open(Gap gap) {
        if (!gap.waiting().isEmpty()) {
            gaps.add(gap);
            report(gap, OptionalLong.empty(), gap.waiting().size());
        }
    }

    /** The brokers know this image. */
    void announced(ClusterImage image, long atMs) {
        isAtStart = false;
        for (Gap gap : gaps) {
            int before = gap.waiting().size();
            gap.waiting().removeIf(partition -> !exists(partition, image) || isServed(partition, image));
            if (gap.waiting().isEmpty()) {
                report(gap, OptionalLong.of(atMs), before);
                isStillOutDue |= gap.isInherited();
            } else if (gap.waiting().size() < before) {
                report(gap, OptionalLong.empty(), gap.waiting().size());
            }
        }
        gaps.removeIf(gap -> gap.waiting().isEmpty());
        if (isStillOutDue) {
            isStillOutDue = false;
            reports.accept(new StillOut(
                    atMs,
                    epoch,
                    Set.copyOf(gaps.stream()
                            .filter(Gap::isInherited)
                            .map(Gap::node)
                            .toList())));
        }
    }

    private void report(Gap gap, OptionalLong toMs, int partitions) {
        reports.accept(new Outage(gap.node(), gap.fromMs(), toMs, partitions, epoch, gap.isFoundAtStart()));
    }

    /** A suspected leader does not count even if it responds, since that may be a new process. */
    private boolean isServed(PartitionId partition, ClusterImage image) {
        int leader = image.state(partition).leader();
        return image.isLive(leader)
                && !isDown(leader)
                && !image.offlineReplicas(leader).contains(partition);
    }

    private static boolean exists(PartitionId partition, ClusterImage image) {
        return image.topic(partition.topic())
                        .filter(topic -> topic.hasPartition(partition.partition()))
                        .isPresent()
                && !image.isBeingDeleted(partition.topic())
                && image.state(partition).exists();
    }
}
