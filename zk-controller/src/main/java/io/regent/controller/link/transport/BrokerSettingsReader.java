package io.regent.controller.link.transport;

import io.regent.metadata.KnownBrokers;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;

/** Reads a broker's settings with DescribeConfigs. Called on the connection's event loop. */
final class BrokerSettingsReader {

    /** The first version with synonyms. */
    private static final short LOWEST_VERSION = 1;

    private static final List<String> MIN_ISR = List.of(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG);

    private BrokerSettingsReader() {}

    /** All settings that have a value that is not secret; none if the broker refuses to describe them. */
    static CompletableFuture<Map<String, String>> all(BrokerConnection connection, int brokerId) {
        return describe(connection, brokerId, null)
                .thenApply(results -> results.stream()
                        .flatMap(result -> result.configs().stream())
                        .filter(config -> config.value() != null)
                        .collect(Collectors.toMap(
                                config -> config.name(), config -> config.value(), (first, second) -> first)));
    }

    /** See {@link BrokerConnection#minIsr}. Synonyms are in the order of their precedence. */
    static CompletableFuture<Integer> minIsr(BrokerConnection connection, int brokerId) {
        return describe(connection, brokerId, MIN_ISR)
                .thenApply(results -> results.stream()
                        .flatMap(result -> result.configs().stream())
                        .filter(config -> config.name().equals(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG))
                        .flatMap(config -> config.synonyms().stream())
                        .filter(synonym -> synonym.source() == ConfigSource.STATIC_BROKER_CONFIG.id()
                                || synonym.source() == ConfigSource.DEFAULT_CONFIG.id())
                        .findFirst()
                        .map(synonym -> Integer.parseInt(synonym.value().trim()))
                        .orElse(KnownBrokers.UNKNOWN_MIN_ISR));
    }

    /** Whether the broker says that it has another id: it refuses to describe any broker but itself. */
    static CompletableFuture<Boolean> isAnotherBroker(BrokerConnection connection, int brokerId) {
        return describe(connection, brokerId, MIN_ISR)
                .thenApply(results ->
                        results.stream().anyMatch(result -> result.errorCode() == Errors.INVALID_REQUEST.code()));
    }

    /** @param keys null for all */
    private static CompletableFuture<List<DescribeConfigsResult>> describe(
            BrokerConnection connection, int brokerId, List<String> keys) {
        Optional<Short> version = connection.version(ApiKeys.DESCRIBE_CONFIGS, LOWEST_VERSION);
        if (version.isEmpty()) {
            return CompletableFuture.completedFuture(List.of());
        }
        DescribeConfigsRequestData request = new DescribeConfigsRequestData()
                .setIncludeSynonyms(true)
                .setResources(List.of(new DescribeConfigsResource()
                        .setResourceType(ConfigResource.Type.BROKER.id())
                        .setResourceName(Integer.toString(brokerId))
                        .setConfigurationKeys(keys)));
        return connection
                .send(Body.of(request, version.get()))
                .thenApply(response ->
                        response.as(DescribeConfigsResponse.class).data().results());
    }
}
