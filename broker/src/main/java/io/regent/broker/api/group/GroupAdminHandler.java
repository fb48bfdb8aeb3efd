package io.regent.broker.api.group;

import io.regent.broker.api.routing.ApiRouter;
import io.regent.broker.api.routing.Repetitions;
import io.regent.broker.api.routing.Responses;
import io.regent.broker.api.routing.Rule;
import io.regent.broker.group.GroupRequests;
import io.regent.broker.network.Access;
import io.regent.broker.network.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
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
        router.register(ApiKeys.DESCRIBE_GROUPS, Rule.IN_HANDLER, this::describe)
                .register(ApiKeys.LIST_GROUPS, Rule.IN_HANDLER, this::list)
                .register(ApiKeys.DELETE_GROUPS, Rule.IN_HANDLER, this::delete);
    }

    private void describe(Request request) {
        DescribeGroupsRequest body = request.body(DescribeGroupsRequest.class);
        Access access = request.access();
        List<String> names =
                body.data().groups().stream().filter(new Repetitions()::admits).toList();
        Predicate<String> visible =
                access.allowsEach(AclOperation.DESCRIBE, ResourceType.GROUP, names, Function.identity());
        Responses.sendWhenDone(
                groups.describe(
                        request.context(), names.stream().filter(visible).toList()),
                request,
                described -> {
                    if (body.data().includeAuthorizedOperations()) {
                        addOperations(described, access);
                    }
                    List<DescribedGroup> all = new ArrayList<>();
                    names.stream()
                            .filter(visible.negate())
                            .forEach(name -> all.add(
                                    DescribeGroupsResponse.groupError(name, Errors.GROUP_AUTHORIZATION_FAILED)));
                    all.addAll(described);
                    return new DescribeGroupsResponse(new DescribeGroupsResponseData().setGroups(all));
                });
    }

    private static void addOperations(List<DescribedGroup> groups, Access access) {
        groups.stream()
                .filter(group -> group.errorCode() == Errors.NONE.code())
                .forEach(group ->
                        group.setAuthorizedOperations(access.operationsOn(ResourceType.GROUP, group.groupId())));
    }

    private void list(Request request) {
        ListGroupsRequest body = request.body(ListGroupsRequest.class);
        Responses.sendWhenDone(
                groups.list(body.data()),
                request,
                listed -> new ListGroupsResponse(
                        visiblePart(listed, request.access().unaudited())));
    }

    private static ListGroupsResponseData visiblePart(ListGroupsResponseData listed, Access access) {
        if (access.allowsOnCluster(AclOperation.DESCRIBE)) {
            return listed;
        }
        Predicate<String> visible =
                access.allowsEach(AclOperation.DESCRIBE, ResourceType.GROUP, listed.groups(), ListedGroup::groupId);
        return listed.setGroups(listed.groups().stream()
                .filter(group -> visible.test(group.groupId()))
                .toList());
    }

    private void delete(Request request) {
        DeleteGroupsRequest body = request.body(DeleteGroupsRequest.class);
        List<String> names = body.data().groupsNames().stream().distinct().toList();
        Predicate<String> deletable =
                request.access().allowsEach(AclOperation.DELETE, ResourceType.GROUP, names, Function.identity());
        Responses.sendWhenDone(
                groups.delete(
                        request.context(), names.stream().filter(deletable).toList()),
                request,
                results -> {
                    names.stream()
                            .filter(deletable.negate())
                            .forEach(name -> results.add(new DeletableGroupResult()
                                    .setGroupId(name)
                                    .setErrorCode(Errors.GROUP_AUTHORIZATION_FAILED.code())));
                    return new DeleteGroupsResponse(new DeleteGroupsResponseData().setResults(results));
                });
    }
}
