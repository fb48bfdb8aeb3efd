package io.regent.broker.api.controller;

import io.regent.broker.api.routing.Responses;
import io.regent.broker.network.Request;
import io.regent.broker.network.RequestHandler;
import io.regent.broker.replica.ConditionTags;
import io.regent.controller.core.event.ControllerRequests;
import io.regent.controller.core.event.ControllerResponse;
import io.regent.controller.core.event.ControllerResponse.AlteredPartition;
import io.regent.metadata.LeaderRecovery;
import io.regent.metadata.Replicas;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.AlterPartitionRequestData;
import org.apache.kafka.common.message.AlterPartitionRequestData.BrokerState;
import org.apache.kafka.common.message.AlterPartitionResponseData;
import org.apache.kafka.common.requests.AlterPartitionRequest;
import org.apache.kafka.common.requests.AlterPartitionResponse;

/**
 * Serves AlterPartition on the active controller: a leader's request to change the ISR (KIP-497, KIP-841, KIP-903).
 *
 * <p>Any request thread may call it; the response is sent when the new state is durable.
 */
public record AlterPartitionHandler(LocalController controller) implements RequestHandler {
    private static final short FIRST_WITH_TOPIC_IDS = 2;
    private static final short FIRST_WITH_BROKER_EPOCHS = 3;

    @Override
    public void handle(Request request) {
        controller.requireActive();
        AlterPartitionRequest body = request.body(AlterPartitionRequest.class);
        ControllerRequests.AlterPartition alteration = new ControllerRequests.AlterPartition(
                body.data().brokerId(),
                body.data().brokerEpoch(),
                changes(body.data(), body.version()),
                body.version() == 0);
        Responses.sendWhenDone(
                controller.request(alteration, ControllerResponse.PartitionsAltered.class),
                request,
                reply -> new AlterPartitionResponse(response(reply)));
    }

    static List<ControllerRequests.PartitionChange> changes(AlterPartitionRequestData data, short version) {
        List<ControllerRequests.PartitionChange> changes = new ArrayList<>();
        for (AlterPartitionRequestData.TopicData topic : data.topics()) {
            ControllerRequests.TopicRef ref = version >= FIRST_WITH_TOPIC_IDS
                    ? ControllerRequests.TopicRef.of(ControllerTypes.topicId(topic.topicId()))
                    : ControllerRequests.TopicRef.of(topic.topicName());
            for (AlterPartitionRequestData.PartitionData partition : topic.partitions()) {
                changes.add(change(ref, partition, version));
            }
        }
        return changes;
    }

    private static ControllerRequests.PartitionChange change(
            ControllerRequests.TopicRef topic, AlterPartitionRequestData.PartitionData partition, short version) {
        List<Integer> isr = version >= FIRST_WITH_BROKER_EPOCHS
                ? partition.newIsrWithEpochs().stream()
                        .map(BrokerState::brokerId)
                        .toList()
                : partition.newIsr();
        Map<Integer, Long> brokerEpochs = new HashMap<>();
        partition.newIsrWithEpochs().stream()
                .filter(member -> member.brokerEpoch() != ControllerRequests.ANY_EPOCH)
                .forEach(member -> brokerEpochs.put(member.brokerId(), member.brokerEpoch()));
        return new ControllerRequests.PartitionChange(
                topic,
                partition.partitionIndex(),
                partition.leaderEpoch(),
                partition.partitionEpoch(),
                Replicas.of(isr),
                LeaderRecovery.of(partition.leaderRecoveryState()),
                brokerEpochs,
                ConditionTags.SUCCESSORS.in(partition).orElse(Replicas.of()));
    }

    private static AlterPartitionResponseData response(ControllerResponse.PartitionsAltered reply) {
        AlterPartitionResponseData response = new AlterPartitionResponseData()
                .setErrorCode(reply.outcome().error().code());
        Map<ControllerRequests.TopicRef, AlterPartitionResponseData.TopicData> topics = new LinkedHashMap<>();
        for (AlteredPartition altered : reply.partitions()) {
            topics.computeIfAbsent(altered.topic(), AlterPartitionHandler::topic)
                    .partitions()
                    .add(partition(altered));
        }
        return response.setTopics(new ArrayList<>(topics.values()));
    }

    private static AlterPartitionResponseData.TopicData topic(ControllerRequests.TopicRef topic) {
        AlterPartitionResponseData.TopicData data = new AlterPartitionResponseData.TopicData();
        return topic.isById() ? data.setTopicId(ControllerTypes.uuid(topic.id())) : data.setTopicName(topic.name());
    }

    private static AlterPartitionResponseData.PartitionData partition(AlteredPartition altered) {
        AlterPartitionResponseData.PartitionData data = new AlterPartitionResponseData.PartitionData()
                .setPartitionIndex(altered.partition())
                .setErrorCode(altered.outcome().error().code());
        if (!altered.outcome().isOk()) {
            return data;
        }
        return data.setLeaderId(altered.state().leader())
                .setLeaderEpoch(altered.state().leaderEpoch())
                .setIsr(altered.state().isr().toList())
                .setLeaderRecoveryState((byte) altered.state().recovery().code())
                .setPartitionEpoch(altered.state().version());
    }
}
