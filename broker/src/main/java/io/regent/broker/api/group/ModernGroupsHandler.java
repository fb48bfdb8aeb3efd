package io.regent.broker.api.group;

import io.regent.broker.api.routing.ApiRouter;
import io.regent.broker.api.routing.Responses;
import io.regent.broker.api.routing.Rule;
import io.regent.broker.api.topic.StreamsTopicCreation;
import io.regent.broker.group.GroupDescriptions;
import io.regent.broker.group.GroupRequests;
import io.regent.broker.group.ModernGroupHeartbeats;
import io.regent.broker.group.message.Kafka4Request;
import io.regent.broker.group.port.FeatureGate;
import io.regent.broker.network.Request;
import io.regent.broker.protocol.Kafka4Api;
import io.regent.metadata.Feature;
import java.util.function.Function;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Serves the heartbeats and descriptions of consumer and streams groups, and refuses share groups. Each of its two keys
 * routes several requests: see {@link Kafka4Api}.
 *
 * <p>Any request thread may call it; the thread that runs the group's event sends the response.
 */
public record ModernGroupsHandler(GroupRequests groups, FeatureGate features, StreamsTopicCreation creation) {
    public void register(ApiRouter.Builder router) {
        router.register(
                        ApiKeys.CONSUMER_GROUP_HEARTBEAT,
                        Rule.onGroup(
                                AclOperation.READ,
                                Kafka4Request.class,
                                body -> body.groupIds().getFirst()),
                        this::heartbeat)
                .register(ApiKeys.CONSUMER_GROUP_DESCRIBE, Rule.IN_HANDLER, this::describe);
    }

    private void heartbeat(Request request) {
        Kafka4Request body = request.body(Kafka4Request.class);
        if (body.api() == Kafka4Api.SHARE_GROUP_HEARTBEAT) {
            throw Errors.UNSUPPORTED_VERSION.exception(
                    "Regent does not support share groups. Use a consumer group instead.");
        }
        Responses.sendWhenDone(
                new ModernGroupHeartbeats(groups, features, new RequestingClient(request, creation)).serve(body),
                request,
                Function.identity());
    }

    /**
     * Admin clients try ConsumerGroupDescribe for every group, and fall back to DescribeGroups. So it must not switch a
     * feature on.
     */
    private void describe(Request request) {
        Kafka4Request body = request.body(Kafka4Request.class);
        if (!features.isEnabled(body.api() == Kafka4Api.STREAMS_GROUP_DESCRIBE ? Feature.STREAMS : Feature.GROUP)) {
            throw Errors.UNSUPPORTED_VERSION.exception();
        }
        Responses.sendWhenDone(
                new GroupDescriptions(groups, new RequestingClient(request, creation)).serve(body),
                request,
                Function.identity());
    }
}
