package io.regent.broker.cluster.join;

import io.regent.broker.cluster.StartupCalls;
import io.regent.broker.cluster.join.StoredFacts.LogDir;
import io.regent.broker.log.files.LogDirNames;
import io.regent.metadata.Assignment;
import io.regent.metadata.PartitionId;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicId;
import io.regent.metadata.znode.BadZnodeException;
import io.regent.metadata.znode.PartitionStateZnode;
import io.regent.metadata.znode.TopicZnode;
import io.regent.zk.client.Calls;
import io.regent.zk.client.RetriedCall;
import io.regent.zk.client.ZkSession;
import io.regent.zk.client.Znode;
import io.regent.zk.cluster.ClusterZnodes;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.storage.internals.checkpoint.PartitionMetadataFile;

/** Reads the {@link StoredReplicas} of a broker. It writes nothing, and opens no log. */
record StoredReplicasReader(ZkSession session, int brokerId, List<LogDir> logDirs) {

    /**
     * Blocks, and fails as {@link StartupCalls#await}.
     *
     * @param topics the znodes of the topics that are not being deleted, by name
     */
    StoredReplicas read(Map<String, TopicZnode.Content> topics) {
        List<TopicPartition> withoutLog = new ArrayList<>();
        boolean areOthersAssigned = false;
        for (Map.Entry<String, TopicZnode.Content> topic : topics.entrySet()) {
            Assignment[] assignments = topic.getValue().assignments();
            for (int number = 0; number < assignments.length; number++) {
                TopicPartition partition = new TopicPartition(topic.getKey(), number);
                areOthersAssigned |=
                        !assignments[number].replicas().without(brokerId).isEmpty();
                if (isOnlyThisBroker(assignments[number].origin())
                        && logDirs.stream().noneMatch(dir -> dir.logs().contains(partition))) {
                    withoutLog.add(partition);
                }
            }
        }
        boolean hasOtherBrokers = areOthersAssigned
                || StartupCalls.await(new ClusterZnodes(session).brokers()).stream()
                        .anyMatch(broker -> broker.id() != brokerId);
        return new StoredReplicas(unclaimed(topics), onlyInSyncHere(withoutLog), hasOtherBrokers);
    }

    private boolean isOnlyThisBroker(Replicas replicas) {
        return replicas.size() == 1 && replicas.contains(brokerId);
    }

    /** A partition that was created while this broker was down has no state yet. */
    private Set<TopicPartition> onlyInSyncHere(List<TopicPartition> partitions) {
        List<String> paths = partitions.stream()
                .map(partition -> PartitionStateZnode.path(partition.topic(), partition.partition()))
                .toList();
        List<Optional<Znode>> states = StartupCalls.await(RetriedCall.call(
                session,
                handle -> Calls.readAll(handle, paths, session.settings().maxInFlight())));
        Set<TopicPartition> found = new HashSet<>();
        for (int i = 0; i < paths.size(); i++) {
            TopicPartition partition = partitions.get(i);
            states.get(i).filter(state -> hasNoOtherMember(partition, state)).ifPresent(_ -> found.add(partition));
        }
        return found;
    }

    private boolean hasNoOtherMember(TopicPartition partition, Znode state) {
        try {
            PartitionId id = new PartitionId(partition.topic(), partition.partition());
            return PartitionStateZnode.decode(id, state.data(), state.version())
                    .isr()
                    .without(brokerId)
                    .isEmpty();
        } catch (BadZnodeException reportedByController) {
            return true;
        }
    }

    private Map<TopicPartition, Replicas> unclaimed(Map<String, TopicZnode.Content> topics) {
        Map<TopicPartition, Replicas> found = new HashMap<>();
        for (LogDir dir : logDirs.stream().filter(LogDir::isUnclaimed).toList()) {
            for (TopicPartition log : dir.logs()) {
                Optional.ofNullable(topics.get(log.topic()))
                        .filter(topic -> log.partition() < topic.assignments().length && hasId(dir, log, topic.id()))
                        .map(topic -> topic.assignments()[log.partition()])
                        .filter(Assignment::exists)
                        .ifPresent(assignment -> found.put(log, assignment.replicas()));
            }
        }
        return found;
    }

    /** A log without a readable id is never deleted because of its assignment. */
    private static boolean hasId(LogDir dir, TopicPartition log, TopicId id) {
        try {
            var file = PartitionMetadataFile.newFile(
                    dir.path().resolve(LogDirNames.of(log)).toFile());
            return Files.readString(file.toPath()).contains(id.toString());
        } catch (IOException e) {
            return false;
        }
    }
}
