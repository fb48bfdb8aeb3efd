package io.regent.broker.api.config;

import io.regent.broker.api.routing.Repetitions;
import io.regent.broker.api.routing.Responses;
import io.regent.broker.config.ConfigStore;
import io.regent.broker.metadata.MetadataCache;
import io.regent.broker.network.Access;
import io.regent.broker.network.Request;
import io.regent.broker.network.RequestHandler;
import io.regent.metadata.znode.ConfigZnode.EntityType;
import io.regent.metadata.znode.GroupConfigZnode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves DescribeConfigs for topics, for groups, for this broker, for all brokers, and for loggers (KIP-133, KIP-226,
 * KIP-412).
 *
 * <p>Any request thread may call it; a topic's overrides are read from ZooKeeper without blocking the thread.
 */
public record DescribeConfigsHandler(
        int brokerId, MetadataCache metadata, ConfigStore store, ConfigEntries entries, BrokerLoggers loggers)
        implements RequestHandler {
    private static final Logger LOG = LoggerFactory.getLogger(DescribeConfigsHandler.class);

    @Override
    public void handle(Request request) {
        DescribeConfigsRequest body = request.body(DescribeConfigsRequest.class);
        DescribeConfigsRequestData data = body.data();
        SharedEntries<DescribeConfigsResourceResult> ofTopics =
                new SharedEntries<>(overrides -> trimmed(entries.ofTopic(overrides), data));
        SharedEntries<DescribeConfigsResourceResult> ofGroups =
                new SharedEntries<>(overrides -> trimmed(entries.ofGroup(overrides), data));
        JointRead topics = new JointRead(store, EntityType.TOPICS);
        Function<DescribeConfigsResource, CompletableFuture<List<DescribeConfigsResourceResult>>> entriesOf =
                resource -> entries(resource, data, topics, ofTopics, ofGroups);
        List<CompletableFuture<DescribeConfigsResult>> results = data.resources().stream()
                .filter(new Repetitions()::admits)
                .map(resource -> describe(resource, request.access(), entriesOf))
                .toList();
        topics.start();
        Responses.sendWhenDone(
                CompletableFuture.allOf(results.toArray(CompletableFuture[]::new)),
                request,
                done -> new DescribeConfigsResponse(new DescribeConfigsResponseData()
                        .setResults(
                                results.stream().map(CompletableFuture::join).toList())));
    }

    private static CompletableFuture<DescribeConfigsResult> describe(
            DescribeConfigsResource resource,
            Access access,
            Function<DescribeConfigsResource, CompletableFuture<List<DescribeConfigsResourceResult>>> entriesOf) {
        CompletableFuture<List<DescribeConfigsResourceResult>> described;
        try {
            ConfigRights.require(
                    access,
                    AclOperation.DESCRIBE_CONFIGS,
                    ResourceKind.of(resource.resourceType()),
                    resource.resourceName());
            described = entriesOf.apply(resource);
        } catch (ApiException refused) {
            described = CompletableFuture.failedFuture(refused);
        }
        return described
                .thenApply(all -> new DescribeConfigsResult().setConfigs(wanted(all, resource.configurationKeys())))
                .exceptionally(DescribeConfigsHandler::erroneous)
                .thenApply(result ->
                        result.setResourceName(resource.resourceName()).setResourceType(resource.resourceType()));
    }

    private CompletableFuture<List<DescribeConfigsResourceResult>> entries(
            DescribeConfigsResource resource,
            DescribeConfigsRequestData request,
            JointRead topics,
            SharedEntries<DescribeConfigsResourceResult> ofTopics,
            SharedEntries<DescribeConfigsResourceResult> ofGroups) {
        String name = resource.resourceName();
        ResourceKind type = ResourceKind.of(resource.resourceType());
        return switch (type) {
            case TOPIC -> overridesOf(name, topics).thenApply(ofTopics::of);
            case GROUP -> overridesOfGroup(name).thenApply(ofGroups::of);
            case BROKER -> CompletableFuture.completedFuture(trimmed(ofBroker(name), request));
            case BROKER_LOGGER -> CompletableFuture.completedFuture(trimmed(ofLoggers(name), request));
            default -> throw new InvalidRequestException("Unsupported resource type: " + type);
        };
    }

    private CompletableFuture<Map<String, String>> overridesOf(String name, JointRead topics) {
        Topic.validate(name);
        metadata.requireTopic(name);
        return topics.of(name);
    }

    /** As in Kafka, the group need not exist. */
    private CompletableFuture<Map<String, String>> overridesOfGroup(String name) {
        if (name.isEmpty()) {
            throw new InvalidRequestException("Group name must not be empty");
        }
        return store.read(EntityType.GROUPS, GroupConfigZnode.name(name)).thenApply(GroupConfigZnode::overrides);
    }

    /** An empty name stands for the dynamic configuration of all brokers. */
    private List<DescribeConfigsResourceResult> ofBroker(String name) {
        if (name == null || name.isEmpty()) {
            return entries.ofAllBrokers();
        }
        ConfigAlterations.requireThisBroker(name, brokerId);
        return entries.ofBroker();
    }

    private List<DescribeConfigsResourceResult> ofLoggers(String name) {
        if (name == null || name.isEmpty()) {
            throw new InvalidRequestException("Broker id must not be empty");
        }
        ConfigAlterations.requireThisBroker(name, brokerId);
        List<DescribeConfigsResourceResult> levels = new ArrayList<>();
        loggers.levels()
                .forEach((logger, level) -> levels.add(new DescribeConfigsResourceResult()
                        .setName(logger)
                        .setValue(level)
                        .setConfigSource(ConfigSource.DYNAMIC_BROKER_LOGGER_CONFIG.id())));
        return levels;
    }

    private static List<DescribeConfigsResourceResult> wanted(
            List<DescribeConfigsResourceResult> all, List<String> keys) {
        return keys == null || keys.isEmpty()
                ? all
                : all.stream().filter(entry -> keys.contains(entry.name())).toList();
    }

    /** Copies the entries without what the request does not ask for. */
    private static List<DescribeConfigsResourceResult> trimmed(
            List<DescribeConfigsResourceResult> all, DescribeConfigsRequestData request) {
        return all.stream()
                .map(entry -> new DescribeConfigsResourceResult()
                        .setName(entry.name())
                        .setValue(entry.value())
                        .setReadOnly(entry.readOnly())
                        .setConfigSource(entry.configSource())
                        .setIsSensitive(entry.isSensitive())
                        .setConfigType(entry.configType())
                        .setSynonyms(request.includeSynonyms() ? entry.synonyms() : List.of())
                        .setDocumentation(request.includeDocumentation() ? entry.documentation() : null))
                .toList();
    }

    private static DescribeConfigsResult erroneous(Throwable failure) {
        Throwable cause = Errors.maybeUnwrapException(failure);
        if (!(cause instanceof ApiException)) {
            LOG.error("Failed to describe a configuration", cause);
        }
        ApiError error = ApiError.fromThrowable(cause);
        return new DescribeConfigsResult()
                .setErrorCode(error.error().code())
                .setErrorMessage(error.message())
                .setConfigs(List.of());
    }
}
