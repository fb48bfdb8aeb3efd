package io.regent.lab.group;

import com.google.common.collect.Sets;
import com.google.common.util.concurrent.AtomicLongMap;
import io.regent.lab.report.AuditFigure;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatRequest;

/**
 * Simulated members that share one topic, and the checks of what their coordinator tells them. It does no IO.
 * Thread-safe.
 */
final class SimulatedGroup {
    /** After these errors, a member must give up its partitions and join again. */
    private static final Set<Errors> FENCING =
            Set.of(Errors.FENCED_MEMBER_EPOCH, Errors.UNKNOWN_MEMBER_ID, Errors.GROUP_ID_NOT_FOUND);

    private final String id;
    private final String topic;
    private final int partitions;
    private final AtomicLongMap<AuditFigure> figures;
    private final List<SimulatedMember> members = new ArrayList<>();

    /**
     * Whether the group has settled since a member last joined or left. From then on, no partition has a reason to
     * move.
     */
    private boolean hasSettled;

    SimulatedGroup(String id, int size, String topic, int partitions, AtomicLongMap<AuditFigure> figures) {
        this.id = id;
        this.topic = topic;
        this.partitions = partitions;
        this.figures = figures;
        Stream.generate(SimulatedMember::new).limit(size).forEach(members::add);
    }

    String id() {
        return id;
    }

    synchronized List<SimulatedMember> members() {
        return List.copyOf(members);
    }

    synchronized void addMember() {
        members.add(new SimulatedMember());
        hasSettled = false;
    }

    synchronized void removeOldestMember() {
        members.getFirst().leave();
        hasSettled = false;
    }

    synchronized ConsumerGroupHeartbeatRequest.Builder heartbeat(SimulatedMember member) {
        return new ConsumerGroupHeartbeatRequest.Builder(member.heartbeat(id, topic));
    }

    /**
     * Applies the response to a member's heartbeat.
     *
     * @return the milliseconds until its next heartbeat is due
     * @throws org.apache.kafka.common.errors.ApiException if the coordinator has refused the heartbeat
     */
    synchronized int receive(SimulatedMember member, ConsumerGroupHeartbeatResponseData response) {
        Errors error = Errors.forCode(response.errorCode());
        if (member.isLeaving() && (error == Errors.NONE || FENCING.contains(error))) {
            members.remove(member);
            return 0;
        }
        if (member.hasJoined() && FENCING.contains(error)) {
            figures.incrementAndGet(AuditFigure.FENCED);
            figures.addAndGet(AuditFigure.PARTITIONS_LOST, member.partitions().size());
            member.rejoin();
            hasSettled = false;
            return 0;
        }
        if (error != Errors.NONE) {
            throw error.exception(response.errorMessage());
        }
        Set<Integer> before = member.partitions();
        member.learn(response);
        if (member.mustAcknowledge()) {
            checkAssignment(member, before);
            return 0;
        }
        hasSettled = hasSettled || isEvenlyAssigned();
        return response.heartbeatIntervalMs();
    }

    private void checkAssignment(SimulatedMember member, Set<Integer> before) {
        figures.incrementAndGet(AuditFigure.ASSIGNMENTS);
        if (hasSettled) {
            figures.addAndGet(
                    AuditFigure.PARTITIONS_LOST,
                    Sets.difference(before, member.partitions()).size());
        }
        Set<Integer> gained = Set.copyOf(Sets.difference(member.partitions(), before));
        figures.addAndGet(
                AuditFigure.OWNED_TWICE,
                members.stream()
                        .filter(other -> !other.equals(member))
                        .mapToLong(other ->
                                Sets.intersection(gained, other.partitions()).size())
                        .sum());
    }

    /**
     * Equal epochs are not enough: a coordinator may admit members at the old epoch, and compute their assignments
     * later.
     */
    private boolean isEvenlyAssigned() {
        int epoch = members.getFirst().epoch();
        if (!members.stream()
                .allMatch(member -> member.hasJoined() && member.epoch() == epoch && !member.mustAcknowledge())) {
            return false;
        }
        IntSummaryStatistics sizes =
                members.stream().mapToInt(member -> member.partitions().size()).summaryStatistics();
        return sizes.getSum() == partitions && sizes.getMax() - sizes.getMin() <= 1;
    }

    /**
     * Counts the members whose assignments a coordinator has lost. No heartbeat may have been sent since it described
     * the group.
     */
    synchronized void compareWith(ConsumerGroupDescribeResponseData.DescribedGroup stored) {
        Errors error = Errors.forCode(stored.errorCode());
        if (error != Errors.NONE && error != Errors.GROUP_ID_NOT_FOUND) {
            throw error.exception(stored.errorMessage());
        }
        figures.addAndGet(
                AuditFigure.ASSIGNMENTS_LOST,
                members.stream().filter(member -> !member.isKnownIn(stored)).count());
    }

    /** Whether each member has acknowledged an equal share of all partitions. */
    synchronized boolean hasSettled() {
        return hasSettled;
    }
}
