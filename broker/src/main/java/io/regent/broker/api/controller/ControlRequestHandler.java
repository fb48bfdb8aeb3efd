package io.regent.broker.api.controller;

import io.regent.broker.api.routing.ApiRouter;
import io.regent.broker.api.routing.Responses;
import io.regent.broker.api.routing.Rule;
import io.regent.broker.network.Request;
import io.regent.broker.replica.control.ReplicaManager;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.LeaderAndIsrRequest;
import org.apache.kafka.common.requests.StopReplicaRequest;
import org.apache.kafka.common.requests.UpdateMetadataRequest;

/**
 * Serves the controller's requests to brokers: LeaderAndIsr, StopReplica and UpdateMetadata.
 *
 * <p>Called by request threads. Requests of one connection are applied in order, including those that wait until
 * ZooKeeper confirms their controller epoch.
 */
public record ControlRequestHandler(ReplicaManager replicas) {

    public void register(ApiRouter.Builder router) {
        router.register(ApiKeys.LEADER_AND_ISR, Rule.BROKERS, this::leaderAndIsr)
                .register(ApiKeys.STOP_REPLICA, Rule.BROKERS, this::stopReplica)
                .register(ApiKeys.UPDATE_METADATA, Rule.BROKERS, this::updateMetadata);
    }

    private void leaderAndIsr(Request request) {
        Responses.sendWhenDone(
                replicas.leaderAndIsr(request.body(LeaderAndIsrRequest.class)), request, response -> response);
    }

    private void stopReplica(Request request) {
        Responses.sendWhenDone(
                replicas.stopReplica(request.body(StopReplicaRequest.class)), request, response -> response);
    }

    private void updateMetadata(Request request) {
        Responses.sendWhenDone(
                replicas.updateMetadata(request.body(UpdateMetadataRequest.class)), request, response -> response);
    }
}
