package io.regent.broker.replica.control;

import io.regent.broker.log.directory.MissingLogsMarker;
import io.regent.broker.log.manager.LogManager;
import io.regent.broker.metadata.MetadataCache;
import io.regent.common.HealthFinding;
import io.regent.metadata.Finding;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.LeaderAndIsrRequestData.LeaderAndIsrPartitionState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The partitions whose only replica is on this broker, and whose logs may be on a disk that is not mounted. With a new
 * log, such a partition would use its offsets a second time, and lose the new records when the disk returns.
 * Thread-safe.
 *
 * <p>The broker refuses their roles with KAFKA_STORAGE_ERROR. So every controller, also Kafka's, treats the replicas as
 * offline, and needs no state of its own. For the same reason no controller can end the wait: an unclean election has
 * to reach this broker, which then asks for its roles again.
 */
public final class MissingLogs {

    public static final HealthFinding.Kind FINDING = new HealthFinding.Kind(
            "log-missing",
            "broker {} has the only replica of {}, but no log, so a disk may not be mounted; restart the broker with"
                    + " that disk, or give up the records with \"regent replicas elect --unclean TOPIC\"");

    private static final Logger LOG = LoggerFactory.getLogger(MissingLogs.class);

    private final int brokerId;
    private final LogManager logs;
    private final MetadataCache metadata;
    private final Set<TopicPartition> awaited = ConcurrentHashMap.newKeySet();
    private volatile Runnable askForRoles = () -> {};

    MissingLogs(int brokerId, LogManager logs, MetadataCache metadata) {
        this.brokerId = brokerId;
        this.logs = logs;
        this.metadata = metadata;
    }

    /**
     * Keeps these partitions offline. Must be called before the broker registers.
     *
     * @param roleRequest has the controller send LeaderAndIsr again
     */
    public void await(Set<TopicPartition> partitions, Runnable roleRequest) {
        askForRoles = roleRequest;
        // While a log directory has failed, no log is created that it may hold, and that failure is what is reported.
        if (logs.liveLogDirs().size() == logs.settings().logDirs().size()) {
            awaited.addAll(partitions);
        }
    }

    /** Whether the replica must refuse this role. Its wait ends if it is a new replica, or has a leader to copy. */
    boolean refuses(TopicPartition partition, LeaderAndIsrPartitionState role) {
        if (role.isNew() || (role.leader() >= 0 && role.leader() != brokerId)) {
            forget(partition);
        }
        return awaited.contains(partition);
    }

    /** Lets those of these partitions that wait start with an empty log, and returns them. */
    public Set<TopicPartition> giveUp(Collection<TopicPartition> partitions) {
        Set<TopicPartition> ended =
                partitions.stream().filter(awaited::contains).collect(Collectors.toSet());
        if (!ended.isEmpty()) {
            LOG.warn("An unclean election gives up the missing logs of {}, which start empty", Finding.some(ended));
            ended.forEach(this::forget);
            askForRoles.run();
        }
        return ended;
    }

    /** Ends a partition's wait, if it has one. */
    void forget(TopicPartition partition) {
        if (awaited.remove(partition) && awaited.isEmpty()) {
            MissingLogsMarker.set(logs.liveLogDirs().stream().map(Path::of).toList(), false);
        }
    }

    /** Returns a finding if partitions wait. */
    List<HealthFinding> describe() {
        List<String> topics = awaited.stream()
                .filter(id -> metadata.current()
                        .partition(id)
                        .filter(announced -> announced.replicas().contains(brokerId))
                        .isPresent())
                .map(TopicPartition::topic)
                .toList();
        String count = topics.size() + (topics.size() == 1 ? " partition" : " partitions");
        return topics.isEmpty()
                ? List.of()
                : List.of(FINDING.of(brokerId, count).withTopics(topics));
    }
}
