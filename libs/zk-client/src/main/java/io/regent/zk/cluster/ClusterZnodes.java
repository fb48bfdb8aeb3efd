package io.regent.zk.cluster;

import io.regent.metadata.Assignment;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.TopicId;
import io.regent.metadata.znode.BadZnodeException;
import io.regent.metadata.znode.BrokerZnode;
import io.regent.metadata.znode.ClusterIdZnode;
import io.regent.metadata.znode.ConfigZnode;
import io.regent.metadata.znode.ConfigZnode.EntityType;
import io.regent.metadata.znode.ControllerEpochZnode;
import io.regent.metadata.znode.ControllerListingZnode;
import io.regent.metadata.znode.ControllerZnode;
import io.regent.metadata.znode.DeleteTopicsZnode;
import io.regent.metadata.znode.PersistentZnodes;
import io.regent.metadata.znode.RegentNodeZnodes;
import io.regent.metadata.znode.RegistrationTagZnode;
import io.regent.metadata.znode.StoredTopic;
import io.regent.metadata.znode.TopicZnode;
import io.regent.zk.client.Calls;
import io.regent.zk.client.RetriedCall;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.ZkSession;
import io.regent.zk.client.Znode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.internals.Topic;

/**
 * Reads and writes the znodes that a broker uses besides its registration, over the node's session.
 *
 * <p>Thread-safe. Futures complete on the session's thread, which must not be blocked. They fail with
 * {@link ZkUnreachableException} if ZooKeeper cannot be reached for {@code zookeeper.connection.timeout.ms}, and with
 * {@link IllegalStateException} if a znode cannot be parsed. A write is repeated if its reply is lost; all writes here
 * are idempotent, except that {@link #generateBrokerId} may skip an id.
 */
public final class ClusterZnodes {

    private final ZkSession session;

    public ClusterZnodes(ZkSession session) {
        this.session = session;
    }

    /** Creates the missing ones of the persistent znodes that each Kafka broker creates when it starts. */
    public CompletableFuture<Void> createRoots() {
        return create(PersistentZnodes.PATHS);
    }

    /** Whether a node is registered at this path. The listing of a controller-only node is no registration. */
    public CompletableFuture<Boolean> isRegistered(String path) {
        return RetriedCall.call(
                session,
                handle -> handle.read(path)
                        .thenApply(found -> found.filter(znode -> !ControllerListingZnode.matches(znode.data()))
                                .isPresent()));
    }

    /**
     * The registered brokers. A registration that cannot be parsed is left out; the controller's part of the node
     * reports it. Their tags are not read.
     */
    public CompletableFuture<List<BrokerRegistration>> brokers() {
        return nodes(BrokerZnode.PARENT);
    }

    /** The registered brokers without a tag, which include all of Apache Kafka. */
    public CompletableFuture<List<BrokerRegistration>> untaggedBrokers() {
        return brokers().thenCompose(this::untagged);
    }

    /** Those of these registrations that have no tag. */
    public CompletableFuture<List<BrokerRegistration>> untagged(List<BrokerRegistration> brokers) {
        return children(RegistrationTagZnode.PARENT)
                .thenApply(tags -> brokers.stream()
                        .filter(broker -> tags.stream().noneMatch(tag -> tag.czxid() == broker.epoch()))
                        .toList());
    }

    /** The registered controller-only nodes, as for {@link #brokers}. */
    public CompletableFuture<List<BrokerRegistration>> controllerOnlyNodes() {
        return nodes(RegentNodeZnodes.CONTROLLERS);
    }

    private CompletableFuture<List<BrokerRegistration>> nodes(String parent) {
        return children(parent)
                .thenApply(read ->
                        read.stream().flatMap(znode -> broker(znode).stream()).toList());
    }

    private CompletableFuture<List<Znode>> children(String parent) {
        return RetriedCall.call(
                session,
                handle -> handle.children(parent)
                        .thenCompose(ids -> Calls.readAll(
                                handle,
                                ids.stream().map(id -> parent + "/" + id).toList(),
                                session.settings().maxInFlight()))
                        .thenApply(
                                read -> read.stream().flatMap(Optional::stream).toList()));
    }

    private static Optional<BrokerRegistration> broker(Znode znode) {
        if (ControllerListingZnode.matches(znode.data())) {
            return Optional.empty();
        }
        try {
            int id = BrokerZnode.brokerId(znode.path().substring(znode.path().lastIndexOf('/') + 1));
            return Optional.of(BrokerZnode.decode(id, znode.data(), znode.czxid()));
        } catch (BadZnodeException e) {
            return Optional.empty();
        }
    }

    /** Whether this znode exists. */
    public CompletableFuture<Boolean> exists(String path) {
        return RetriedCall.call(session, handle -> handle.read(path).thenApply(Optional::isPresent));
    }

    /** Creates those of these persistent znodes, and of their ancestors, that are missing. */
    public CompletableFuture<Void> create(List<String> wanted) {
        return RetriedCall.call(session, handle -> Calls.createMissing(handle, wanted));
    }

    /**
     * The cluster's id. If it has none yet, the proposed one is stored. Brokers that start together get the same id,
     * since only one of them can create the znode.
     */
    public CompletableFuture<String> clusterIdOrCreate(String proposed) {
        return RetriedCall.call(
                session,
                handle -> createParents(handle, ClusterIdZnode.PATH)
                        .thenCompose(parents ->
                                Calls.createIfAbsent(handle, ClusterIdZnode.PATH, ClusterIdZnode.encode(proposed)))
                        .thenCompose(created -> handle.read(ClusterIdZnode.PATH))
                        .thenApply(znode -> decoded(() ->
                                ClusterIdZnode.decode(znode.map(Znode::data).orElse(null)))));
    }

    /** The cluster's id; empty before its first start. */
    public CompletableFuture<Optional<String>> clusterId() {
        return RetriedCall.call(session, handle -> handle.read(ClusterIdZnode.PATH))
                .thenApply(found -> found.map(znode -> decoded(() -> ClusterIdZnode.decode(znode.data()))));
    }

    private static CompletableFuture<Void> createParents(ZkHandle handle, String path) {
        return Calls.createMissing(handle, List.of(path.substring(0, path.lastIndexOf('/'))));
    }

    /**
     * A new, unique broker id ({@code broker.id.generation.enable}). If the reply is lost, an id is skipped.
     *
     * @param reservedMax {@code reserved.broker.max.id}: generated ids are higher
     */
    public CompletableFuture<Integer> generateBrokerId(int reservedMax) {
        return RetriedCall.call(
                session,
                handle -> handle.set(PersistentZnodes.BROKER_SEQUENCE, new byte[0], -1)
                        .thenApply(version -> reservedMax + version));
    }

    /**
     * The configuration overrides of a topic, a broker ({@link ConfigZnode#DEFAULT_ENTITY} for all) or another entity.
     */
    public CompletableFuture<Map<String, String>> config(EntityType type, String name) {
        String path = ConfigZnode.path(type, name);
        return RetriedCall.call(session, handle -> handle.read(path).thenApply(ClusterZnodes::config));
    }

    static Map<String, String> config(Optional<Znode> found) {
        return found.isEmpty()
                ? Map.of()
                : decoded(
                        () -> ConfigZnode.decode(found.get().path(), found.get().data()));
    }

    /** The names of all topics, as ZooKeeper lists them. */
    public CompletableFuture<List<String>> topics() {
        return RetriedCall.call(session, handle -> handle.children(TopicZnode.PARENT));
    }

    /** As {@link #topics}, but the list is current even if this session's server lags. */
    public CompletableFuture<List<String>> currentTopics() {
        return RetriedCall.call(
                session, handle -> handle.sync(TopicZnode.PARENT).thenCompose(_ -> handle.children(TopicZnode.PARENT)));
    }

    /** Whether any topic has a replica on this broker. It reads all topics. */
    public CompletableFuture<Boolean> hasReplicasOn(int brokerId) {
        return topics().thenCompose(names -> RetriedCall.call(
                        session,
                        handle -> Calls.readAll(
                                handle,
                                names.stream().map(TopicZnode::path).toList(),
                                session.settings().maxInFlight())))
                .thenApply(read ->
                        read.stream().flatMap(Optional::stream).anyMatch(topic -> hasReplicaOn(brokerId, topic)));
    }

    private static boolean hasReplicaOn(int brokerId, Znode topic) {
        String name = topic.path().substring(TopicZnode.PARENT.length() + 1);
        return Stream.of(decoded(() -> TopicZnode.decode(name, topic.data())).assignments())
                .anyMatch(assignment -> assignment.replicas().contains(brokerId));
    }

    /** Whether a partition is assigned to this broker alone. It is not if its topic's znode cannot be parsed. */
    public CompletableFuture<Boolean> isOnlyReplica(int brokerId, String topic, int partition) {
        return RetriedCall.call(session, handle -> handle.read(TopicZnode.path(topic)))
                .thenApply(found -> found.filter(znode -> isOnlyReplica(brokerId, topic, partition, znode))
                        .isPresent());
    }

    private static boolean isOnlyReplica(int brokerId, String topic, int partition, Znode znode) {
        try {
            Assignment[] assignments = TopicZnode.decode(topic, znode.data()).assignments();
            return partition < assignments.length
                    && assignments[partition].replicas().size() == 1
                    && assignments[partition].replicas().contains(brokerId);
        } catch (BadZnodeException reportedByController) {
            return false;
        }
    }

    /** How many partitions a topic has; empty when there is no such topic. */
    public CompletableFuture<OptionalInt> partitionCount(String topic) {
        return RetriedCall.call(
                session,
                handle -> handle.read(TopicZnode.path(topic))
                        .thenApply(found -> found.isEmpty()
                                ? OptionalInt.empty()
                                : OptionalInt.of(partitionCount(topic, found.get()))));
    }

    /**
     * How many partitions of a topic remain: 0 if there is no such topic, or it is being deleted. The result reflects
     * every change that was made before this call, also if this session's server lags.
     *
     * @param deletionEnabled {@code delete.topic.enable}; if false, the controller ignores a mark for deletion
     */
    public CompletableFuture<Integer> remainingPartitions(String topic, boolean deletionEnabled) {
        return RetriedCall.call(
                session,
                handle -> handle.sync(TopicZnode.PARENT)
                        .thenCompose(synced -> remaining(handle, topic, deletionEnabled))
                        .thenApply(read ->
                                read.map(found -> partitionCount(topic, found)).orElse(0)));
    }

    /**
     * Those of these topics that ZooKeeper has.
     *
     * @param lastUseMs for each name, when a topic of that name was last used
     */
    public CompletableFuture<Map<String, StoredTopic>> storedTopics(
            Map<String, Long> lastUseMs, boolean deletionEnabled) {
        List<String> names = lastUseMs.keySet().stream().filter(Topic::isValid).toList();
        return RetriedCall.call(
                session,
                handle -> Calls.pipeline(
                                names,
                                session.settings().maxInFlight(),
                                name -> stored(handle, name, lastUseMs.get(name), deletionEnabled)
                                        .thenApply(read -> read.map(found -> Map.entry(name, found))))
                        .thenApply(read -> read.stream()
                                .flatMap(Optional::stream)
                                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue))));
    }

    private static CompletableFuture<Optional<StoredTopic>> stored(
            ZkHandle handle, String topic, long lastUseMs, boolean deletionEnabled) {
        return handle.readAll(List.of(TopicZnode.path(topic), DeleteTopicsZnode.path(topic)))
                .thenApply(read -> read.getFirst()
                        .map(found -> new StoredTopic(
                                certainId(topic, found, lastUseMs),
                                found.createdMs() > lastUseMs,
                                deletionEnabled && isMarked(found, read.getLast()))));
    }

    /** A topic can get another id without a deletion, after an old tool or controller has rewritten its znode. */
    private static TopicId certainId(String topic, Znode znode, long lastUseMs) {
        try {
            return znode.version() == 0 || znode.createdMs() > lastUseMs
                    ? TopicZnode.decode(topic, znode.data()).id()
                    : TopicId.NONE;
        } catch (BadZnodeException reportedByController) {
            return TopicId.NONE;
        }
    }

    private static CompletableFuture<Optional<Znode>> remaining(
            ZkHandle handle, String topic, boolean deletionEnabled) {
        return handle.readAll(List.of(TopicZnode.path(topic), DeleteTopicsZnode.path(topic)))
                .thenApply(read ->
                        read.getFirst().filter(found -> !deletionEnabled || !isMarked(found, read.getLast())));
    }

    /** Whether the topic is marked for deletion. An older mark was made for an earlier topic of the same name. */
    public static boolean isMarked(Znode topic, Optional<Znode> deletionMark) {
        return deletionMark.filter(mark -> mark.czxid() >= topic.czxid()).isPresent();
    }

    private static int partitionCount(String topic, Znode znode) {
        return decoded(() -> TopicZnode.decode(topic, znode.data())).assignments().length;
    }

    /** The KRaft controller that holds {@code /controller}; empty if the cluster is in ZooKeeper mode. */
    public CompletableFuture<OptionalInt> kraftController() {
        return controller()
                .thenApply(found -> found.filter(ControllerZnode.Content::isKRaft)
                        .map(content -> OptionalInt.of(content.brokerId()))
                        .orElse(OptionalInt.empty()));
    }

    /**
     * The node that holds {@code /controller}, and since when; empty if there is none, or the znode cannot be parsed.
     */
    public CompletableFuture<Optional<ControllerZnode.Content>> controller() {
        return RetriedCall.call(
                session,
                handle ->
                        handle.read(ControllerZnode.PATH).thenApply(found -> found.flatMap(ClusterZnodes::controller)));
    }

    /**
     * An invalid {@code /controller} does not keep a broker from starting; the controller's part of the node reports
     * it.
     */
    private static Optional<ControllerZnode.Content> controller(Znode znode) {
        try {
            return Optional.of(ControllerZnode.decode(znode.data()));
        } catch (BadZnodeException e) {
            return Optional.empty();
        }
    }

    /** The latest controller epoch; 0 before the first controller. */
    public CompletableFuture<Integer> controllerEpoch() {
        return RetriedCall.call(
                session,
                handle -> handle.read(ControllerEpochZnode.PATH)
                        .thenApply(found -> found.isEmpty()
                                ? 0
                                : decoded(() ->
                                        ControllerEpochZnode.decode(found.get().data()))));
    }

    private interface Decoding<T> {
        T run() throws BadZnodeException;
    }

    private static <T> T decoded(Decoding<T> decoding) {
        try {
            return decoding.run();
        } catch (BadZnodeException e) {
            throw new CompletionException(new IllegalStateException(e.getMessage(), e));
        }
    }
}
