package io.regent.controller.sim.check;

import com.google.common.base.Splitter;
import com.google.common.collect.Sets;
import io.regent.controller.sim.PlanEvent;
import io.regent.controller.sim.SimWorld;
import io.regent.controller.sim.zookeeper.SimTree;
import io.regent.controller.sim.zookeeper.SimZooKeeper;
import io.regent.metadata.Move;
import io.regent.metadata.znode.BadZnodeException;
import io.regent.metadata.znode.ConfigChangeZnode;
import io.regent.metadata.znode.ConfigZnode;
import io.regent.metadata.znode.TopicZnode;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Stream;

/** Knows which throttles others have set, and checks those of the controller against them. */
public final class ThrottleChecks {
    public static final String LEADER_RATE = "leader.replication.throttled.rate";
    public static final String FOLLOWER_RATE = "follower.replication.throttled.rate";
    public static final String LEADER_REPLICAS = "leader.replication.throttled.replicas";
    public static final String FOLLOWER_REPLICAS = "follower.replication.throttled.replicas";
    public static final List<String> KEYS = List.of(LEADER_RATE, FOLLOWER_RATE, LEADER_REPLICAS, FOLLOWER_REPLICAS);

    private final SimWorld world;
    private final Set<Throttle> foreign = new LinkedHashSet<>();

    /** What a controller has set during the open plan. */
    private final Set<Throttle> own = new HashSet<>();

    /** What others have removed during the open plan, perhaps just before the move that relies on it. */
    private final Set<Throttle> removedByOthers = new HashSet<>();

    /** A rate of a broker, or one element of a topic's list of replicas. */
    public record Throttle(String path, String key, String value) {}

    public ThrottleChecks(SimWorld world) {
        this.world = world;
    }

    public static String brokerPath(int id) {
        return ConfigZnode.path(ConfigZnode.EntityType.BROKERS, Integer.toString(id));
    }

    /** The overrides in this znode, which may be null. */
    public static SortedMap<String, String> config(String path, SimTree.Node node) {
        try {
            return ConfigZnode.decode(path, node == null ? null : node.data());
        } catch (BadZnodeException e) {
            throw new AssertionError(e);
        }
    }

    private static Set<Throttle> throttles(String path, SimTree.Node node) {
        Set<Throttle> throttles = new LinkedHashSet<>();
        config(path, node).forEach((key, values) -> {
            if (KEYS.contains(key)) {
                Splitter.on(',')
                        .omitEmptyStrings()
                        .split(values)
                        .forEach(value -> throttles.add(new Throttle(path, key, value)));
            }
        });
        return throttles;
    }

    private Set<Throttle> throttles(String path) {
        return throttles(path, world.zooKeeper().agreed().get(path).orElse(null));
    }

    /** The configurations of all topics and brokers. */
    public List<String> paths() {
        return Stream.of(ConfigZnode.EntityType.TOPICS, ConfigZnode.EntityType.BROKERS)
                .flatMap(type -> world.zooKeeper().agreed().children(type.parent()).stream()
                        .map(name -> ConfigZnode.path(type, name)))
                .toList();
    }

    /** If somebody else set the same, nobody could tell whose it is. */
    public boolean isOwn(Throttle throttle) {
        return own.contains(throttle);
    }

    /** A transaction was committed. */
    public void agreed(SimZooKeeper.Txn txn) {
        for (SimTree.Change change : txn.changes()) {
            String path = change.path();
            if (path.startsWith(ConfigZnode.EntityType.TOPICS.parent() + "/")
                    || path.startsWith(ConfigZnode.EntityType.BROKERS.parent() + "/")) {
                changed(txn, change);
            }
        }
    }

    private void changed(SimZooKeeper.Txn txn, SimTree.Change change) {
        String path = change.path();
        Set<Throttle> before = throttles(path, change.before());
        Set<Throttle> after = throttles(path, change.after());
        Set<Throttle> added = Sets.difference(after, before);
        Set<Throttle> removed = Sets.difference(before, after);
        if (txn.session() == 0) {
            world.counters().countIf(!Collections.disjoint(removed, own), PlanEvent.OWN_THROTTLE_CLEARED_BY_TOOL);
            world.counters().countIf(!added.isEmpty(), PlanEvent.FOREIGN_THROTTLE_SET);
            removedByOthers.addAll(removed);
        } else if (change.isDeletion() || (after.isEmpty() && createsTopic(txn, path))) {
            foreign.removeIf(throttle -> throttle.path().equals(path));
            removedByOthers.addAll(removed);
        } else {
            own.addAll(Sets.difference(added, foreign));
            removedByOthers.removeAll(added);
            check(before.equals(after) || notifies(txn, path), "brokers are not notified of the throttles in " + path);
            check(
                    removed.stream()
                            .noneMatch(each ->
                                    foreign.contains(each) && path.startsWith(ConfigZnode.EntityType.TOPICS.parent())),
                    "the controller removes throttles of others: " + removed);
        }
    }

    /** Somebody else has replaced the value of a key; empty if it was removed. */
    public void setByOthers(String path, String key, Optional<String> value) {
        foreign.removeIf(
                throttle -> throttle.path().equals(path) && throttle.key().equals(key));
        value.ifPresent(text -> foreign.add(new Throttle(path, key, text)));
    }

    /** A new topic does not inherit the configuration of one that was removed by hand. */
    private static boolean createsTopic(SimZooKeeper.Txn txn, String configPath) {
        String topic = TopicZnode.path(configPath.substring(configPath.lastIndexOf('/') + 1));
        return txn.changes().stream()
                .anyMatch(change -> change.isCreation() && change.path().equals(topic));
    }

    private static boolean notifies(SimZooKeeper.Txn txn, String path) {
        byte[] notification = ConfigChangeZnode.encode(path.substring(ConfigZnode.ROOT.length() + 1));
        return txn.changes().stream()
                .anyMatch(change -> change.isCreation()
                        && change.path().startsWith(ConfigChangeZnode.SEQUENCE_PATH)
                        && Arrays.equals(change.after().data(), notification));
    }

    /** Any old replica may come to lead, and so to send. */
    void moveBegins(Move move) {
        move.from().stream().forEach(id -> checkThrottled(move, id, LEADER_RATE, LEADER_REPLICAS));
        move.added().stream().forEach(id -> checkThrottled(move, id, FOLLOWER_RATE, FOLLOWER_REPLICAS));
        world.counters().count(PlanEvent.MOVE_THROTTLED);
    }

    private void checkThrottled(Move move, int broker, String rateKey, String replicasKey) {
        Set<String> names = Set.of("*", move.partition().partition() + ":" + broker);
        check(
                values(ConfigZnode.topicPath(move.partition().topic()), replicasKey)
                        .anyMatch(names::contains),
                move + " begins without broker " + broker + " in " + replicasKey);
        check(
                values(brokerPath(broker), rateKey).findAny().isPresent(),
                move + " begins without " + rateKey + " on broker " + broker);
    }

    private Stream<String> values(String path, String key) {
        return Stream.concat(throttles(path).stream(), removedByOthers.stream())
                .filter(throttle ->
                        throttle.path().equals(path) && throttle.key().equals(key))
                .map(Throttle::value);
    }

    public void planEnded() {
        difference().ifPresent(what -> world.violate("a plan has ended, and " + what));
        world.counters()
                .countIf(
                        own.stream()
                                .anyMatch(mine -> foreign.stream()
                                        .anyMatch(other -> other.path().equals(mine.path()))),
                        PlanEvent.FOREIGN_THROTTLE_KEPT);
        own.clear();
        removedByOthers.clear();
    }

    /** How the throttles differ from those that others have set. */
    Optional<String> difference() {
        Set<Throttle> present = new LinkedHashSet<>();
        paths().forEach(path -> present.addAll(throttles(path)));
        return present.equals(foreign)
                ? Optional.empty()
                : Optional.of("the throttles " + Sets.difference(present, foreign) + " are left, and those of others "
                        + Sets.difference(foreign, present) + " are gone");
    }

    private void check(boolean holds, String what) {
        if (!holds) {
            world.violate(what);
        }
    }
}
