package io.regent.broker.cluster.controller;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.regent.broker.client.BlockingSender;
import io.regent.broker.client.OutgoingSecurity;
import io.regent.broker.config.SynonymBug;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.Endpoint;
import io.regent.zk.cluster.ClusterZnodes;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.common.utils.Time;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses a change of the settings for all brokers that would trigger the {@link SynonymBug} on a registered broker of
 * Apache Kafka. A stopped broker is safe, because it reads the stored settings correctly when it starts.
 *
 * <p>Thread-safe; no call blocks.
 */
public record KafkaBrokerGuard(ClusterZnodes znodes, OutgoingSecurity security) {
    private static final Logger LOG = LoggerFactory.getLogger(KafkaBrokerGuard.class);

    /** A broker that hangs must not use up the timeout of the client's request. */
    static final int TIMEOUT_MS = 5_000;

    /** The result fails with an {@link InvalidRequestException} if the change is refused. */
    CompletableFuture<Void> check(Map<String, String> before, Map<String, String> after) {
        Set<String> keys = Sets.union(before.keySet(), after.keySet());
        if (!SynonymBug.isTriggeredBy(Sets.filter(keys, key -> !Objects.equals(before.get(key), after.get(key))))) {
            return CompletableFuture.completedFuture(null);
        }
        // Unchanged keys are included, since a broker may not have read the previous change yet.
        Map<String, Optional<String>> edits = Maps.toMap(keys, key -> Optional.ofNullable(after.get(key)));
        return znodes.untaggedBrokers()
                .thenAcceptAsync(
                        brokers -> brokers.forEach(
                                broker -> check(broker, edits, after.containsKey(SynonymBug.RETENTION_KEY))),
                        task -> Thread.ofPlatform()
                                .daemon()
                                .name("kafka-broker-guard")
                                .start(task));
    }

    private void check(BrokerRegistration broker, Map<String, Optional<String>> edits, boolean keepsRetention) {
        try (BlockingSender sender = new BlockingSender("kafka-broker-guard", security, TIMEOUT_MS, Time.SYSTEM)) {
            Node node = nodeOf(broker, security);
            boolean isAtRisk = SynonymBug.affects((ApiVersionsResponse)
                    sender.send(node, new ApiVersionsRequest.Builder(), BlockingSender.Interruption.NONE)
                            .responseBody());
            if (isAtRisk) {
                SynonymBug.after(describe(sender, node).configs(), ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG, edits)
                        .ifPresent(bug -> {
                            throw new InvalidRequestException(bug.refusal(broker.id()));
                        });
            }
        } catch (IOException e) {
            // A broker that is only slow or cut off from this node still reads the change from ZooKeeper.
            if (!keepsRetention) {
                throw new InvalidRequestException(SynonymBug.refusalOfUnknown(broker.id(), e.getMessage()), e);
            }
            LOG.warn(
                    "Cannot check broker {} for KAFKA-17584: {}. The change is allowed, since log.retention.ms is set.",
                    broker.id(),
                    e.getMessage());
        }
    }

    static Node nodeOf(BrokerRegistration broker, OutgoingSecurity security) throws IOException {
        String listener = security.listener().value();
        Endpoint endpoint =
                broker.endpoint(listener).orElseThrow(() -> new IOException("it lacks the listener " + listener));
        return new Node(broker.id(), endpoint.host(), endpoint.port());
    }

    static DescribeConfigsResult describe(BlockingSender sender, Node broker) throws IOException {
        DescribeConfigsRequestData request = new DescribeConfigsRequestData()
                .setIncludeSynonyms(true)
                .setResources(List.of(new DescribeConfigsResource()
                        .setResourceType(ConfigResource.Type.BROKER.id())
                        .setResourceName(broker.idString())
                        .setConfigurationKeys(null)));
        var response = (DescribeConfigsResponse)
                sender.send(broker, new DescribeConfigsRequest.Builder(request), BlockingSender.Interruption.NONE)
                        .responseBody();
        DescribeConfigsResult result = response.data().results().getFirst();
        if (result.errorCode() != Errors.NONE.code()) {
            throw new IOException(
                    "it responds to this node's DescribeConfigs with " + Errors.forCode(result.errorCode()));
        }
        return result;
    }
}
