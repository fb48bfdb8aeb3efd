package io.regent.controller.link.transport;

import io.netty.channel.EventLoop;
import io.regent.controller.port.BrokerSurvey;
import io.regent.controller.port.BrokerSurvey.Cause;
import io.regent.controller.port.BrokerSurvey.Permission;
import io.regent.controller.port.BrokerSurvey.VersionRange;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.Endpoint;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.FetchResponse;

/**
 * Makes one {@link BrokerSurvey} over a connection of its own, with requests that change nothing. Confined to its event
 * loop.
 */
final class BrokerSurveyor implements BrokerConnection.Listener {

    /** Supported from Kafka 0.11 on; it names topics and has no fetch sessions. */
    private static final short FETCH_VERSION = 4;

    /** Not a legal name, so no cluster has this topic. */
    private static final String NO_TOPIC = "regent:rights-check";

    private static final int NO_REPLICA = Integer.MAX_VALUE;

    private final Connector connector;
    private final BrokerRegistration broker;
    private final CompletableFuture<BrokerSurvey> result = new CompletableFuture<>();
    private NettyConnection connection;

    private BrokerSurveyor(Connector connector, BrokerRegistration broker) {
        this.connector = connector;
        this.broker = broker;
    }

    /** See {@link BrokerTransport#survey}. Any thread. */
    static CompletableFuture<BrokerSurvey> survey(
            EventLoop loop, Connector connector, LinkSettings settings, BrokerRegistration broker) {
        BrokerSurveyor surveyor = new BrokerSurveyor(connector, broker);
        connector
                .endpoint(broker)
                .filter(connector::canSendRequests)
                .ifPresentOrElse(
                        at -> loop.execute(() -> surveyor.connect(loop, at, settings)),
                        () -> surveyor.fail(
                                Cause.NO_LISTENER,
                                "it needs " + connector.listenerName() + " with security protocol "
                                        + connector.protocol() + ", and the broker has " + listeners(broker)));
        return surveyor.result;
    }

    private static List<String> listeners(BrokerRegistration broker) {
        return broker.endpoints().stream()
                .map(at -> at.listener() + ":" + at.securityProtocol())
                .toList();
    }

    private void connect(EventLoop loop, Endpoint at, LinkSettings settings) {
        try {
            connection = NettyConnection.open(loop, connector, broker.id(), at, settings, this);
        } catch (RuntimeException e) {
            // A registration may hold an address that is not valid.
            fail(Cause.UNREACHABLE, e.toString());
        }
    }

    @Override
    public void ready() {
        var _ = apis().thenCompose(apis -> clusterAction()
                        .thenCompose(permission -> BrokerSettingsReader.all(connection, broker.id())
                                .thenApply(settings ->
                                        new BrokerSurvey(broker, Optional.empty(), apis, permission, settings))))
                .whenComplete((survey, failure) -> {
                    if (failure == null) {
                        result.complete(survey);
                    } else {
                        closed(String.valueOf(failure.getCause()));
                    }
                    connection.close();
                });
    }

    @Override
    public void closed(String reason) {
        if (connection == null) {
            // It failed while it was opened, before any handshake.
            fail(Cause.UNREACHABLE, reason);
        } else {
            connection.whenEnded(() -> failByObstacle(reason));
        }
    }

    private void failByObstacle(String reason) {
        switch (connector.obstacles().current().get(broker.id())) {
            case Obstacle(Obstacle.Cause cause, String detail)
            when cause == Obstacle.Cause.TLS -> fail(Cause.TLS, detail);
            case Obstacle(Obstacle.Cause cause, String detail)
            when cause == Obstacle.Cause.LOGIN -> fail(Cause.LOGIN, detail);
            case null, default -> fail(Cause.UNREACHABLE, reason);
        }
    }

    private void fail(Cause cause, String detail) {
        result.complete(BrokerSurvey.failed(broker, cause, detail));
    }

    private CompletableFuture<Map<ApiKeys, VersionRange>> apis() {
        return connection.send(Body.of(new ApiVersionsRequestData(), (short) 0)).thenApply(response -> {
            Map<ApiKeys, VersionRange> apis = new EnumMap<>(ApiKeys.class);
            for (ApiVersion api : response.as(ApiVersionsResponse.class).data().apiKeys()) {
                if (ApiKeys.hasId(api.apiKey())) {
                    apis.put(ApiKeys.forId(api.apiKey()), new VersionRange(api.minVersion(), api.maxVersion()));
                }
            }
            return apis;
        });
    }

    /**
     * Fetches as a follower from a topic that cannot exist. A broker checks CLUSTER_ACTION, and no other right, before
     * it looks for the topic.
     */
    private CompletableFuture<Permission> clusterAction() {
        if (connection.version(ApiKeys.FETCH, FETCH_VERSION).isEmpty()) {
            return CompletableFuture.completedFuture(Permission.UNKNOWN);
        }
        FetchRequestData request = new FetchRequestData()
                .setReplicaId(NO_REPLICA)
                .setTopics(List.of(new FetchTopic().setTopic(NO_TOPIC).setPartitions(List.of(new FetchPartition()))));
        return connection.send(Body.of(request, FETCH_VERSION)).thenApply(response -> {
            Map<Errors, Integer> errors = response.as(FetchResponse.class).errorCounts();
            if (errors.containsKey(Errors.TOPIC_AUTHORIZATION_FAILED)) {
                return Permission.DENIED;
            }
            return errors.containsKey(Errors.UNKNOWN_TOPIC_OR_PARTITION) ? Permission.ALLOWED : Permission.UNKNOWN;
        });
    }
}
