package io.regent.broker.api.group;

import io.regent.broker.api.routing.ApiRouter;
import io.regent.broker.api.routing.Responses;
import io.regent.broker.api.routing.Rule;
import io.regent.broker.group.GroupRequests;
import io.regent.broker.network.Request;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InconsistentGroupProtocolException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.HeartbeatRequest;
import org.apache.kafka.common.requests.HeartbeatResponse;
import org.apache.kafka.common.requests.JoinGroupRequest;
import org.apache.kafka.common.requests.JoinGroupResponse;
import org.apache.kafka.common.requests.LeaveGroupRequest;
import org.apache.kafka.common.requests.LeaveGroupResponse;
import org.apache.kafka.common.requests.SyncGroupRequest;
import org.apache.kafka.common.requests.SyncGroupResponse;

/**
 * Serves the requests of group members: JoinGroup, SyncGroup, Heartbeat and LeaveGroup.
 *
 * <p>Any request thread may call it; the coordinator's threads send the responses.
 */
public record GroupMembershipHandler(GroupRequests groups) {

    public void register(ApiRouter.Builder router) {
        router.register(
                        ApiKeys.JOIN_GROUP,
                        Rule.onGroup(
                                AclOperation.READ,
                                JoinGroupRequest.class,
                                body -> body.data().groupId()),
                        this::join)
                .register(
                        ApiKeys.SYNC_GROUP,
                        Rule.onGroup(
                                        AclOperation.READ,
                                        SyncGroupRequest.class,
                                        body -> body.data().groupId())
                                .unless(GroupMembershipHandler::lacksProtocol),
                        this::sync)
                .register(
                        ApiKeys.HEARTBEAT,
                        Rule.onGroup(
                                AclOperation.READ,
                                HeartbeatRequest.class,
                                body -> body.data().groupId()),
                        this::heartbeat)
                .register(
                        ApiKeys.LEAVE_GROUP,
                        Rule.onGroup(
                                AclOperation.READ,
                                LeaveGroupRequest.class,
                                body -> body.data().groupId()),
                        this::leave);
    }

    private void join(Request request) {
        JoinGroupRequest body = request.body(JoinGroupRequest.class);
        Responses.sendWhenDone(
                groups.join(request.context(), body.data()),
                request,
                response -> new JoinGroupResponse(response, body.version()));
    }

    private void sync(Request request) {
        SyncGroupRequest body = request.body(SyncGroupRequest.class);
        if (lacksProtocol(request)) {
            throw new InconsistentGroupProtocolException(
                    "the protocol's type and name are mandatory from version 5 on");
        }
        Responses.sendWhenDone(groups.sync(request.context(), body.data()), request, SyncGroupResponse::new);
    }

    /** Such a request is rejected for every user. */
    private static boolean lacksProtocol(Request sync) {
        return !sync.body(SyncGroupRequest.class).areMandatoryProtocolTypeAndNamePresent();
    }

    private void heartbeat(Request request) {
        HeartbeatRequest body = request.body(HeartbeatRequest.class);
        Responses.sendWhenDone(groups.heartbeat(request.context(), body.data()), request, HeartbeatResponse::new);
    }

    private void leave(Request request) {
        LeaveGroupRequest body = request.body(LeaveGroupRequest.class);
        Responses.sendWhenDone(
                groups.leave(request.context(), body.normalizedData()),
                request,
                response -> new LeaveGroupResponse(response, body.version()));
    }
}
