package io.regent.broker.api.security;

import io.regent.broker.api.routing.ApiRouter;
import io.regent.broker.api.routing.Responses;
import io.regent.broker.api.routing.Rule;
import io.regent.broker.network.Request;
import io.regent.broker.network.RequestHandler;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.CreateAclsResponseData.AclCreationResult;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.requests.CreateAclsResponse;
import org.apache.kafka.common.requests.DeleteAclsRequest;
import org.apache.kafka.common.requests.DeleteAclsResponse;
import org.apache.kafka.common.requests.DescribeAclsRequest;
import org.apache.kafka.common.requests.DescribeAclsResponse;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.Authorizer;

/** Handles CreateAcls, DeleteAcls and DescribeAcls. Any request thread may call it. */
public record AclsHandler(Optional<Authorizer> authorizer) {
    /**
     * A request that is never completed would block its connection. As Kafka's default, which is that of an idle
     * connection.
     */
    private static final long MAX_WAIT_MS = 10 * 60 * 1_000;

    public void register(ApiRouter.Builder router) {
        router.register(ApiKeys.DESCRIBE_ACLS, Rule.onCluster(AclOperation.DESCRIBE), ifEnabled(AclsHandler::describe))
                .register(ApiKeys.CREATE_ACLS, Rule.onCluster(AclOperation.ALTER), ifEnabled(AclsHandler::create))
                .register(ApiKeys.DELETE_ACLS, Rule.onCluster(AclOperation.ALTER), ifEnabled(AclsHandler::delete));
    }

    private RequestHandler ifEnabled(BiConsumer<Request, Authorizer> handler) {
        return request -> authorizer.ifPresentOrElse(
                present -> handler.accept(request, present),
                () -> request.fail(new SecurityDisabledException(
                        request.apiKey() == ApiKeys.DESCRIBE_ACLS
                                ? "No Authorizer is configured on the broker"
                                : "No Authorizer is configured.")));
    }

    private static void describe(Request request, Authorizer authorizer) {
        Iterable<AclBinding> acls =
                authorizer.acls(request.body(DescribeAclsRequest.class).filter());
        request.reply(new DescribeAclsResponse(
                new DescribeAclsResponseData().setResources(DescribeAclsResponse.aclsResources(acls)),
                request.header().apiVersion()));
    }

    private static void create(Request request, Authorizer authorizer) {
        List<AclBinding> acls = request.body(CreateAclsRequest.class).aclCreations().stream()
                .map(CreateAclsRequest::aclBinding)
                .toList();
        List<AclBinding> valid =
                acls.stream().filter(acl -> problem(acl.pattern()).isEmpty()).toList();
        Responses.sendWhenDone(all(authorizer.createAcls(request.context(), valid)), request, created -> {
            Iterator<AclCreateResult> ofValid = created.iterator();
            CreateAclsResponseData response = new CreateAclsResponseData();
            for (AclBinding acl : acls) {
                AclCreationResult result = new AclCreationResult();
                problem(acl.pattern())
                        .or(() -> ofValid.next().exception())
                        .map(ApiError::fromThrowable)
                        .ifPresent(error ->
                                result.setErrorCode(error.error().code()).setErrorMessage(error.message()));
                response.results().add(result);
            }
            return new CreateAclsResponse(response);
        });
    }

    private static Optional<ApiException> problem(ResourcePattern resource) {
        if (resource.resourceType() == ResourceType.CLUSTER && !resource.name().equals(Resource.CLUSTER_NAME)) {
            return Optional.of(new InvalidRequestException(
                    "The only valid name for the CLUSTER resource is " + Resource.CLUSTER_NAME));
        }
        return resource.name().isEmpty()
                ? Optional.of(new InvalidRequestException("Invalid empty resource name"))
                : Optional.empty();
    }

    private static void delete(Request request, Authorizer authorizer) {
        List<AclBindingFilter> filters = request.body(DeleteAclsRequest.class).filters();
        Responses.sendWhenDone(
                all(authorizer.deleteAcls(request.context(), filters)),
                request,
                deleted -> new DeleteAclsResponse(
                        new DeleteAclsResponseData()
                                .setFilterResults(deleted.stream()
                                        .map(DeleteAclsResponse::filterResult)
                                        .toList()),
                        request.header().apiVersion()));
    }

    private static <T> CompletableFuture<List<T>> all(List<? extends CompletionStage<T>> stages) {
        List<CompletableFuture<T>> results =
                stages.stream().map(CompletionStage::toCompletableFuture).toList();
        return CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, MAX_WAIT_MS, TimeUnit.MILLISECONDS)
                .thenApply(done -> {
                    if (!results.stream().allMatch(CompletableFuture::isDone)) {
                        throw new TimeoutException("The authorizer has not completed the request");
                    }
                    return results.stream().map(CompletableFuture::join).toList();
                });
    }
}
