package io.regent.controller.core.decision;

import io.regent.controller.core.event.ReadZnode;
import io.regent.metadata.Assignment;
import io.regent.metadata.ClusterDelta;
import io.regent.metadata.EpochFloors;
import io.regent.metadata.KnownBrokers;
import io.regent.metadata.Operations;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.PlanProgress;
import io.regent.metadata.Replicas;
import io.regent.metadata.RequestedReassignments;
import io.regent.metadata.TopicId;
import io.regent.metadata.TopicImage;
import io.regent.metadata.ZnodeCopy;
import io.regent.metadata.znode.ConfigZnode;
import io.regent.metadata.znode.DeleteTopicsZnode;
import io.regent.metadata.znode.EpochFloorsZnode;
import io.regent.metadata.znode.FeatureZnode;
import io.regent.metadata.znode.FormerOrdersZnode;
import io.regent.metadata.znode.KnownBrokersZnode;
import io.regent.metadata.znode.PartitionStateZnode;
import io.regent.metadata.znode.PlanProgressZnode;
import io.regent.metadata.znode.PlanZnodes;
import io.regent.metadata.znode.ProducerIdBlockZnode;
import io.regent.metadata.znode.ReassignPartitionsZnode;
import io.regent.metadata.znode.TopicZnode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/** Computes the ZooKeeper writes that store the result of a step, topic by topic and partition by partition. Pure. */
public final class ZnodeChanges {

    private ZnodeChanges() {}

    /** The writes that must precede those of a topic's partitions. The topic must exist after the step. */
    static List<Write> ofTopic(TopicImage after, ClusterDelta delta) {
        List<Write> writes = new ArrayList<>();
        String name = after.name();
        Optional<TopicImage> before = delta.before().topic(name);
        if (before.isEmpty()) {
            // A configuration may have been left behind by a topic of this name, or set in advance.
            writes.add(new Write.Put(ConfigZnode.topicPath(name), ConfigZnode.encode(after.config())));
            TopicId provisionalId = after.id().isPresent() ? TopicId.NONE : after.identity();
            writes.add(new Write.Create(TopicZnode.path(name), encode(after), provisionalId));
            writes.add(new Write.Create(PartitionStateZnode.partitionsPath(name), new byte[0]));
        } else {
            if (before.get().version() != after.version()) {
                if (hasAnyState(before.get())) {
                    // Another client may have replaced the topic. The new znode may have the same version, but no
                    // partitions yet.
                    writes.add(new Write.Require(PartitionStateZnode.partitionsPath(name)));
                }
                writes.add(new Write.Set(
                        TopicZnode.path(name), encode(after), before.get().version()));
            }
            if (!hasAnyState(before.get()) && hasAnyState(after)) {
                writes.add(new Write.Ensure(PartitionStateZnode.partitionsPath(name)));
            }
        }
        if (delta.after().isBeingDeleted(name) && !delta.before().isBeingDeleted(name)) {
            writes.add(new Write.Ensure(DeleteTopicsZnode.path(name)));
        }
        return writes;
    }

    /**
     * The writes that store the state of a partition that exists after the step.
     *
     * @param topicBefore the topic before the step; empty if the step creates the topic
     */
    static List<Write> ofPartition(Optional<TopicImage> topicBefore, TopicImage topic, int partition) {
        PartitionState before = stateIn(topicBefore, partition);
        PartitionState after = topic.state(partition);
        if (after.equals(before) || !after.exists()) {
            return List.of();
        }
        String path = PartitionStateZnode.path(topic.name(), partition);
        byte[] data = PartitionStateZnode.encode(after);
        if (before.exists()) {
            return List.of(new Write.Set(path, data, before.version()));
        }
        String parent = PartitionStateZnode.partitionPath(new PartitionId(topic.name(), partition));
        boolean topicIsNew = topicBefore.isEmpty();
        return List.of(
                // A controller that died between two writes may have left a partition without a state.
                topicIsNew ? new Write.Create(parent, new byte[0]) : new Write.Ensure(parent),
                new Write.Create(path, data));
    }

    /** The partition's state in a topic that may not exist. */
    static PartitionState stateIn(Optional<TopicImage> topic, int partition) {
        return topic.isPresent() ? topic.get().state(partition) : PartitionState.NONE;
    }

    /**
     * Deletes a whole topic, or only a deletion marker that is invalid or has reappeared. The marker is deleted last.
     */
    static List<Write> deletes(String name, ClusterDelta delta) {
        boolean topicBefore = delta.before().topic(name).isPresent();
        boolean topicAfter = delta.after().topic(name).isPresent();
        boolean topicGoes = topicBefore && !topicAfter;
        boolean markerGoes =
                delta.before().isBeingDeleted(name) && !delta.after().isBeingDeleted(name);
        boolean markerIsSwept = !topicBefore
                && !topicAfter
                && delta.before().isBeingDeleted(name)
                && delta.after().isBeingDeleted(name);
        List<Write> writes = new ArrayList<>();
        if (topicGoes) {
            writes.add(new Write.DeleteTree(TopicZnode.path(name)));
        }
        if (topicGoes || (markerGoes && !topicAfter)) {
            writes.add(new Write.DeleteTree(ConfigZnode.topicPath(name)));
        }
        if (topicGoes || markerGoes || markerIsSwept) {
            writes.add(new Write.DeleteTree(DeleteTopicsZnode.path(name)));
        }
        return writes;
    }

    /** Stores the changed epoch floors. This write precedes the deletion of the states from which they are derived. */
    static List<Write> ofEpochFloors(ClusterDelta delta) {
        EpochFloors floors = delta.after().epochFloors();
        return delta.after().storesHistory() && !floors.equals(delta.before().epochFloors())
                ? List.of(new Write.Put(EpochFloorsZnode.PATH, EpochFloorsZnode.encode(floors)))
                : List.of();
    }

    /** The write that updates {@code /admin/reassign_partitions}; none if the znode is up to date. */
    static List<Write> ofRequests(ClusterDelta delta) {
        RequestedReassignments before = delta.before().reassignmentZnode();
        RequestedReassignments after = delta.after().reassignmentZnode();
        if (after.equals(before)) {
            return List.of();
        }
        String path = ReassignPartitionsZnode.PATH;
        return List.of(after.targets()
                .<Write>map(left -> new Write.Set(path, ReassignPartitionsZnode.encode(left), before.version()))
                .orElseGet(() -> new Write.DeleteIfUnchanged(new ReadZnode(path, before.czxid(), before.version()))));
    }

    /**
     * Writes the known brokers, but keeps the old entries of the restarted brokers. This write goes first, so that the
     * next term can tell that the later states come from a controller that records known brokers.
     */
    static List<Write> ofKnownBrokersExcept(Set<Integer> restarted, ClusterDelta delta) {
        KnownBrokers before = delta.before().knownBrokers();
        KnownBrokers after = delta.after().knownBrokers();
        SortedMap<Integer, KnownBrokers.Entry> entries = new TreeMap<>(after.brokers());
        entries.keySet().removeAll(restarted);
        restarted.forEach(id -> before.entry(id).ifPresent(entry -> entries.put(id, entry)));
        KnownBrokers first = after.keptBy(after.controllerEpoch(), entries);
        return first.equals(before) ? List.of() : of(first, delta);
    }

    /**
     * Writes the known brokers with the new entries of the restarted brokers. This write follows all states that the
     * restarts change.
     */
    static List<Write> ofRestarted(Set<Integer> restarted, ClusterDelta delta) {
        return restarted.isEmpty() ? List.of() : of(delta.after().knownBrokers(), delta);
    }

    private static List<Write> of(KnownBrokers known, ClusterDelta delta) {
        return delta.after().storesHistory()
                ? List.of(new Write.Set(KnownBrokersZnode.PATH, KnownBrokersZnode.encode(known), Write.ANY_VERSION))
                : List.of();
    }

    /**
     * The writes that update {@code /latest_producer_id_block} and {@code /feature}; none for a znode that is up to
     * date.
     */
    static List<Write> ofClusterWideState(ClusterDelta delta) {
        List<Write> writes = new ArrayList<>();
        writes.addAll(ofCopy(
                ProducerIdBlockZnode.PATH,
                delta.before().producerIds(),
                delta.after().producerIds(),
                ProducerIdBlockZnode::encode));
        writes.addAll(ofCopy(
                FeatureZnode.PATH, delta.before().features(), delta.after().features(), FeatureZnode::encode));
        return writes;
    }

    private static <T> List<Write> ofCopy(
            String path, ZnodeCopy<T> before, ZnodeCopy<T> after, Function<T, byte[]> encoder) {
        if (after.equals(before)) {
            return List.of();
        }
        byte[] data = encoder.apply(after.content().orElseThrow());
        return List.of(before.exists() ? new Write.Set(path, data, before.version()) : new Write.Create(path, data));
    }

    /** How many bytes the topic's znode has. */
    public static int topicBytes(TopicImage topic) {
        return encode(topic).length;
    }

    private static byte[] encode(TopicImage topic) {
        Assignment[] assignments = new Assignment[topic.partitionCount()];
        for (int number = 0; number < assignments.length; number++) {
            assignments[number] = topic.assignment(number);
        }
        return TopicZnode.encode(topic.id(), assignments);
    }

    private static boolean hasAnyState(TopicImage topic) {
        for (int number = 0; number < topic.partitionCount(); number++) {
            if (topic.state(number).exists()) {
                return true;
            }
        }
        return false;
    }

    /**
     * Stores the former replica orders that this step has added. They are written before the reassignments that they
     * belong to.
     */
    static List<Write> ofFormerOrders(ClusterDelta delta) {
        return ofFormerOrders(delta, delta.before().operations().formerOrders(), allFormerOrders(delta));
    }

    /**
     * The former orders from both before and after the step. An order is dropped only once the cancellation that used
     * it is durable, since the next term may have to repeat the cancellation.
     */
    private static SortedMap<PartitionId, Replicas> allFormerOrders(ClusterDelta delta) {
        SortedMap<PartitionId, Replicas> before = delta.before().operations().formerOrders();
        SortedMap<PartitionId, Replicas> after = delta.after().operations().formerOrders();
        if (before.equals(after)) {
            return after;
        }
        SortedMap<PartitionId, Replicas> all = new TreeMap<>(before);
        all.putAll(after);
        return all;
    }

    private static List<Write> ofFormerOrders(
            ClusterDelta delta, SortedMap<PartitionId, Replicas> stored, SortedMap<PartitionId, Replicas> orders) {
        if (!delta.after().storesHistory() || orders.equals(stored)) {
            return List.of();
        }
        return List.of(
                orders.isEmpty()
                        ? new Write.DeleteTree(FormerOrdersZnode.PATH)
                        : new Write.Put(FormerOrdersZnode.PATH, FormerOrdersZnode.encode(orders)));
    }

    /**
     * The writes of a plan's step other than its reassignments. Each may be sent only when all earlier writes are
     * durable, so that the stored progress never reports a throttle or a reassignment that does not exist.
     */
    static List<Write> ofPlan(Decision decision) {
        Operations operations = decision.image().operations();
        List<Write> writes = new ArrayList<>(
                ofFormerOrders(decision.delta(), allFormerOrders(decision.delta()), operations.formerOrders()));
        decision.followUps().throttles().ifPresent(wanted -> writes.add(new Write.SetThrottles(wanted)));
        PlanProgress progress = operations.progress();
        boolean hasChanged =
                !progress.equals(decision.delta().before().operations().progress());
        if (hasChanged) {
            writes.add(new Write.Put(PlanProgressZnode.PATH, PlanProgressZnode.encode(progress)));
        }
        // Also delete the moves when a term begins: the last term may have stored the progress and ended before the
        // deletion.
        if (hasChanged || decision.beginsTerm()) {
            operations
                    .head()
                    .filter(progress::hasEnded)
                    .ifPresent(head -> writes.add(new Write.DeleteTree(PlanZnodes.chunksPath(head.id()))));
        }
        return writes;
    }
}
