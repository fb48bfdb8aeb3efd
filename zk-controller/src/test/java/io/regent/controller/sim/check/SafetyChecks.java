package io.regent.controller.sim.check;

import io.regent.controller.core.event.ControllerRequests.TopicRef;
import io.regent.controller.sim.zookeeper.SimTree;
import io.regent.controller.sim.zookeeper.SimZooKeeper;
import io.regent.metadata.Assignment;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicId;
import io.regent.metadata.znode.BadZnodeException;
import io.regent.metadata.znode.ControllerEpochZnode;
import io.regent.metadata.znode.DeleteTopicsZnode;
import io.regent.metadata.znode.EpochFloorsZnode;
import io.regent.metadata.znode.FormerOrdersZnode;
import io.regent.metadata.znode.PartitionStateZnode;
import io.regent.metadata.znode.PlanProgressZnode;
import io.regent.metadata.znode.ThrottlesZnode;
import io.regent.metadata.znode.TopicZnode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.LeaderAndIsrRequestData.LeaderAndIsrPartitionState;
import org.slf4j.helpers.MessageFormatter;

/**
 * Checks every change of the znodes and every state that a broker accepts, and reports a violation at once. It knows
 * what clients requested, but not how the controller decides.
 */
public final class SafetyChecks {

    private static final String TOPICS = TopicZnode.PARENT + "/";
    private static final String STATE = "/state";

    private final Consumer<String> onViolation;
    private final Map<String, TopicZnode.Content> topics = new TreeMap<>();
    private final Map<PartitionId, PartitionState> states = new TreeMap<>();
    private final Map<Replica, Set<PartitionState>> history = new HashMap<>();
    private final Map<PartitionId, Set<Replicas>> requestedTargets = new HashMap<>();
    private final Set<PartitionId> cancelled = new HashSet<>();
    private final Map<Version, Set<Replicas>> requestedIsrs = new HashMap<>();
    private final Set<String> requestedDeletions = new HashSet<>();
    private final Set<String> unreadable = new HashSet<>();
    private final Set<String> everUnreadablePaths = new HashSet<>();
    private final Set<TopicId> unknowable = new HashSet<>();
    /** By partition, the brokers that had a replica, and the transaction that moved it away. */
    private final Map<Replica, Map<Integer, Long>> moved = new HashMap<>();
    /**
     * The ids of topics that were removed by hand, by name: writes in flight for one may reach the next topic of that
     * name.
     */
    private final Map<String, Set<TopicId>> removedByHand = new HashMap<>();

    private final Map<String, TopicId> marked = new HashMap<>();
    private final Set<PartitionId> rewritten = new HashSet<>();
    private final Set<TopicId> everCreated = new HashSet<>();
    /** The sessions of brokers that write their ISRs themselves. */
    private final Set<Long> isrWriters = new HashSet<>();

    private int terms;
    private int termEpoch;
    /** Higher than {@link #termEpoch} after an older epoch was restored by hand. */
    private int highestEpoch;

    private long termSession;
    private long wonIn;

    /** A partition by topic id. */
    private record Replica(TopicId topic, int partition) {}

    /** One state of a partition. */
    private record Version(TopicId topic, int partition, int partitionEpoch) {}

    /** One state of a partition has replaced another. */
    public record Transition(PartitionId partition, PartitionState before, PartitionState after) {}

    public SafetyChecks(Consumer<String> onViolation) {
        this.onViolation = onViolation;
    }

    private void check(boolean holds, String what, Object... about) {
        if (!holds) {
            onViolation.accept(MessageFormatter.arrayFormat(what, about).getMessage());
        }
    }

    /** The content of the topic's znode, if there is one. */
    public Optional<TopicZnode.Content> topic(String name) {
        return Optional.ofNullable(topics.get(name));
    }

    public Map<String, TopicZnode.Content> topics() {
        return topics;
    }

    public Map<PartitionId, PartitionState> states() {
        return states;
    }

    /** The last readable controller epoch in ZooKeeper. */
    public int controllerEpoch() {
        return termEpoch;
    }

    /** How many terms have begun. */
    public int terms() {
        return terms;
    }

    /** The transaction that wrote the present controller epoch. */
    public long termBegan() {
        return wonIn;
    }

    /** Whether this state was written by hand, so that the leader cannot know its version. */
    boolean isRewritten(PartitionId partition) {
        return rewritten.contains(partition);
    }

    /**
     * Whether this topic is gone and its brokers may keep their replicas, because the controller did not know where
     * they were: the znode was unreadable when the topic was deleted, or was removed by hand.
     */
    public boolean isUnknowable(Uuid topic) {
        return unknowable.contains(new TopicId(topic.getMostSignificantBits(), topic.getLeastSignificantBits()));
    }

    /**
     * Whether this broker had a replica that was moved away and whose topic was deleted since. If it missed the
     * StopReplica, no controller knows about the replica any more.
     */
    public boolean isForgotten(int broker, Uuid topic, PartitionId partition) {
        TopicId id = new TopicId(topic.getMostSignificantBits(), topic.getLeastSignificantBits());
        return !idOf(partition.topic()).equals(id)
                && moved.getOrDefault(new Replica(id, partition.partition()), Map.of())
                        .containsKey(broker);
    }

    /**
     * Whether another broker leads this partition and the controller can know that this one must be notified: it has a
     * replica, or had one when it registered.
     */
    public boolean isDeposed(int broker, long brokerEpoch, Uuid topic, PartitionId partition) {
        TopicId id = new TopicId(topic.getMostSignificantBits(), topic.getLeastSignificantBits());
        PartitionState state = states.get(partition);
        if (!idOf(partition.topic()).equals(id) || state == null || !state.hasLeader() || state.leader() == broker) {
            return false;
        }
        long movedIn = moved.getOrDefault(new Replica(id, partition.partition()), Map.of())
                .getOrDefault(broker, -1L);
        boolean holds = topics.get(partition.topic())
                .assignments()[partition.partition()]
                .replicas()
                .contains(broker);
        return holds || movedIn > brokerEpoch;
    }

    /** Whether this is the id of the topic to which the partition belongs now. */
    public boolean isOf(PartitionId partition, Uuid topic) {
        return idOf(partition.topic())
                .equals(new TopicId(topic.getMostSignificantBits(), topic.getLeastSignificantBits()));
    }

    private TopicId idOf(String topic) {
        return topic(topic).map(TopicZnode.Content::id).orElse(TopicId.NONE);
    }

    /** The name of a topic that exists. */
    public String nameOf(TopicRef topic) {
        return topic.isById()
                ? topics.keySet().stream()
                        .filter(name -> idOf(name).equals(topic.id()))
                        .findFirst()
                        .orElseThrow()
                : topic.name();
    }

    /** The broker with this session writes its ISRs itself. */
    public void writesIsrItself(long session) {
        isrWriters.add(session);
    }

    public void deletionRequested(String topic) {
        requestedDeletions.add(topic);
    }

    public void reassignmentRequested(PartitionId partition, Replicas target) {
        requestedTargets.computeIfAbsent(partition, any -> new HashSet<>()).add(target);
    }

    public void cancellationRequested(PartitionId partition) {
        cancelled.add(partition);
    }

    /** A leader has requested this ISR. */
    public void isrRequested(TopicId topic, int partition, int partitionEpoch, Replicas isr) {
        requestedIsrs
                .computeIfAbsent(new Version(topic, partition, partitionEpoch), any -> new HashSet<>())
                .add(isr);
    }

    /** A response confirmed the creation of this topic. */
    public void creationIsAnswered(TopicId id) {
        check(everCreated.contains(id), "the creation of topic {} was confirmed but is not in ZooKeeper", id);
    }

    /** A response confirmed the deletion of this topic. */
    public void deletionIsAnswered(String name, TopicId id, boolean isGoing) {
        check(isGoing || !idOf(name).equals(id), "the deletion of {} was confirmed but is not in ZooKeeper", name);
    }

    /** A response had this partition state. */
    public void stateIsAnswered(TopicRef named, int partition, PartitionState state) {
        TopicId topic = named.isById() ? named.id() : idOf(named.name());
        check(
                history.getOrDefault(new Replica(topic, partition), Set.of()).contains(state),
                "a response had a state of {}-{} that never was in ZooKeeper: {}",
                topic,
                partition,
                state);
    }

    /** A broker accepts this state. */
    public void obeyed(int broker, Uuid topicId, LeaderAndIsrPartitionState received, int controllerEpoch) {
        TopicId id = new TopicId(topicId.getMostSignificantBits(), topicId.getLeastSignificantBits());
        check(
                controllerEpoch <= highestEpoch,
                "broker {} accepts controller epoch {}, which no controller has",
                broker,
                controllerEpoch);
        boolean wasDurable = history.getOrDefault(new Replica(id, received.partitionIndex()), Set.of()).stream()
                .anyMatch(state -> state.version() == received.partitionEpoch()
                        && state.leaderEpoch() == received.leaderEpoch()
                        && state.leader() == received.leader()
                        && state.isr().equals(Replicas.of(received.isr())));
        check(wasDurable, "broker {} is sent a state that never was in ZooKeeper: {}", broker, received);
    }

    /** Whether this broker has a replica once the running reassignment is complete. */
    boolean isToHold(int broker, PartitionId partition) {
        return topic(partition.topic())
                .filter(topic -> partition.partition() < topic.assignments().length
                        && topic.assignments()[partition.partition()].target().contains(broker))
                .isPresent();
    }

    /** Whether the znode of this partition's topic or state has ever held garbage. */
    boolean wasUnreadable(PartitionId partition) {
        return everUnreadablePaths.contains(TopicZnode.path(partition.topic()))
                || everUnreadablePaths.contains(PartitionStateZnode.path(partition));
    }

    boolean wasRemovedByHand(String topic) {
        return removedByHand.containsKey(topic);
    }

    /** Whether the topic with this id was removed by hand. */
    boolean wasRemovedByHand(String topic, Uuid id) {
        return removedByHand
                .getOrDefault(topic, Set.of())
                .contains(new TopicId(id.getMostSignificantBits(), id.getLeastSignificantBits()));
    }

    /** Whether the topic is being deleted, or gone. */
    boolean isGoing(String topic) {
        return marked.containsKey(topic) || !topics.containsKey(topic);
    }

    public Uuid uuidOf(String topic) {
        return new Uuid(idOf(topic).mostSignificantBits(), idOf(topic).leastSignificantBits());
    }

    public Assignment assignment(PartitionId partition) {
        return topic(partition.topic())
                .filter(topic -> partition.partition() < topic.assignments().length)
                .map(topic -> topic.assignments()[partition.partition()])
                .orElse(Assignment.NONE);
    }

    /** The ISRs that the leader has requested in place of this state. */
    Set<Replicas> requestedIsrs(PartitionId partition, PartitionState state) {
        return requestedIsrs.getOrDefault(
                new Version(idOf(partition.topic()), partition.partition(), state.version()), Set.of());
    }

    /** A transaction was committed. */
    public void agreed(SimZooKeeper.Txn txn) {
        for (SimTree.Change change : txn.changes()) {
            if (change.path().equals(ControllerEpochZnode.PATH)) {
                epoch(txn, change);
            }
        }
        boolean byHand = txn.session() == 0;
        List<PartitionId> touched = new ArrayList<>();
        for (SimTree.Change change : txn.changes()) {
            boolean content = change.isCreation() || change.isDeletion() || change.isOfData();
            if (!content) {
                continue;
            }
            if (isGuarded(change.path()) && !byHand && !isOfLeader(txn) && termEpoch > 0) {
                check(
                        txn.session() == termSession,
                        "{} is written by session {}, while session {} is the controller in epoch {}",
                        change.path(),
                        Long.toHexString(txn.session()),
                        Long.toHexString(termSession),
                        termEpoch);
            }
            if (change.path().startsWith(TOPICS)) {
                try {
                    underTopics(txn, change, byHand, touched);
                } catch (BadZnodeException e) {
                    everUnreadablePaths.add(change.path());
                    check(byHand, "{}", e.getMessage());
                }
            } else if (change.path().startsWith(DeleteTopicsZnode.PARENT + "/")) {
                markerChanged(change.path().substring(DeleteTopicsZnode.PARENT.length() + 1), change, byHand);
            }
        }
        touched.forEach(this::holdsTogether);
    }

    /** Whether a leader writes its ISR. The writes of a controller have a second operation, which checks its epoch. */
    private boolean isOfLeader(SimZooKeeper.Txn txn) {
        return isrWriters.contains(txn.session())
                && txn.request() != null
                && txn.request().ops().size() == 1;
    }

    /** A deletion znode refers to the topic that existed when it was created, if any. */
    private void markerChanged(String topic, SimTree.Change change, boolean byHand) {
        if (change.isCreation()) {
            marked.put(topic, idOf(topic));
        } else if (change.isDeletion()) {
            TopicId marker = marked.remove(topic);
            boolean isLeft = topic(topic).isPresent() && idOf(topic).equals(marker);
            check(byHand || !isLeft || removedByHand.containsKey(topic), "the deletion of {} is forgotten", topic);
        }
    }

    private static boolean isGuarded(String path) {
        return path.startsWith(TOPICS)
                || path.startsWith("/admin/")
                || path.startsWith("/config/topics/")
                || path.startsWith("/config/brokers/")
                || path.equals(PlanProgressZnode.PATH)
                || path.equals(FormerOrdersZnode.PATH)
                || path.equals(EpochFloorsZnode.PATH)
                || path.equals(ThrottlesZnode.PATH);
    }

    private void epoch(SimZooKeeper.Txn txn, SimTree.Change change) {
        try {
            int epoch = change.isDeletion()
                    ? 0
                    : ControllerEpochZnode.decode(change.after().data());
            check(epoch >= termEpoch || txn.session() == 0, "the controller epoch falls to {}", epoch);
            if (epoch > termEpoch) {
                terms++;
                termEpoch = epoch;
                highestEpoch = Math.max(highestEpoch, epoch);
                wonIn = txn.zxid();
                termSession = txn.session();
            } else if (txn.session() == 0) {
                termEpoch = epoch;
            }
        } catch (BadZnodeException e) {
            check(txn.session() == 0, "{}", e.getMessage());
        }
    }

    private void underTopics(SimZooKeeper.Txn txn, SimTree.Change change, boolean byHand, List<PartitionId> touched)
            throws BadZnodeException {
        String below = change.path().substring(TOPICS.length());
        int slash = below.indexOf('/');
        if (slash < 0) {
            topicChanged(txn.zxid(), below, change, byHand, touched);
        } else if (below.endsWith(STATE)) {
            PartitionId partition = partitionAt(below);
            stateChanged(partition, change, byHand, isOfLeader(txn));
            touched.add(partition);
        }
    }

    private static PartitionId partitionAt(String below) {
        String number = below.substring(below.lastIndexOf('/', below.length() - STATE.length() - 1) + 1);
        return new PartitionId(
                below.substring(0, below.indexOf('/')),
                Integer.parseInt(number.substring(0, number.length() - STATE.length())));
    }

    /** The partition whose state is in this znode, if it is a state znode. */
    private Optional<PartitionId> stateAt(String path) {
        return path.startsWith(TOPICS) && path.endsWith(STATE)
                ? Optional.of(partitionAt(path.substring(TOPICS.length()))).filter(states::containsKey)
                : Optional.empty();
    }

    /** The states before and after a change by a controller or a leader, if it has overwritten a state. */
    public Optional<Transition> transition(SimTree.Change change) {
        return stateAt(change.path())
                .filter(partition -> change.isOfData())
                .map(partition -> new Transition(
                        partition, decode(partition, change.before()), decode(partition, change.after())));
    }

    private static PartitionState decode(PartitionId partition, SimTree.Node znode) {
        try {
            return PartitionStateZnode.decode(partition, znode.data(), znode.version());
        } catch (BadZnodeException e) {
            throw new AssertionError("a controller has overwritten a state that it cannot read", e);
        }
    }

    private void topicChanged(long zxid, String name, SimTree.Change change, boolean byHand, List<PartitionId> touched)
            throws BadZnodeException {
        if (change.isDeletion()) {
            check(byHand || requestedDeletions.contains(name), "topic {} is deleted without a request", name);
            TopicZnode.Content gone = topics.remove(name);
            if (byHand) {
                Set<TopicId> ids = removedByHand.computeIfAbsent(name, any -> new HashSet<>());
                Optional.ofNullable(gone).map(TopicZnode.Content::id).ifPresent(ids::add);
            }
            if ((unreadable.remove(name) || byHand) && gone != null) {
                unknowable.add(gone.id());
            }
            return;
        }
        unreadable.add(name);
        TopicZnode.Content after = TopicZnode.decode(name, change.after().data());
        unreadable.remove(name);
        TopicZnode.Content before = topics.put(name, after);
        everCreated.add(after.id());
        unknowable.remove(after.id());
        // The controller may not have seen yet that the topic was created again; the znodes may have the same version.
        boolean isFormer = before != null
                && !before.id().equals(after.id())
                && removedByHand.getOrDefault(name, Set.of()).contains(after.id());
        boolean isComparable = before != null && !byHand && !isFormer;
        for (int number = 0; number < after.assignments().length; number++) {
            touched.add(new PartitionId(name, number));
            if (before != null && number < before.assignments().length) {
                Map<Integer, Long> gone =
                        moved.computeIfAbsent(new Replica(after.id(), number), any -> new HashMap<>());
                before.assignments()[number].replicas().stream().forEach(broker -> gone.put(broker, zxid));
            }
            if (isComparable && number < before.assignments().length) {
                assignmentChanged(
                        new PartitionId(name, number), before.assignments()[number], after.assignments()[number]);
            }
        }
        check(
                !isComparable || marked.containsKey(name) || before.assignments().length <= after.assignments().length,
                "topic {} loses partitions",
                name);
    }

    private void assignmentChanged(PartitionId partition, Assignment before, Assignment after) {
        boolean same = after.target().equals(before.target());
        boolean requested = requestedTargets.getOrDefault(partition, Set.of()).contains(after.target());
        boolean back = cancelled.contains(partition)
                && (after.target().hasSameIds(before.origin()) || keepsCopies(before, after));
        // MoveChecks decides about a partition that has no state yet, since it may have been created on a drained
        // broker.
        boolean isNew = !states.containsKey(partition);
        check(
                same || requested || back || isNew,
                "{} is reassigned from {} to {} without a request",
                partition,
                before,
                after);
    }

    /** Whether a reassignment ends with as many replicas as it began with, some of which it has added. */
    static boolean keepsCopies(Assignment before, Assignment after) {
        return after.adding().isEmpty()
                && before.replicas().containsAll(after.target())
                && after.target().size() == before.origin().size()
                && after.target().stream().anyMatch(before.adding()::contains);
    }

    private void stateChanged(PartitionId partition, SimTree.Change change, boolean byHand, boolean byLeader)
            throws BadZnodeException {
        if (change.isDeletion()) {
            states.remove(partition);
            return;
        }
        PartitionState before = change.isCreation() ? null : states.get(partition);
        PartitionState after = PartitionStateZnode.decode(
                partition, change.after().data(), change.after().version());
        states.put(partition, after);
        TopicId id = idOf(partition.topic());
        isDurable(id, partition, after);
        if (byHand) {
            rewritten.add(partition);
            return;
        }
        removedByHand.getOrDefault(partition.topic(), Set.of()).forEach(former -> isDurable(former, partition, after));
        check(
                byLeader || after.controllerEpoch() == termEpoch,
                "{} is written under an old epoch: {}",
                partition,
                after);
        if (before == null) {
            return;
        }
        check(
                after.leaderEpoch() == before.leaderEpoch() || after.leaderEpoch() == before.leaderEpoch() + 1,
                "the leader epoch of {} goes from {} to {}",
                partition,
                before,
                after);
        check(
                after.leader() == before.leader() || after.leaderEpoch() > before.leaderEpoch(),
                "another leader of {} in the same leader epoch: {}, then {}",
                partition,
                before,
                after);
    }

    private void isDurable(TopicId topic, PartitionId partition, PartitionState state) {
        history.computeIfAbsent(new Replica(topic, partition.partition()), any -> new HashSet<>())
                .add(state);
    }

    /** The state and the assignment must match once the whole transaction is applied. */
    private void holdsTogether(PartitionId partition) {
        PartitionState state = states.get(partition);
        TopicZnode.Content topic = topics.get(partition.topic());
        if (state == null
                || topic == null
                || partition.partition() >= topic.assignments().length
                || removedByHand.containsKey(partition.topic())) {
            return;
        }
        Replicas replicas = topic.assignments()[partition.partition()].replicas();
        check(!state.isr().isEmpty(), "{} has no ISR", partition);
        check(replicas.containsAll(state.isr()), "the ISR of {} is not among {}: {}", partition, replicas, state);
        check(
                !state.hasLeader() || state.isr().contains(state.leader()),
                "the leader of {} is not in sync: {}",
                partition,
                state);
    }
}
