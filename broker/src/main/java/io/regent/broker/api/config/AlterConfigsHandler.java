package io.regent.broker.api.config;

import io.regent.broker.api.routing.ApiRouter;
import io.regent.broker.api.routing.Responses;
import io.regent.broker.api.routing.Rule;
import io.regent.broker.network.Access;
import io.regent.broker.network.Request;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.AlterConfigsRequest;
import org.apache.kafka.common.requests.AlterConfigsResponse;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.IncrementalAlterConfigsRequest;
import org.apache.kafka.common.requests.IncrementalAlterConfigsResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves IncrementalAlterConfigs (KIP-339) and the older AlterConfigs, which replaces all settings of a resource.
 *
 * <p>Any request thread may call it; each resource is altered on its own and gets its own error.
 */
public record AlterConfigsHandler(int brokerId, ConfigAlterations alterations, LoggerAlterations loggers) {
    private static final Logger LOG = LoggerFactory.getLogger(AlterConfigsHandler.class);

    public void register(ApiRouter.Builder router) {
        router.register(ApiKeys.INCREMENTAL_ALTER_CONFIGS, Rule.IN_HANDLER, this::incremental)
                .register(ApiKeys.ALTER_CONFIGS, Rule.IN_HANDLER, this::legacy);
    }

    private record Resource(ResourceKind type, String name) {
        /** As in Kafka's error messages. */
        @Override
        public String toString() {
            return "ConfigResource(type=" + type + ", name='" + name + "')";
        }
    }

    /** A resource as the request names it, and the function that alters it. */
    private record RequestedChange(byte type, String name, Function<Resource, CompletableFuture<Void>> alteration) {
        /** A resource without a name stands for the default of its type. */
        Resource resource() {
            return new Resource(ResourceKind.of(type), name == null ? "" : name);
        }
    }

    private record ChangeResult(byte type, String name, ApiError outcome) {}

    private void incremental(Request request) {
        IncrementalAlterConfigsRequestData data =
                request.body(IncrementalAlterConfigsRequest.class).data();
        List<RequestedChange> requested = new ArrayList<>();
        data.resources()
                .forEach(one -> requested.add(new RequestedChange(
                        one.resourceType(),
                        one.resourceName(),
                        resource -> incremental(resource, one, data.validateOnly(), request.access()))));
        alterEach(request, requested, altered -> {
            IncrementalAlterConfigsResponseData response = new IncrementalAlterConfigsResponseData();
            altered.forEach(one -> response.responses()
                    .add(new IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse()
                            .setResourceType(one.type)
                            .setResourceName(one.name)
                            .setErrorCode(one.outcome.error().code())
                            .setErrorMessage(one.outcome.message())));
            return new IncrementalAlterConfigsResponse(response);
        });
    }

    private CompletableFuture<Void> incremental(
            Resource resource,
            IncrementalAlterConfigsRequestData.AlterConfigsResource requested,
            boolean validateOnly,
            Access access) {
        ConfigChange change = new ConfigChange(requested.configs().stream()
                .map(config -> new ConfigChange.Op(config.name(), config.configOperation(), config.value()))
                .toList());
        ConfigRights.require(access, AclOperation.ALTER_CONFIGS, resource.type(), resource.name());
        return switch (resource.type()) {
            case TOPIC -> alterations.ofTopic(resource.name(), change, validateOnly);
            case BROKER -> alterations.ofBroker(resource.name(), change, validateOnly);
            case GROUP -> alterations.ofGroup(resource.name(), change, validateOnly);
            case BROKER_LOGGER -> {
                ConfigAlterations.requireThisBroker(resource.name(), brokerId);
                loggers.alter(change, validateOnly);
                yield CompletableFuture.completedFuture(null);
            }
            default -> throw unknown(requested.resourceType());
        };
    }

    private void legacy(Request request) {
        AlterConfigsRequestData data = request.body(AlterConfigsRequest.class).data();
        List<RequestedChange> requested = new ArrayList<>();
        data.resources()
                .forEach(one -> requested.add(new RequestedChange(
                        one.resourceType(),
                        one.resourceName(),
                        resource -> legacy(resource, one, data.validateOnly(), request.access()))));
        alterEach(request, requested, altered -> {
            AlterConfigsResponseData response = new AlterConfigsResponseData();
            // Kafka's response class fails on a duplicate resource.
            altered.stream()
                    .distinct()
                    .forEach(one -> response.responses()
                            .add(new AlterConfigsResponseData.AlterConfigsResourceResponse()
                                    .setResourceType(one.type)
                                    .setResourceName(one.name)
                                    .setErrorCode(one.outcome.error().code())
                                    .setErrorMessage(one.outcome.message())));
            return new AlterConfigsResponse(response);
        });
    }

    private CompletableFuture<Void> legacy(
            Resource resource,
            AlterConfigsRequestData.AlterConfigsResource requested,
            boolean validateOnly,
            Access access) {
        ConfigChange.requireDistinct(requested.configs().stream()
                .map(AlterConfigsRequestData.AlterableConfig::name)
                .toList());
        ConfigChange.requireValues(requested.configs().stream()
                .filter(config -> config.value() == null)
                .map(AlterConfigsRequestData.AlterableConfig::name)
                .toList());
        Map<String, String> replacement = new TreeMap<>();
        requested.configs().forEach(config -> replacement.put(config.name(), config.value()));
        ConfigRights.require(access, AclOperation.ALTER_CONFIGS, resource.type(), resource.name());
        return switch (resource.type()) {
            case TOPIC ->
                alterations.ofTopic(resource.name(), new ConfigAlterations.Replacement(replacement), validateOnly);
            case GROUP ->
                alterations.ofGroup(resource.name(), new ConfigAlterations.Replacement(replacement), validateOnly);
            case BROKER ->
                alterations.ofBroker(resource.name(), new ConfigAlterations.Replacement(replacement), validateOnly);
            default -> throw unknown(requested.resourceType());
        };
    }

    private static InvalidRequestException unknown(byte type) {
        return new InvalidRequestException("Unknown resource type " + type);
    }

    private static void alterEach(
            Request request,
            List<RequestedChange> requested,
            Function<List<ChangeResult>, AbstractResponse> toResponse) {
        Set<Resource> repeated =
                repeated(requested.stream().map(RequestedChange::resource).toList());
        List<CompletableFuture<ChangeResult>> altering = requested.stream()
                .map(one -> outcome(one, repeated).thenApply(outcome -> new ChangeResult(one.type, one.name, outcome)))
                .toList();
        Responses.sendWhenDone(
                CompletableFuture.allOf(altering.toArray(CompletableFuture[]::new)),
                request,
                done -> toResponse.apply(
                        altering.stream().map(CompletableFuture::join).toList()));
    }

    private static Set<Resource> repeated(List<Resource> resources) {
        Set<Resource> seen = new HashSet<>();
        Set<Resource> repeated = new HashSet<>();
        resources.stream().filter(resource -> !seen.add(resource)).forEach(repeated::add);
        return repeated;
    }

    private static CompletableFuture<ApiError> outcome(RequestedChange requested, Set<Resource> repeated) {
        Resource resource = requested.resource();
        return Responses.errorOf(
                () -> {
                    if (repeated.contains(resource)) {
                        throw new InvalidRequestException("Each resource must appear at most once.");
                    }
                    return requested.alteration.apply(resource);
                },
                cause -> refusal(resource, cause));
    }

    private static ApiError refusal(Resource resource, Throwable cause) {
        if (cause instanceof ConfigException || cause instanceof IllegalArgumentException) {
            return ApiError.fromThrowable(new InvalidConfigurationException(
                    "Invalid config value for resource " + resource + ": " + cause.getMessage()));
        }
        if (!(cause instanceof ApiException)) {
            LOG.error("Failed to alter the configuration of {}", resource, cause);
        }
        return ApiError.fromThrowable(cause);
    }
}
