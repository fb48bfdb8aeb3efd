package io.regent.lab.traffic.workload;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.BrokerProbe;
import io.regent.lab.node.KafkaClients;
import io.regent.lab.node.Waiting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.apache.kafka.common.requests.InitProducerIdResponse;

/** What a load asks a broker before it starts: the versions of its requests, and producer ids. */
record LoadSetup(short produceVersion, short fetchVersion, List<Long> producerIds) {
    private static final int TIMEOUT_MS = 30_000;

    /** @throws CommandFailure if the broker does not respond */
    static LoadSetup with(KafkaClients clients, InetSocketAddress broker, int producers) {
        try (BrokerProbe probe = clients.probe(broker.getHostString(), broker.getPort(), TIMEOUT_MS)) {
            var versions = (ApiVersionsResponse) probe.send(
                    ApiKeys.API_VERSIONS, (short) 0, new ApiVersionsRequest(new ApiVersionsRequestData(), (short) 0));
            List<Long> ids = new ArrayList<>();
            while (ids.size() < producers) {
                Waiting.untilNo(Duration.ofMillis(TIMEOUT_MS), () -> addProducerId(probe, ids));
            }
            return new LoadSetup(newest(ApiKeys.PRODUCE, versions), newest(ApiKeys.FETCH, versions), ids);
        } catch (IOException | UncheckedIOException e) {
            throw new CommandFailure("cannot get producer ids from " + broker + ": " + e.getMessage(), e);
        }
    }

    /** Requests a producer id, and returns the error, if any. A broker that has just started may have no ids yet. */
    private static Optional<String> addProducerId(BrokerProbe probe, List<Long> ids) {
        var request = new InitProducerIdRequest.Builder(
                        new InitProducerIdRequestData().setTransactionalId(null).setTransactionTimeoutMs(TIMEOUT_MS))
                .build((short) 0);
        try {
            var response = (InitProducerIdResponse) probe.send(ApiKeys.INIT_PRODUCER_ID, request.version(), request);
            if (response.error() != Errors.NONE) {
                return Optional.of("InitProducerId failed with " + response.error());
            }
            ids.add(response.data().producerId());
            return Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static short newest(ApiKeys key, ApiVersionsResponse versions) {
        return (short)
                Math.min(key.latestVersion(false), versions.apiVersion(key.id).maxVersion());
    }
}
