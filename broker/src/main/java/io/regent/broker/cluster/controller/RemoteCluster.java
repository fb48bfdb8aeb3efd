package io.regent.broker.cluster.controller;

import io.regent.broker.api.BrokerApis;
import io.regent.broker.api.config.TieringSupport;
import io.regent.broker.api.group.ZooKeeperOffsets;
import io.regent.broker.client.ControllerChannel;
import io.regent.broker.config.ConfigStore;
import io.regent.broker.txn.ProducerIds;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.apache.kafka.common.message.AllocateProducerIdsRequestData;
import org.apache.kafka.common.message.AllocateProducerIdsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AllocateProducerIdsRequest;
import org.apache.kafka.common.requests.AllocateProducerIdsResponse;
import org.apache.kafka.common.requests.CreateTopicsRequest;
import org.apache.kafka.common.requests.CreateTopicsResponse;
import org.apache.kafka.common.requests.ElectLeadersRequest;
import org.apache.kafka.common.requests.ElectLeadersResponse;

/**
 * Gives request handlers access to the controller, which may be a Regent or a Kafka broker, and to ZooKeeper.
 *
 * <p>Thread-safe; no call blocks.
 *
 * @param brokerEpoch returns the current broker epoch
 * @param electionChannel carries elections, which the controller holds, so that other requests do not wait behind them
 * @param timeoutMs request.timeout.ms
 */
public record RemoteCluster(
        int brokerId,
        LongSupplier brokerEpoch,
        ControllerChannel channel,
        ControllerChannel electionChannel,
        ConfigStore configs,
        KafkaBrokerGuard guard,
        TieringSurvey tieringSurvey,
        ZooKeeperOffsets zooKeeperOffsets,
        long timeoutMs)
        implements BrokerApis.Remote {

    /** Reserves producer ids for this broker. */
    public CompletableFuture<ProducerIds.Block> reserveProducerIds() {
        AllocateProducerIdsRequest.Builder request = new AllocateProducerIdsRequest.Builder(
                new AllocateProducerIdsRequestData().setBrokerId(brokerId).setBrokerEpoch(brokerEpoch.getAsLong()));
        return channel.send(request, timeoutMs)
                .thenApply(response -> block(((AllocateProducerIdsResponse) response.responseBody()).data()));
    }

    private static ProducerIds.Block block(AllocateProducerIdsResponseData data) {
        Errors.forCode(data.errorCode()).maybeThrow();
        return new ProducerIds.Block(data.producerIdStart(), data.producerIdStart() + data.producerIdLen() - 1);
    }

    @Override
    public CompletableFuture<ElectLeadersResponse> electLeaders(ElectLeadersRequest.Builder request, long limitMs) {
        return electionChannel.send(request, limitMs).thenApply(response ->
                (ElectLeadersResponse) response.responseBody());
    }

    @Override
    public CompletableFuture<Void> checkOtherBrokers(Map<String, String> before, Map<String, String> after) {
        return guard.check(before, after);
    }

    @Override
    public CompletableFuture<TieringSupport> tiering() {
        return tieringSurvey.ask();
    }

    @Override
    public CompletableFuture<CreateTopicsResponse> createTopics(CreateTopicsRequest.Builder request) {
        return channel.send(request, timeoutMs).thenApply(response -> (CreateTopicsResponse) response.responseBody());
    }
}
