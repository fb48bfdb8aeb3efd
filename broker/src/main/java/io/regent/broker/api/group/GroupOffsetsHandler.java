package io.regent.broker.api.group;

import io.regent.broker.api.routing.ApiRouter;
import io.regent.broker.api.routing.Repetitions;
import io.regent.broker.api.routing.Responses;
import io.regent.broker.api.routing.Rule;
import io.regent.broker.group.GroupRequests;
import io.regent.broker.metadata.MetadataCache;
import io.regent.broker.network.Access;
import io.regent.broker.network.Request;
import io.regent.broker.network.RequestHandler;
import io.regent.broker.protocol.DeletedOffsets;
import io.regent.broker.protocol.KeyedLists;
import io.regent.common.Blocking;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopicCollection;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.apache.kafka.common.requests.OffsetCommitResponse;
import org.apache.kafka.common.requests.OffsetDeleteRequest;
import org.apache.kafka.common.requests.OffsetDeleteResponse;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetFetchResponse;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Serves the requests for group offsets: OffsetCommit, OffsetFetch and OffsetDelete.
 *
 * <p>Any request thread may call it; the response to a commit is sent once it is replicated. Version 0 of OffsetCommit
 * and OffsetFetch is served by {@link ZooKeeperOffsetsHandler}.
 */
public record GroupOffsetsHandler(GroupRequests groups, ZooKeeperOffsetsHandler old, MetadataCache metadata) {
    private static final short FIRST_FETCH_WITH_GROUP_ERROR = 2;

    public void register(ApiRouter.Builder router) {
        router.register(
                        ApiKeys.OFFSET_COMMIT,
                        Rule.onGroup(
                                AclOperation.READ,
                                OffsetCommitRequest.class,
                                body -> body.data().groupId()),
                        byVersion(old::commit, this::commit))
                .register(ApiKeys.OFFSET_FETCH, Rule.IN_HANDLER, byVersion(old::fetch, this::fetch))
                .register(
                        ApiKeys.OFFSET_DELETE,
                        Rule.onGroup(
                                AclOperation.DELETE,
                                OffsetDeleteRequest.class,
                                body -> body.data().groupId()),
                        this::delete);
    }

    private static RequestHandler byVersion(RequestHandler zero, RequestHandler later) {
        return request -> (request.header().apiVersion() == 0 ? zero : later).handle(request);
    }

    private void commit(Request request) {
        OffsetCommitRequest body = request.body(OffsetCommitRequest.class);
        OffsetCommitResponse.Builder response = new OffsetCommitResponse.Builder();
        List<OffsetCommitRequestTopic> known = knownCommits(body.data(), request.access(), response);
        if (known.isEmpty()) {
            request.reply(response.build());
            return;
        }
        // duplicate() copies every partition, and usually none is refused.
        OffsetCommitRequestData commit = known.equals(body.data().topics())
                ? body.data()
                : body.data().duplicate().setTopics(known);
        Responses.sendWhenDone(
                groups.commit(request.context(), commit),
                request,
                result -> response.merge(result).build());
    }

    private List<OffsetCommitRequestTopic> knownCommits(
            OffsetCommitRequestData data, Access access, OffsetCommitResponse.Builder response) {
        Predicate<String> readable =
                access.allowsEach(AclOperation.READ, ResourceType.TOPIC, data.topics(), OffsetCommitRequestTopic::name);
        OffsetPartitionFilter filter = new OffsetPartitionFilter(metadata, readable, response::addPartition);

        List<OffsetCommitRequestTopic> known = new ArrayList<>();
        for (OffsetCommitRequestTopic topic : data.topics()) {
            List<OffsetCommitRequestPartition> partitions =
                    filter.accepted(topic.name(), topic.partitions(), OffsetCommitRequestPartition::partitionIndex);
            if (!partitions.isEmpty()) {
                known.add(new OffsetCommitRequestTopic().setName(topic.name()).setPartitions(partitions));
            }
        }
        return known;
    }

    private void fetch(Request request) {
        OffsetFetchRequest body = request.body(OffsetFetchRequest.class);
        if (body.groups().stream().anyMatch(group -> group.topics() == null)) {
            // A monitor's small request for all offsets of its groups may have a very large response.
            Blocking.begins();
        }
        List<CompletableFuture<OffsetFetchResponseGroup>> fetched = withFewRepetitions(body.groups()).stream()
                .map(group -> fetch(group, body, request.access()))
                .toList();
        Responses.sendWhenDone(
                CompletableFuture.allOf(fetched.toArray(CompletableFuture[]::new)),
                request,
                done -> new OffsetFetchResponse(
                        fetched.stream().map(CompletableFuture::join).toList(), body.version()));
    }

    /** Drops the repetitions of whole groups and of single partitions, whose metadata may have kilobytes. */
    private static List<OffsetFetchRequestGroup> withFewRepetitions(List<OffsetFetchRequestGroup> groups) {
        record Offset(String group, String topic, int partition) {}
        Repetitions repetitions = new Repetitions();
        List<OffsetFetchRequestGroup> served = new ArrayList<>();
        for (OffsetFetchRequestGroup group : groups) {
            if (group.topics() != null) {
                for (var topic : group.topics()) {
                    topic.setPartitionIndexes(topic.partitionIndexes().stream()
                            .filter(number -> repetitions.admits(new Offset(group.groupId(), topic.name(), number)))
                            .toList());
                }
                served.add(group);
            } else if (repetitions.admits(group.groupId())) {
                served.add(group);
            }
        }
        return served;
    }

    private CompletableFuture<OffsetFetchResponseGroup> fetch(
            OffsetFetchRequestGroup group, OffsetFetchRequest body, Access access) {
        if (!access.allows(AclOperation.DESCRIBE, ResourceType.GROUP, group.groupId())) {
            OffsetFetchResponseGroup denied = new OffsetFetchResponseGroup()
                    .setGroupId(group.groupId())
                    .setErrorCode(Errors.GROUP_AUTHORIZATION_FAILED.code());
            return CompletableFuture.completedFuture(withKnownErrors(group, denied, body.version()));
        }
        return groups.fetch(group, body.requireStable())
                .thenApply(offsets -> visiblePart(offsets, group.topics() != null, access))
                .thenApply(offsets -> withKnownErrors(group, offsets, body.version()));
    }

    /**
     * A topic that the sender may not describe gets an error if the request names it, and is left out otherwise, as are
     * empty topics.
     */
    private static OffsetFetchResponseGroup visiblePart(
            OffsetFetchResponseGroup fetched, boolean named, Access access) {
        Predicate<String> visible = (named ? access : access.unaudited())
                .allowsEach(
                        AclOperation.DESCRIBE, ResourceType.TOPIC, fetched.topics(), OffsetFetchResponseTopics::name);
        return fetched.setTopics(fetched.topics().stream()
                .filter(topic ->
                        visible.test(topic.name()) ? !topic.partitions().isEmpty() : named)
                .map(topic -> visible.test(topic.name())
                        ? topic
                        : refused(
                                topic.name(),
                                topic.partitions().stream()
                                        .map(OffsetFetchResponsePartitions::partitionIndex)
                                        .toList(),
                                Errors.TOPIC_AUTHORIZATION_FAILED.code()))
                .toList());
    }

    /** Copies a group's error to each partition, for versions whose response has no field for the group's error. */
    private static OffsetFetchResponseGroup withKnownErrors(
            OffsetFetchRequestGroup requested, OffsetFetchResponseGroup fetched, short version) {
        if (version >= FIRST_FETCH_WITH_GROUP_ERROR || fetched.errorCode() == Errors.NONE.code()) {
            return fetched;
        }
        return fetched.setTopics(requested.topics().stream()
                .map(topic -> refused(topic.name(), topic.partitionIndexes(), fetched.errorCode()))
                .toList());
    }

    private static OffsetFetchResponseTopics refused(String topic, List<Integer> partitions, short errorCode) {
        return new OffsetFetchResponseTopics()
                .setName(topic)
                .setPartitions(partitions.stream()
                        .map(partition -> new OffsetFetchResponsePartitions()
                                .setPartitionIndex(partition)
                                .setErrorCode(errorCode)
                                .setCommittedOffset(OffsetFetchResponse.INVALID_OFFSET)
                                .setMetadata(OffsetFetchResponse.NO_METADATA))
                        .toList());
    }

    private void delete(Request request) {
        OffsetDeleteRequest body = request.body(OffsetDeleteRequest.class);
        DeletedOffsets response = new DeletedOffsets();
        OffsetDeleteRequestData deletion = new OffsetDeleteRequestData()
                .setGroupId(body.data().groupId())
                .setTopics(knownDeletions(body.data(), request.access(), response));
        Responses.sendWhenDone(
                groups.deleteOffsets(request.context(), deletion),
                request,
                result -> new OffsetDeleteResponse(response.with(result)));
    }

    private OffsetDeleteRequestTopicCollection knownDeletions(
            OffsetDeleteRequestData data, Access access, DeletedOffsets response) {
        Predicate<String> readable =
                access.allowsEach(AclOperation.READ, ResourceType.TOPIC, data.topics(), OffsetDeleteRequestTopic::name);
        OffsetPartitionFilter filter = new OffsetPartitionFilter(metadata, readable, response::add);

        OffsetDeleteRequestTopicCollection known = new OffsetDeleteRequestTopicCollection(
                KeyedLists.roomFor(data.topics().size()));
        for (OffsetDeleteRequestTopic topic : data.topics()) {
            List<OffsetDeleteRequestPartition> partitions =
                    filter.accepted(topic.name(), topic.partitions(), OffsetDeleteRequestPartition::partitionIndex);
            if (!partitions.isEmpty()) {
                known.add(new OffsetDeleteRequestTopic().setName(topic.name()).setPartitions(partitions));
            }
        }
        return known;
    }
}
