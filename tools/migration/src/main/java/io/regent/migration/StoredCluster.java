package io.regent.migration;

import com.google.common.hash.Hashing;
import io.regent.broker.security.token.Token;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.PartitionId;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicImage;
import io.regent.metadata.znode.ConfigZnode.EntityType;
import io.regent.metadata.znode.TopicZnode;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.acl.AclBinding;

/**
 * All that ZooKeeper holds about a cluster. Immutable.
 *
 * @param zxid the last transaction in which a node came or went, or a topic, setting, ACL or token was changed
 * @param registered the ids of the running brokers and controllers
 * @param configs by type and name of their znode, without those of topics, which are in the image
 */
public record StoredCluster(
        String id,
        long zxid,
        SortedSet<Integer> registered,
        ClusterImage image,
        Map<EntityType, SortedMap<String, Map<String, String>>> configs,
        List<AclBinding> acls,
        List<Token> tokens) {

    /** Reports what stands in the way whether the cluster runs or not. */
    public void check(StepReport report) {
        image.operations().openPlan().ifPresent(plan -> report.add(Problem.PLAN_OPEN, plan.id()));
        image.requestedReassignments()
                .ifPresent(targets -> targets.keySet()
                        .forEach(partition -> report.add(Problem.REASSIGNMENT_RUNNING, partition.topic())));
        image.features().content().ifPresent(features -> {
            features.disabling().forEach(feature -> report.add(Problem.FEATURE_UNSETTLED, feature));
            if (features.incompatibility().isPresent()) {
                report.add(Problem.FEATURE_UNSETTLED, features.levels().keySet());
            }
        });
        image.marks()
                .maintenance()
                .keySet()
                .forEach(broker -> report.add(Problem.NOT_MIGRATED, "that broker " + broker + " is in maintenance"));
        image.marks()
                .drained()
                .forEach(broker -> report.add(Problem.NOT_MIGRATED, "that broker " + broker + " is drained"));
        image.topics().stream().filter(topic -> !topic.isUnreadable()).forEach(topic -> check(topic, report));
    }

    private void check(TopicImage topic, StepReport report) {
        if (image.isBeingDeleted(topic.name())) {
            report.add(Problem.DELETION_PENDING, topic.name());
            return;
        }
        if (!topic.id().isPresent()) {
            report.add(Problem.TOPIC_WITHOUT_ID, topic.name());
        } else if (image.topic(topic.id())
                .filter(owner -> owner.name().equals(topic.name()))
                .isEmpty()) {
            report.add(Problem.ZNODE_UNREADABLE, TopicZnode.path(topic.name()) + " (it has the id of another topic)");
        }
        if (topic.isReassigning()) {
            report.add(Problem.REASSIGNMENT_RUNNING, topic.name());
        }
        for (int number = 0; number < topic.partitionCount(); number++) {
            PartitionId partition = new PartitionId(topic.name(), number);
            Replicas replicas = topic.assignment(number).replicas();
            Replicas isr = topic.state(number).isr().filter(replicas::contains);
            if (isr.isEmpty()) {
                report.add(Problem.PARTITION_WITHOUT_STATE, partition);
            } else if (!topic.state(number).hasLeader() && isr.stream().anyMatch(image::hasCrashTag)) {
                report.add(Problem.REPLICA_DOUBTFUL, partition);
            } else if (!registered.isEmpty() && !isr.filter(image::isLive).containsAll(replicas)) {
                report.add(Problem.UNDER_REPLICATED, partition);
            }
        }
    }

    /** Reports what a running cluster already lacks, and what {@link Verification} would wait for in vain. */
    public void checkServing(StepReport report) {
        if (registered.stream().noneMatch(image::isLive)) {
            return;
        }
        image.topics().stream().filter(topic -> !topic.isUnreadable()).forEach(topic -> {
            for (int number = 0; number < topic.partitionCount(); number++) {
                topic.assignment(number).replicas().stream()
                        .filter(broker -> !image.isLive(broker))
                        .forEach(broker -> report.add(Problem.BROKER_MISSING, broker));
                if (!image.isLive(topic.state(number).leader())) {
                    report.add(Problem.PARTITION_OFFLINE, new PartitionId(topic.name(), number));
                }
            }
        });
    }

    public void checkStopped(StepReport report) {
        registered.forEach(node -> report.add(Problem.NODE_REGISTERED, node));
    }

    /**
     * Differs after any start of a node, and after any change of what is exported. It does not depend on the brokers'
     * secrets.
     */
    public String fingerprint() {
        Snapshot undecrypted = MetadataRecords.of(this, UnaryOperator.identity(), new StepReport())
                .snapshot();
        return Hashing.sha256()
                .newHasher()
                .putLong(zxid)
                .putBytes(undecrypted.encode())
                .putUnencodedChars(configs.get(EntityType.BROKERS).toString())
                .hash()
                .toString();
    }
}
