package io.regent.controller.core.topic;

import io.regent.controller.core.decision.ControllerSettings;
import io.regent.controller.core.decision.Decision;
import io.regent.controller.core.decision.DecisionBuilder;
import io.regent.controller.core.decision.Term;
import io.regent.controller.core.decision.WriteLimits;
import io.regent.controller.core.event.ControllerRequests;
import io.regent.controller.core.event.ControllerRequests.NewTopic;
import io.regent.controller.core.event.ControllerResponse;
import io.regent.controller.core.event.ErrorCode;
import io.regent.controller.core.event.Outcome;
import io.regent.controller.core.leadership.ElectionRules;
import io.regent.metadata.Abandonment;
import io.regent.metadata.Assignment;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import io.regent.metadata.TieredPlacement;
import io.regent.metadata.TieredTopics;
import io.regent.metadata.TopicId;
import io.regent.metadata.TopicImage;
import io.regent.metadata.znode.ConfigZnode;
import io.regent.metadata.znode.TopicZnode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * CreateTopics: checks each topic as Kafka does, places its replicas, and gives its partitions leaders. Pure.
 *
 * @param unregistered the active controller if it is a controller-only node: it stores nothing
 */
public record TopicCreation(ControllerSettings settings, Term term, OptionalInt unregistered) {

    public Decision requested(ClusterImage now, ControllerRequests.CreateTopics request) {
        Map<String, Integer> occurrences = new HashMap<>();
        request.topics().forEach(topic -> occurrences.merge(topic.name(), 1, Integer::sum));
        DecisionBuilder builder = new DecisionBuilder(now, term);
        // The names grow with the request, so that topics of one request cannot collide with each other either.
        boolean mayCollide = request.topics().stream().anyMatch(topic -> TopicNames.mayCollide(topic.name()));
        Map<String, String> names = new HashMap<>();
        if (mayCollide) {
            now.topicNames().stream()
                    .filter(TopicNames::mayCollide)
                    .forEach(name -> names.putIfAbsent(TopicNames.inMetrics(name), name));
        }
        List<ControllerResponse.CreatedTopic> results = new ArrayList<>();
        for (NewTopic topic : request.topics()) {
            boolean repeated = occurrences.get(topic.name()) > 1;
            Plan plan = repeated ? repeatedInRequest(topic) : plan(now, topic, names);
            if (plan.outcome().isOk() && !request.validateOnly()) {
                create(builder, now, topic, plan.assignments());
                names.put(TopicNames.inMetrics(topic.name()), topic.name());
            }
            results.add(result(now, topic, plan, request.validateOnly()));
        }
        return builder.build(new ControllerResponse.TopicsCreated(results));
    }

    /** What would be created, or why nothing is. */
    private record Plan(Outcome outcome, List<Assignment> assignments) {
        static Plan refused(ErrorCode error, String message) {
            return new Plan(Outcome.refused(error, message), List.of());
        }

        static Plan of(List<Replicas> replicas) {
            return new Plan(Outcome.OK, replicas.stream().map(Assignment::of).toList());
        }
    }

    private static ControllerResponse.CreatedTopic result(
            ClusterImage now, NewTopic topic, Plan plan, boolean validateOnly) {
        boolean created = plan.outcome().isOk() && !validateOnly;
        return new ControllerResponse.CreatedTopic(
                topic.name(),
                plan.outcome(),
                created ? storedId(now, topic) : TopicId.NONE,
                plan.assignments(),
                plan.outcome().isOk() ? topic.config() : Map.of());
    }

    private static TopicId storedId(ClusterImage now, NewTopic topic) {
        return now.protocol().hasTopicIds() ? topic.random().id() : TopicId.NONE;
    }

    private static Plan repeatedInRequest(NewTopic topic) {
        return Plan.refused(
                ErrorCode.INVALID_REQUEST,
                "The request contains more than one entry for topic '" + topic.name() + "'.");
    }

    private Plan plan(ClusterImage now, NewTopic topic, Map<String, String> names) {
        Optional<Plan> refusal = checkName(now, topic.name(), names);
        if (refusal.isPresent()) {
            return refusal.get();
        }
        // A cluster without tiered storage must refuse the setting, and not report a shortage of brokers.
        if (TieredTopics.isTiered(topic.config()) && !topic.configOutcome().isOk()) {
            return new Plan(topic.configOutcome(), List.of());
        }
        Plan plan = topic.assignments().isEmpty() ? placed(now, topic) : chosen(now, topic);
        if (!plan.outcome().isOk()) {
            return plan;
        }
        if (!topic.configOutcome().isOk()) {
            return new Plan(topic.configOutcome(), List.of());
        }
        return checkSize(topic, plan);
    }

    /** @param names the topics that may collide, by their names in metrics */
    private static Optional<Plan> checkName(ClusterImage now, String name, Map<String, String> names) {
        if (name.equals(TopicNames.CLUSTER_METADATA)) {
            return Optional.of(
                    Plan.refused(ErrorCode.INVALID_REQUEST, "Creation of internal topic " + name + " is prohibited."));
        }
        Optional<String> fault = TopicNames.fault(name);
        if (fault.isPresent()) {
            return Optional.of(Plan.refused(ErrorCode.INVALID_TOPIC, fault.get()));
        }
        if (now.isBeingDeleted(name)) {
            ErrorCode error = TopicDeletions.waitsForOfflineReplica(now, name)
                    ? ErrorCode.TOPIC_ALREADY_EXISTS
                    : ErrorCode.TOPIC_DELETION_PENDING;
            Replicas awaited = TopicDeletions.awaitedBrokers(now, name);
            String wait = awaited.isEmpty()
                    ? ""
                    : " The deletion waits for the brokers " + awaited + "; " + Abandonment.advice(awaited) + ".";
            return Optional.of(Plan.refused(error, "Topic '" + name + "' is marked for deletion." + wait));
        }
        if (now.topic(name).isPresent()) {
            return Optional.of(Plan.refused(ErrorCode.TOPIC_ALREADY_EXISTS, "Topic '" + name + "' already exists."));
        }
        return Optional.ofNullable(names.get(TopicNames.inMetrics(name)))
                .map(other -> Plan.refused(
                        ErrorCode.INVALID_TOPIC, "Topic '" + name + "' collides with existing topic '" + other + "'."));
    }

    private Plan placed(ClusterImage now, NewTopic topic) {
        int partitions =
                topic.partitions() == ControllerRequests.DEFAULT ? settings.defaultPartitions() : topic.partitions();
        int replicationFactor = topic.replicationFactor() == ControllerRequests.DEFAULT
                ? settings.defaultReplicationFactor()
                : topic.replicationFactor();
        if (partitions <= 0) {
            return Plan.refused(ErrorCode.INVALID_PARTITIONS, "Number of partitions must be larger than 0.");
        }
        if (partitions > WriteLimits.MAX_TOPIC_PARTITIONS) {
            return tooManyPartitions(partitions);
        }
        if (replicationFactor <= 0) {
            return Plan.refused(ErrorCode.INVALID_REPLICATION_FACTOR, "Replication factor must be larger than 0.");
        }
        Replicas unfit = TieredPlacement.unfitBrokers(now, topic.config());
        return Placement.shortage(now, unfit, replicationFactor)
                .map(shortage -> Plan.refused(ErrorCode.INVALID_REPLICATION_FACTOR, shortage))
                .orElseGet(() -> Plan.of(Placement.on(Placement.candidates(now, unfit))
                        .place(partitions, replicationFactor, topic.random().placementSeed())));
    }

    private Plan chosen(ClusterImage now, NewTopic topic) {
        if (topic.partitions() != ControllerRequests.DEFAULT
                || topic.replicationFactor() != ControllerRequests.DEFAULT) {
            return Plan.refused(
                    ErrorCode.INVALID_REQUEST,
                    "Both numPartitions or replicationFactor and replicasAssignments were set.");
        }
        int count = topic.assignments().size();
        if (topic.assignments().firstKey() != 0 || topic.assignments().lastKey() != count - 1) {
            return Plan.refused(
                    ErrorCode.INVALID_REPLICA_ASSIGNMENT,
                    "Partitions should be a consecutive 0-based integer sequence, not "
                            + topic.assignments().keySet() + ".");
        }
        if (unregistered.isPresent()
                && topic.assignments().values().stream().anyMatch(list -> list.contains(unregistered.getAsInt()))) {
            return Plan.refused(
                    ErrorCode.INVALID_REPLICA_ASSIGNMENT,
                    "Node " + unregistered.getAsInt() + " is a controller-only node and cannot host replicas.");
        }
        int replicationFactor = topic.assignments().get(0).size();
        return ReplicaLists.faultOfNewTopic(
                        topic.assignments().values(),
                        replicationFactor,
                        now,
                        TieredPlacement.unfitBrokers(now, topic.config()))
                .map(fault -> Plan.refused(ErrorCode.INVALID_REPLICA_ASSIGNMENT, fault))
                .orElseGet(() -> Plan.of(
                        topic.assignments().values().stream().map(Replicas::of).toList()));
    }

    /** A write that ZooKeeper rejects would end the term, so the znode's size is checked first. */
    private static Plan checkSize(NewTopic topic, Plan plan) {
        byte[] znode = TopicZnode.encode(topic.random().id(), plan.assignments().toArray(Assignment[]::new));
        if (znode.length > WriteLimits.MAX_ZNODE_BYTES) {
            return tooManyPartitions(plan.assignments().size());
        }
        if (ConfigZnode.encode(topic.config()).length > WriteLimits.MAX_ZNODE_BYTES) {
            return Plan.refused(ErrorCode.INVALID_CONFIG, "The configuration is too large for a znode.");
        }
        return plan;
    }

    private static Plan tooManyPartitions(int partitions) {
        return Plan.refused(
                ErrorCode.INVALID_PARTITIONS,
                "Number of partitions " + partitions + " is too large for a topic's znode.");
    }

    private void create(DecisionBuilder builder, ClusterImage now, NewTopic topic, List<Assignment> assignments) {
        PartitionState[] none = new PartitionState[assignments.size()];
        Arrays.fill(none, PartitionState.NONE);
        builder.edit()
                .putTopic(TopicImage.of(
                                topic.name(),
                                storedId(now, topic),
                                topic.config(),
                                0,
                                assignments.toArray(Assignment[]::new),
                                none)
                        .withProvisionalId(topic.random().id()));
        // Only a suspected replica makes the first state depend on the new topic's settings.
        ClusterImage image = now.suspected().isEmpty() ? now : builder.image();
        for (int number = 0; number < assignments.size(); number++) {
            PartitionId partition = new PartitionId(topic.name(), number);
            new ElectionRules(builder, image, partition).create();
        }
    }
}
