package io.regent.broker.cluster.join;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.regent.broker.BrokerConfig;
import io.regent.broker.cluster.StartupCalls;
import io.regent.broker.cluster.TieringTraces;
import io.regent.broker.cluster.join.StoredFacts.LogDir;
import io.regent.broker.cluster.join.StoredFacts.Trace;
import io.regent.broker.log.directory.DirectoryIdentity;
import io.regent.broker.log.directory.MissingLogsMarker;
import io.regent.broker.log.files.LogDirNames;
import io.regent.broker.security.acl.AclLayout;
import io.regent.metadata.TieredTopics;
import io.regent.metadata.TopicId;
import io.regent.metadata.znode.BadZnodeException;
import io.regent.metadata.znode.DelegationTokenZnode;
import io.regent.metadata.znode.DeleteTopicsZnode;
import io.regent.metadata.znode.MigrationZnode;
import io.regent.metadata.znode.TopicZnode;
import io.regent.zk.client.Calls;
import io.regent.zk.client.RetriedCall;
import io.regent.zk.client.ZkFailure;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.ZkSession;
import io.regent.zk.client.Znode;
import io.regent.zk.cluster.ClusterZnodes;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.metadata.properties.MetaProperties;
import org.apache.kafka.metadata.properties.MetaPropertiesVersion;
import org.apache.kafka.server.config.ServerConfigs;
import org.apache.zookeeper.KeeperException.Code;

/**
 * Reads the {@link StoredFacts} of a node. It writes nothing, and opens no log.
 *
 * <p>A stopped cluster does not show whether its protocol was 2.8 or 3.0. ACLs and delegation tokens are found only in
 * the cluster's own ZooKeeper, and only if the node may list them.
 */
public final class StoredFactsReader {
    /** A controller gives ids to all topics or to none, so a few topics stand for all. */
    private static final int SAMPLED_TOPICS = 10;

    private final ZkSession session;

    public StoredFactsReader(ZkSession session) {
        this.session = session;
    }

    /** Blocks, and fails as {@link StartupCalls#await}. */
    public StoredFacts read(BrokerConfig config, int nodeId, Map<String, Map<String, String>> topics) {
        Map<Trace, CompletableFuture<Boolean>> traces = Map.of(
                Trace.ACLS, hasChildren(new AclLayout().parents().keySet()),
                Trace.TOKENS, hasChildren(List.of(DelegationTokenZnode.PARENT)),
                Trace.METADATA_COPIED_TO_KRAFT, isCopiedToKRaft(),
                Trace.TOPICS_WITHOUT_IDS, lackIds(topics.keySet()));
        Map<String, TopicZnode.Content> remaining = remaining(
                config.hasBrokerRole() ? topics.keySet() : Set.of(),
                config.getBoolean(ServerConfigs.DELETE_TOPIC_ENABLE_CONFIG));
        Set<String> tiered = Maps.filterValues(topics, TieredTopics::isTiered).keySet();
        Set<TopicPartition> assigned = assigned(Maps.filterKeys(remaining, tiered::contains), nodeId);
        List<Path> paths = config.hasBrokerRole() ? config.logDirs() : List.of();
        List<LogDir> logDirs = paths.stream()
                .map(dir -> new LogDir(
                        dir, version(dir), logs(dir), DirectoryIdentity.isAbsent(dir), MissingLogsMarker.isIn(dir)))
                .toList();
        StoredReplicas replicas = remaining.isEmpty()
                ? StoredReplicas.NONE
                : new StoredReplicasReader(session, nodeId, logDirs).read(remaining);
        Set<Trace> found = traces.keySet().stream()
                .filter(trace -> StartupCalls.await(traces.get(trace)))
                .collect(Collectors.toCollection(HashSet::new));
        if (!tiered.isEmpty() && hasTieredStorage(config, logDirs, assigned)) {
            found.add(Trace.TIERED_STORAGE);
        }
        return new StoredFacts(config, nodeId, topics, assigned, logDirs, replicas, found);
    }

    private boolean hasTieredStorage(BrokerConfig config, List<LogDir> logDirs, Set<TopicPartition> assigned) {
        var metadataTopic = RetriedCall.call(session, handle -> topics(handle, List.of(TieredTopics.METADATA_TOPIC)));
        return TieringTraces.inCluster(
                        config, !StartupCalls.await(metadataTopic).isEmpty())
                || logDirs.stream()
                        .anyMatch(dir -> TieringTraces.inLogs(dir.path(), Sets.intersection(assigned, dir.logs())));
    }

    private CompletableFuture<Boolean> hasChildren(Collection<String> parents) {
        return lookFor(handle -> Calls.pipeline(List.copyOf(parents), parents.size(), handle::children)
                .thenApply(lists -> lists.stream().anyMatch(children -> !children.isEmpty())));
    }

    private CompletableFuture<Boolean> isCopiedToKRaft() {
        return lookFor(handle -> handle.read(MigrationZnode.PATH)
                .thenApply(found -> found.map(Znode::data)
                        .filter(MigrationZnode::showsCopiedMetadata)
                        .isPresent()));
    }

    private CompletableFuture<Boolean> lackIds(Collection<String> topics) {
        List<String> sample = topics.stream().sorted().limit(SAMPLED_TOPICS).toList();
        return lookFor(handle -> topics(handle, sample)
                .thenApply(read -> read.stream()
                        .flatMap(topic -> decode(topic).stream())
                        .map(TopicZnode.Content::id)
                        .distinct()
                        .toList()
                        .equals(List.of(TopicId.NONE))));
    }

    /** A node does not need these znodes for its work, so it also starts if it may not read them. */
    private CompletableFuture<Boolean> lookFor(Function<ZkHandle, CompletableFuture<Boolean>> trace) {
        return unlessDenied(RetriedCall.call(session, trace), false);
    }

    private static <T> CompletableFuture<T> unlessDenied(CompletableFuture<T> read, T ifDenied) {
        return read.exceptionallyCompose(
                thrown -> Errors.maybeUnwrapException(thrown) instanceof ZkFailure failure && failure.is(Code.NOAUTH)
                        ? CompletableFuture.completedFuture(ifDenied)
                        : CompletableFuture.failedFuture(thrown));
    }

    private CompletableFuture<List<Znode>> topics(ZkHandle handle, Collection<String> names) {
        return readAll(handle, names.stream().map(TopicZnode::path).toList());
    }

    private CompletableFuture<List<Znode>> readAll(ZkHandle handle, List<String> paths) {
        return Calls.readAll(handle, paths, session.settings().maxInFlight())
                .thenApply(read -> read.stream().flatMap(Optional::stream).toList());
    }

    /** Reads the znodes of those topics that are not being deleted. There are none if the node may not read one. */
    private Map<String, TopicZnode.Content> remaining(Collection<String> names, boolean deletionEnabled) {
        var read = RetriedCall.call(session, handle -> topics(handle, names));
        var markers = RetriedCall.call(
                session,
                handle -> handle.children(DeleteTopicsZnode.PARENT)
                        .thenCompose(marked -> readAll(handle, Lists.transform(marked, DeleteTopicsZnode::path))));
        Map<String, Znode> markerByPath = Maps.uniqueIndex(
                deletionEnabled ? StartupCalls.await(unlessDenied(markers, List.of())) : List.of(), Znode::path);
        Map<String, TopicZnode.Content> remaining = new HashMap<>();
        for (Znode topic : StartupCalls.await(unlessDenied(read, List.of()))) {
            Znode marker = markerByPath.get(DeleteTopicsZnode.path(nameOf(topic)));
            if (!ClusterZnodes.isMarked(topic, Optional.ofNullable(marker))) {
                decode(topic).ifPresent(content -> remaining.put(nameOf(topic), content));
            }
        }
        return remaining;
    }

    private static Set<TopicPartition> assigned(Map<String, TopicZnode.Content> topics, int nodeId) {
        Set<TopicPartition> assigned = new HashSet<>();
        topics.forEach((name, topic) -> IntStream.range(0, topic.assignments().length)
                .filter(number -> topic.assignments()[number].replicas().contains(nodeId))
                .forEach(number -> assigned.add(new TopicPartition(name, number))));
        return assigned;
    }

    private static Optional<TopicZnode.Content> decode(Znode topic) {
        try {
            return Optional.of(TopicZnode.decode(nameOf(topic), topic.data()));
        } catch (BadZnodeException reportedByController) {
            return Optional.empty();
        }
    }

    private static String nameOf(Znode topic) {
        return topic.path().substring(TopicZnode.PARENT.length() + 1);
    }

    private static Optional<MetaPropertiesVersion> version(Path dir) {
        try {
            return DirectoryIdentity.read(dir.toFile()).map(MetaProperties::version);
        } catch (IOException | KafkaException reportedWhenClaimed) {
            return Optional.empty();
        }
    }

    private static Set<TopicPartition> logs(Path dir) {
        return Stream.ofNullable(dir.toFile().listFiles(File::isDirectory))
                .flatMap(Stream::of)
                .filter(log -> !LogDirNames.isIgnored(log) && !LogDirNames.isDeleted(log) && !LogDirNames.isStray(log))
                .flatMap(log -> partitionOf(log).stream())
                .collect(Collectors.toSet());
    }

    private static Optional<TopicPartition> partitionOf(File log) {
        try {
            return Optional.of(LogDirNames.parse(log));
        } catch (KafkaException reportedWhenOpened) {
            return Optional.empty();
        }
    }
}
