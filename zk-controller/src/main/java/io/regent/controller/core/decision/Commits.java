package io.regent.controller.core.decision;

import io.regent.metadata.ClusterDelta;
import io.regent.metadata.PartitionSet;
import io.regent.metadata.TopicImage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Divides a decision into commits. Each commit is small enough for ZooKeeper, and carries what may be announced once it
 * is durable. Their order lets the next term continue after a crash between any two. Commits are computed on demand, so
 * that the first is on its way to ZooKeeper before the last exists. The results are pure. An instance is used for one
 * decision, by one thread.
 *
 * <p>The active controller and the live brokers are announced first, as this needs no write. Topics follow, each before
 * its partitions. The coordinators' topics go first, and idle topics last. In each of these groups, the partitions that
 * get a new leader precede the others. Then come the requested reassignments, deleted topics, the known brokers, the
 * cluster-wide znodes, and the admin requests and notifications that are handled. All other announcements follow, and
 * last the throttles and progress of a plan.
 */
public final class Commits implements Iterator<Commit> {

    /** Every group and transaction waits for these topics, also for their partitions that have only lost a follower. */
    public static final Set<String> COORDINATOR_TOPICS = Set.of("__consumer_offsets", "__transaction_state");

    private final ClusterDelta delta;
    private final BrokerNotifications notifications;
    private final PartitionSet touched;
    /** The parts of the decision, which add their commits one after another. Each topic is one part. */
    private final Iterator<Runnable> parts;
    /** The commits of the current part that are not consumed yet. */
    private final Deque<Commit> made = new ArrayDeque<>();

    private List<Write> writes = new ArrayList<>();
    private int bytes;

    /** How many of the writes are states of partitions that keep their leader. */
    private int followerWrites;

    private final PartitionSet.Builder partitions = PartitionSet.builder();
    private List<String> deletionsBegun = new ArrayList<>();

    /**
     * @param unregistered the id of the active controller if it is a controller-only node, which gets metadata like a
     *     broker
     * @param idleTopics the topics for which probably no client waits
     */
    public Commits(Decision decision, OptionalInt unregistered, Set<String> idleTopics) {
        this.delta = decision.delta();
        this.notifications = new BrokerNotifications(decision, unregistered);
        this.touched = delta.partitions();
        Set<Integer> restarted = decision.followUps().restarted();

        Predicate<String> isOrdinary = name -> !COORDINATOR_TOPICS.contains(name);
        Predicate<String> isIdle = isOrdinary.and(idleTopics::contains);
        boolean defersSome = delta.topics().stream().anyMatch(isIdle)
                && !delta.topics().stream().allMatch(isIdle);
        this.parts = Stream.of(
                        Stream.<Runnable>of(() -> add(List.of(), notifications.controllerAndBrokers())),
                        Stream.<Runnable>of(() -> put(ZnodeChanges.ofKnownBrokersExcept(restarted, delta))),
                        Stream.<Runnable>of(() -> add(ZnodeChanges.ofFormerOrders(delta), notifications.none())),
                        Stream.<Runnable>of(() -> add(ZnodeChanges.ofEpochFloors(delta), notifications.none())),
                        topics(COORDINATOR_TOPICS::contains),
                        topics(isOrdinary.and(isIdle.negate())),
                        defersSome
                                ? Stream.<Runnable>of(() -> close(Commit.Pause.BEFORE_IDLE_TOPICS))
                                : Stream.<Runnable>empty(),
                        topics(isIdle),
                        Stream.<Runnable>of(this::close),
                        // A requested reassignment is removed only after all of its effects are written.
                        Stream.<Runnable>of(() -> add(ZnodeChanges.ofRequests(delta), notifications.none())),
                        delta.topics().stream()
                                .<Runnable>map(
                                        name -> () -> add(ZnodeChanges.deletes(name, delta), notifications.none())),
                        Stream.<Runnable>of(() -> add(new Commit(
                                ZnodeChanges.ofRestarted(restarted, delta),
                                notifications.none(),
                                false,
                                Commit.Pause.NONE,
                                true))),
                        Stream.<Runnable>of(() -> add(ZnodeChanges.ofClusterWideState(delta), notifications.none())),
                        // An admin request or notification is deleted only after all of its effects are written.
                        decision.followUps().znodesToDelete().stream()
                                .<Runnable>map(znode -> () -> put(List.of(new Write.DeleteIfUnchanged(znode)))),
                        Stream.<Runnable>of(this::close, () -> add(List.of(), notifications.remaining())),
                        ZnodeChanges.ofPlan(decision).stream()
                                .<Runnable>map(write -> () -> add(new Commit(
                                        List.of(write), notifications.none(), false, Commit.Pause.NONE, true))))
                .flatMap(each -> each)
                .iterator();
    }

    /**
     * Whether the decision reacts to a failure with more changes than fit into one commit, so that their order matters.
     */
    public static boolean isLargeFailover(Decision decision) {
        return decision.delta().partitions().size() > WriteLimits.MAX_COMMIT_WRITES
                && decision.response().isEmpty()
                && decision.followUps().handover().isEmpty();
    }

    @Override
    public boolean hasNext() {
        while (made.isEmpty() && parts.hasNext()) {
            parts.next().run();
        }
        return !made.isEmpty();
    }

    @Override
    public Commit next() {
        if (!hasNext()) {
            throw new NoSuchElementException("the decision has no more commits");
        }
        return made.remove();
    }

    private Stream<Runnable> topics(Predicate<String> isIncluded) {
        List<String> names = delta.topics().stream().filter(isIncluded).toList();
        return Stream.concat(
                names.stream().<Runnable>map(name -> () -> addTopic(name)),
                names.stream().<Runnable>map(name -> () -> addPartitions(name, false)));
    }

    private void addTopic(String name) {
        Optional<TopicImage> topic = delta.after().topic(name);
        if (topic.isPresent()) {
            put(ZnodeChanges.ofTopic(topic.get(), delta));
            if (delta.after().isBeingDeleted(name) && !delta.before().isBeingDeleted(name)) {
                deletionsBegun.add(name);
            }
            addPartitions(name, true);
        }
    }

    /** @param withNewLeader true to add the partitions whose leader changes, false to add the other partitions */
    private void addPartitions(String name, boolean withNewLeader) {
        Optional<TopicImage> topic = delta.after().topic(name);
        if (topic.isPresent()) {
            Optional<TopicImage> before = delta.before().topic(name);
            BitSet numbers = new BitSet();
            touched.forEachOf(name, number -> {
                int leaderBefore = ZnodeChanges.stateIn(before, number).leader();
                numbers.set(number, withNewLeader == (topic.get().state(number).leader() != leaderBefore));
            });

            for (int number = numbers.nextSetBit(0); number >= 0; number = numbers.nextSetBit(number + 1)) {
                List<Write> state = ZnodeChanges.ofPartition(before, topic.get(), number);

                put(state);
                followerWrites += withNewLeader ? 0 : state.size();
                partitions.add(name, number);
            }
        }
    }

    /** Adds writes that belong together to the open commit, or begins a new commit if they no longer fit. */
    private void put(List<Write> together) {
        int size = sizeBytes(together);
        if (writes.size() + together.size() > WriteLimits.MAX_COMMIT_WRITES
                || bytes + size > WriteLimits.MAX_COMMIT_BYTES) {
            close();
        }
        writes.addAll(together);
        bytes += size;
    }

    private static int sizeBytes(List<Write> together) {
        int size = 0;
        for (Write write : together) {
            size += write.sizeBytes();
        }
        return size;
    }

    private void close() {
        close(Commit.Pause.NONE);
    }

    private void close(Commit.Pause pause) {
        boolean followersOnly = !writes.isEmpty() && followerWrites == writes.size();
        add(new Commit(writes, notifications.of(partitions.build(), deletionsBegun), followersOnly, pause, false));
        writes = new ArrayList<>();
        deletionsBegun = new ArrayList<>();
        bytes = 0;
        followerWrites = 0;
    }

    private void add(List<Write> what, Announcements announcements) {
        add(new Commit(what, announcements, false));
    }

    private void add(Commit commit) {
        if (!commit.writes().isEmpty() || !commit.announcements().isEmpty()) {
            made.add(commit);
        }
    }
}
