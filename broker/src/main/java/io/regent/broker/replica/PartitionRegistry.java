package io.regent.broker.replica;

import io.regent.broker.log.PartitionLog;
import io.regent.metadata.PartitionId;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.protocol.Errors;

/**
 * The partitions that the controller assigned to this broker, and those of them that are offline with a failed log
 * directory. Any thread may read it; changes are made one at a time, by the requests of the controller and the failures
 * of log directories.
 */
public final class PartitionRegistry {
    private final PartitionContext context;
    private final ConcurrentHashMap<TopicPartition, Partition> online = new ConcurrentHashMap<>();
    private final Set<TopicPartition> offline = ConcurrentHashMap.newKeySet();

    /** The replicas whose latest LeaderAndIsr had older epochs than they have. */
    private final Set<TopicPartition> sentOldState = ConcurrentHashMap.newKeySet();

    public PartitionRegistry(PartitionContext context) {
        this.context = context;
    }

    public Collection<Partition> online() {
        return online.values();
    }

    public List<Partition> leading() {
        return online.values().stream().filter(Partition::isLeader).toList();
    }

    /** The leader epoch of each partition that this broker leads. It takes no lock. */
    public Map<PartitionId, Integer> leaderEpochs() {
        Map<PartitionId, Integer> epochs = new HashMap<>();
        online().forEach(each -> each.leaderState().ifPresent(led -> epochs.put(each.id(), led.leaderEpoch())));
        return epochs;
    }

    /** The topics of which this broker has a partition online. */
    public Set<String> topics() {
        return online.keySet().stream().map(TopicPartition::topic).collect(Collectors.toSet());
    }

    int offlineCount() {
        return offline.size();
    }

    public boolean isOffline(TopicPartition partition) {
        return offline.contains(partition);
    }

    /** Notes whether the latest LeaderAndIsr for this replica had older epochs than the replica has. */
    public void noteState(TopicPartition partition, boolean isOld) {
        var _ = isOld ? sentOldState.add(partition) : sentOldState.remove(partition);
    }

    boolean hasRefusedOldState(TopicPartition partition) {
        return sentOldState.contains(partition);
    }

    public Rejoin.Progress progress(TopicPartition partition) {
        if (context.logs().tiered().contains(partition)) {
            return Rejoin.Progress.TIERED;
        }
        return find(partition)
                .map(Partition::progress)
                .orElse(isOffline(partition) ? Rejoin.Progress.OFFLINE : Rejoin.Progress.BEHIND);
    }

    public Optional<Partition> find(TopicPartition partition) {
        return Optional.ofNullable(online.get(partition));
    }

    /** The log of a replica here, whatever its role. */
    public Optional<PartitionLog> log(TopicPartition partition) {
        return find(partition).flatMap(Partition::log);
    }

    public Partition getOrCreate(TopicPartition topicPartition) {
        return online.computeIfAbsent(topicPartition, key -> {
            Partition created = new Partition(key, context);
            context.metrics().add(created);
            return created;
        });
    }

    public Optional<Partition> remove(TopicPartition partition) {
        context.metrics().remove(partition);
        sentOldState.remove(partition);
        return Optional.ofNullable(online.remove(partition));
    }

    /**
     * The log or its directory failed: requests for the partition get KAFKA_STORAGE_ERROR until the broker restarts.
     */
    public void markOffline(TopicPartition topicPartition) {
        offline.add(topicPartition);
        remove(topicPartition).ifPresent(Partition::markOffline);
    }

    /**
     * The partition to serve a request with.
     *
     * @throws KafkaStorageException when its log directory failed
     * @throws NotLeaderOrFollowerException when the cluster has it, but not here
     * @throws UnknownTopicOrPartitionException when the cluster does not have it
     */
    public Partition require(TopicPartition topicPartition) {
        Partition partition = online.get(topicPartition);
        if (partition != null) {
            return partition;
        }
        throw missing(topicPartition);
    }

    /**
     * The log of a replica here, whatever its role; the errors are those of {@link #require}.
     *
     * @throws NotLeaderOrFollowerException also when the replica has no log yet
     */
    public PartitionLog requireLog(TopicPartition topicPartition) {
        return require(topicPartition)
                .log()
                .orElseThrow(() -> new NotLeaderOrFollowerException(
                        "Broker " + context.brokerId() + " has no log for " + topicPartition + " yet"));
    }

    private RuntimeException missing(TopicPartition topicPartition) {
        if (isOffline(topicPartition)) {
            return new KafkaStorageException(
                    "The log of " + topicPartition + " on broker " + context.brokerId() + " is offline");
        }
        // The controller's requests may not have reached this broker yet, so the client should retry.
        Errors ifUnknown = context.metadata().missingError(topicPartition.topic(), Errors.NOT_LEADER_OR_FOLLOWER);
        return ifUnknown == Errors.NOT_LEADER_OR_FOLLOWER || isKnown(topicPartition)
                ? new NotLeaderOrFollowerException(
                        "Broker " + context.brokerId() + " does not host a replica of " + topicPartition)
                : new UnknownTopicOrPartitionException("Partition " + topicPartition + " does not exist");
    }

    /** Whether a partition without an online replica here is known to exist. */
    public boolean isKnown(TopicPartition partition) {
        return isOffline(partition) || context.metadata().current().contains(partition);
    }

    /** As {@link #require}, as an error code. */
    public Errors missingError(TopicPartition topicPartition) {
        return Errors.forException(missing(topicPartition));
    }
}
