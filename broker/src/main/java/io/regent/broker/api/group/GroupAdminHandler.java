package io.regent.broker.api.group;

import io.regent.broker.api.routing.ApiRouter;
import io.regent.broker.api.routing.Responses;
import io.regent.broker.group.GroupRequests;
import io.regent.broker.network.Request;
import java.util.List;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DeleteGroupsRequest;
import org.apache.kafka.common.requests.DeleteGroupsResponse;
import org.apache.kafka.common.requests.DescribeGroupsRequest;
import org.apache.kafka.common.requests.DescribeGroupsResponse;
import org.apache.kafka.common.requests.ListGroupsRequest;
import org.apache.kafka.common.requests.ListGroupsResponse;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Serves the administration of groups: DescribeGroups, ListGroups and DeleteGroups.
 *
 * <p>Any request thread may call it; the coordinator's threads send the responses.
 */
public record GroupAdminHandler(GroupRequests groups) {

    public void register(ApiRouter.Builder router) {
        router.register(ApiKeys.DESCRIBE_GROUPS, this::describe)
                .register(ApiKeys.LIST_GROUPS, this::list)
                .register(ApiKeys.DELETE_GROUPS, this::delete);
    }

    private void describe(Request request) {
        DescribeGroupsRequest body = request.body(DescribeGroupsRequest.class);
        Responses.sendWhenDone(groups.describe(request.context(), body.data().groups()), request, described -> {
            if (body.data().includeAuthorizedOperations()) {
                allowAll(described);
            }
            return new DescribeGroupsResponse(new DescribeGroupsResponseData().setGroups(described));
        });
    }

    private static void allowAll(List<DescribedGroup> groups) {
        int operations = Responses.allOperations(ResourceType.GROUP);
        groups.stream()
                .filter(group -> group.errorCode() == Errors.NONE.code())
                .forEach(group -> group.setAuthorizedOperations(operations));
    }

    private void list(Request request) {
        ListGroupsRequest body = request.body(ListGroupsRequest.class);
        Responses.sendWhenDone(groups.list(body.data()), request, ListGroupsResponse::new);
    }

    private void delete(Request request) {
        DeleteGroupsRequest body = request.body(DeleteGroupsRequest.class);
        List<String> names = body.data().groupsNames().stream().distinct().toList();
        Responses.sendWhenDone(
                groups.delete(request.context(), names),
                request,
                results -> new DeleteGroupsResponse(new DeleteGroupsResponseData().setResults(results)));
    }
}
