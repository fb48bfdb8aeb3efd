package io.regent.controller.sim;

import io.regent.controller.link.transport.HandoverTags;
import io.regent.controller.port.HandoverQuestion;
import io.regent.controller.port.HandoverQuestion.Readiness;
import io.regent.controller.port.HandoverQuestion.Successor;
import io.regent.metadata.PartitionId;
import java.util.Optional;
import org.apache.kafka.common.requests.StopReplicaResponse;

/** A simulated leader's part in a planned change: it responds to the question, and holds writes with acks=1 back. */
final class SimHolds {
    /** How often a successor fetches only at the leader's regular checks, so that it is up to 300 ms behind. */
    private static final int LAGS_ONE_IN = 4;

    private final SimWorld world;
    private final SimNode node;

    /**
     * The hold of one partition. It outlasts a StopReplica that does not delete, since such a replica keeps its role.
     */
    record Hold(int controllerEpoch, long untilMs) {}

    SimHolds(SimWorld world, SimNode node) {
        this.world = world;
        this.node = node;
    }

    StopReplicaResponse respond(HandoverQuestion question) {
        return HandoverTags.response(question, this::readiness);
    }

    private Readiness readiness(PartitionId partition, Successor successor) {
        SimBroker.Replica led = node.broker().replicas().get(partition);
        if (led == null || led.leaderEpoch < successor.leaderEpoch()) {
            return Readiness.BEHIND;
        }
        if (led.leaderEpoch > successor.leaderEpoch() || led.leader != node.id()) {
            return Readiness.NOT_LEADER;
        }
        if (!successor.isLastChoice() && world.nodes().get(successor.brokerId()).isShortOfSpace()) {
            world.counters().reach(Situation.SUCCESSOR_UNFIT);
            return Readiness.UNFIT;
        }
        boolean hasRecords = led.fetchedOffsets.getOrDefault(successor.brokerId(), 0) >= led.acksOneEnd;
        if (!successor.isLastChoice() && !hasRecords && lags(led, successor.brokerId())) {
            world.counters().reach(Situation.SUCCESSOR_LAGS);
            return Readiness.UNFIT;
        }
        if (!isHeld(led)
                || led.hold.orElseThrow().controllerEpoch() != node.broker().controllerEpoch()) {
            begin(partition, led, successor.brokerId());
        }
        return hasRecords ? Readiness.READY : Readiness.BEHIND;
    }

    private boolean lags(SimBroker.Replica led, int follower) {
        return world.clock().nowMs() - led.caughtUpMs.getOrDefault(follower, led.epochStartMs)
                > HandoverQuestion.LAG_MS;
    }

    private void begin(PartitionId partition, SimBroker.Replica led, int successor) {
        world.trace().add("broker " + node.id() + " holds writes to " + partition + " back for broker " + successor);
        Optional<Hold> hold = Optional.of(
                new Hold(node.broker().controllerEpoch(), world.clock().nowMs() + 3_000));
        led.hold = hold;
        if (!world.clock().oneIn(LAGS_ONE_IN)) {
            whileLeading(world.clock().delayMs(), partition, led, () -> world.fetch(node, successor, partition, led));
        }
        whileLeading(3_000, partition, led, () -> {
            if (led.hold.equals(hold)) {
                world.trace().add("the hold of " + partition + " on broker " + node.id() + " reaches its limit");
                world.counters().reach(Situation.HOLD_EXPIRED);
                write(partition, led);
            }
        });
    }

    /** Ends the hold, if there is one. The waiting writes are appended at once if the broker still leads. */
    void end(PartitionId partition, SimBroker.Replica replica) {
        if (replica.hold.isPresent()) {
            replica.hold = Optional.empty();
            whileLeading(0, partition, replica, () -> write(partition, replica));
        }
    }

    /** Appends and acknowledges a record with acks=1, unless the partition is held or fenced. */
    void write(PartitionId partition, SimBroker.Replica led) {
        if (!isHeld(led)
                && node.acceptsWrites(partition, led)
                && world.producers().writeWithAcksOne(led)) {
            led.acksOneEnd = led.log.records().size();
            world.handoverChecks().acknowledged(node, partition, led);
        }
    }

    boolean holdsAny() {
        return node.broker().replicas().values().stream().anyMatch(this::isHeld);
    }

    private boolean isHeld(SimBroker.Replica led) {
        return led.hold.isPresent() && !led.hasExpiredHold(world.clock().nowMs());
    }

    private void whileLeading(long delayMs, PartitionId partition, SimBroker.Replica led, Runnable task) {
        node.process().after(delayMs, () -> {
            if (node.broker().replicas().get(partition) == led && led.leader == node.id()) {
                task.run();
            }
        });
    }
}
