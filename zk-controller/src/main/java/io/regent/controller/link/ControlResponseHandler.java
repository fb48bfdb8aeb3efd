package io.regent.controller.link;

import io.regent.controller.core.decision.StopReplica;
import io.regent.controller.core.decision.Term;
import io.regent.controller.core.event.Event;
import io.regent.controller.link.transport.BrokerResponse;
import io.regent.controller.port.LinkEvent;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.LeaderAndIsrResponseData.LeaderAndIsrPartitionError;
import org.apache.kafka.common.message.StopReplicaResponseData.StopReplicaPartitionError;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.LeaderAndIsrResponse;
import org.apache.kafka.common.requests.StopReplicaResponse;
import org.apache.kafka.common.requests.UpdateMetadataResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns a broker's responses to control requests into events for the controller. Used by one thread. */
final class ControlResponseHandler {

    private static final Logger LOG = LoggerFactory.getLogger(ControlResponseHandler.class);

    private final Term term;
    private final BrokerRegistration broker;
    private final TermContext context;

    ControlResponseHandler(Term term, BrokerRegistration broker, TermContext context) {
        this.term = term;
        this.broker = broker;
        this.context = context;
    }

    /** Handles the response to the request with this batch. */
    void take(Outbox.Batch sent, BrokerResponse response) {
        switch (response) {
            case BrokerResponse.LeaderAndIsr accepted -> leaderAndIsr((Outbox.Batch.LeaderAndIsr) sent, accepted);
            case BrokerResponse.Whole(LeaderAndIsrResponse byName) -> leaderAndIsrByName(byName);
            case BrokerResponse.Whole(StopReplicaResponse stopped) ->
                stopReplica((Outbox.Batch.StopReplicas) sent, stopped);
            case BrokerResponse.Whole(UpdateMetadataResponse updated) -> isAccepted("UpdateMetadata", updated.error());
            case BrokerResponse.Whole(AbstractResponse other) ->
                throw new IllegalArgumentException("not a response to a control request: " + other);
        }
    }

    private boolean isAccepted(String what, Errors error) {
        if (error == Errors.NONE) {
            return true;
        }
        LOG.warn("[{}] broker {} responded to {} with {}", term, broker.id(), what, error);
        if (error == Errors.STALE_CONTROLLER_EPOCH) {
            context.publish(new LinkEvent.StaleControllerEpoch(term.epoch(), broker.id()));
        }
        return false;
    }

    private void leaderAndIsr(Outbox.Batch.LeaderAndIsr sent, BrokerResponse.LeaderAndIsr response) {
        if (!isAccepted("LeaderAndIsr", response.error())) {
            return;
        }
        Map<Uuid, String> names = names(sent.topics());
        PartitionSet.Builder accepted = PartitionSet.builder();
        PartitionSet.Builder failed = PartitionSet.builder();
        PartitionSet.Builder refused = PartitionSet.builder();
        for (BrokerResponse.LeaderAndIsr.Topic topic : response.topics()) {
            String name = names.get(topic.id());
            if (name == null) {
                LOG.warn(
                        "[{}] broker {} sent a LeaderAndIsr response for topic id {}, which was not in the request",
                        term,
                        broker.id(),
                        topic.id());
            } else {
                accepted.addAll(name, topic.accepted());
                for (BrokerResponse.LeaderAndIsr.Refusal refusal : topic.refusals()) {
                    refused(name, refusal, failed, refused);
                }
            }
        }
        publish(new Event.LeaderAndIsrResponseReceived(
                broker.id(), broker.epoch(), accepted.build(), failed.build(), refused.build()));
    }

    /** Version 4, which has the topics' names. */
    private void leaderAndIsrByName(LeaderAndIsrResponse response) {
        if (!isAccepted("LeaderAndIsr", response.error())) {
            return;
        }
        PartitionSet.Builder accepted = PartitionSet.builder();
        PartitionSet.Builder failed = PartitionSet.builder();
        PartitionSet.Builder refused = PartitionSet.builder();
        for (LeaderAndIsrPartitionError each : response.data().partitionErrors()) {
            Errors error = Errors.forCode(each.errorCode());
            if (error == Errors.NONE) {
                accepted.add(each.topicName(), each.partitionIndex());
            } else {
                refused(
                        each.topicName(),
                        new BrokerResponse.LeaderAndIsr.Refusal(each.partitionIndex(), error),
                        failed,
                        refused);
            }
        }
        publish(new Event.LeaderAndIsrResponseReceived(
                broker.id(), broker.epoch(), accepted.build(), failed.build(), refused.build()));
    }

    private static Map<Uuid, String> names(List<TopicStates> sent) {
        Map<Uuid, String> names = HashMap.newHashMap(sent.size());
        for (TopicStates topic : sent) {
            names.put(ControlRequestBuilder.topicId(topic), topic.name());
        }
        return names;
    }

    private void refused(
            String topic,
            BrokerResponse.LeaderAndIsr.Refusal refusal,
            PartitionSet.Builder failed,
            PartitionSet.Builder refused) {
        if (refusal.error() == Errors.KAFKA_STORAGE_ERROR) {
            failed.add(topic, refusal.partition());
        } else if (refusal.error() == Errors.STALE_CONTROLLER_EPOCH) {
            // For a single partition: the broker is in this leader epoch already.
            LOG.debug("[{}] broker {} already had the state of {}-{}", term, broker.id(), topic, refusal.partition());
        } else {
            refused.add(topic, refusal.partition());
            LOG.warn(
                    "[{}] broker {} responded to LeaderAndIsr for {}-{} with {}",
                    term,
                    broker.id(),
                    topic,
                    refusal.partition(),
                    refusal.error());
        }
    }

    private void stopReplica(Outbox.Batch.StopReplicas sent, StopReplicaResponse response) {
        if (!isAccepted("StopReplica", response.error())) {
            return;
        }
        Set<PartitionId> failed = new HashSet<>();
        PartitionSet.Builder inFailedLogDirectory = PartitionSet.builder();
        for (StopReplicaPartitionError each : response.partitionErrors()) {
            if (each.errorCode() != Errors.NONE.code()) {
                PartitionId partition = new PartitionId(each.topicName(), each.partitionIndex());
                failed.add(partition);
                if (each.errorCode() == Errors.KAFKA_STORAGE_ERROR.code()) {
                    inFailedLogDirectory.add(partition);
                }
                LOG.warn(
                        "[{}] broker {} responded to StopReplica for {} with {}",
                        term,
                        broker.id(),
                        partition,
                        Errors.forCode(each.errorCode()));
            }
        }
        PartitionSet.Builder deleted = PartitionSet.builder();
        for (StopReplica stop : sent.stops()) {
            if (stop.delete() && !failed.contains(stop.partition())) {
                deleted.add(stop.partition());
            }
        }
        PartitionSet all = deleted.build();
        PartitionSet offline = inFailedLogDirectory.build();
        if (!all.isEmpty() || !offline.isEmpty()) {
            publish(new Event.StopReplicaResponseReceived(broker.id(), broker.epoch(), all, offline));
        }
    }

    private void publish(Event response) {
        context.publish(new LinkEvent.ResponseReceived(term.epoch(), response));
    }
}
