package io.regent.view;

import io.regent.broker.api.report.ClientsTag;
import io.regent.broker.api.report.HealthReport;
import io.regent.broker.api.report.VersionTag;
import io.regent.broker.cluster.insight.BrokerAccess;
import io.regent.broker.metadata.MetadataCache;
import io.regent.broker.metadata.TopicMetadata;
import io.regent.broker.network.Access;
import io.regent.broker.network.usage.ClientReport;
import io.regent.broker.protocol.RawRequest;
import io.regent.common.HealthFinding;
import io.regent.kafka4.common.message.StreamsGroupDescribeResponseData;
import io.regent.kafka4.common.protocol.MessageUtil;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroupMember;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsPartition;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsTopic;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.ConsumerGroupDescribeRequest;
import org.apache.kafka.common.requests.ConsumerGroupDescribeResponse;
import org.apache.kafka.common.requests.DescribeGroupsRequest;
import org.apache.kafka.common.requests.DescribeGroupsResponse;
import org.apache.kafka.common.requests.DescribeLogDirsRequest;
import org.apache.kafka.common.requests.DescribeLogDirsResponse;
import org.apache.kafka.common.requests.ListGroupsRequest;
import org.apache.kafka.common.requests.ListGroupsResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetFetchResponse;
import org.apache.kafka.common.utils.Utils;

/**
 * The brokers of a {@link FakeCluster}. They answer from what the test has set, and record each request. Thread-safe.
 */
public final class FakeBrokers implements BrokerAccess {
    public static final String OFFSETS = Topic.GROUP_METADATA_TOPIC_NAME;
    public static final long DISK_BYTES = 1_000_000_000;
    static final HealthFinding.Kind SAMPLE = new HealthFinding.Kind("sample", "{}");

    /** A partition's log, the same on each replica. */
    public record Log(long start, long end, long bytes) {}

    /** @param members their assignments by id */
    public record StoredGroup(Map<TopicPartition, Long> committed, Map<String, List<TopicPartition>> members) {}

    public record Sent(int broker, AbstractRequest request) {}

    public final Map<TopicPartition, Log> logs = new ConcurrentHashMap<>();
    public final Map<String, StoredGroup> groups = new ConcurrentHashMap<>();
    public final Map<String, Map<String, String>> settingsInZooKeeper = new ConcurrentHashMap<>();

    /** The descriptions of those {@link #groups} that are not classic ones. */
    private final Map<String, ConsumerGroupDescribeResponseData.DescribedGroup> consumerGroups =
            new ConcurrentHashMap<>();

    private final Map<String, StreamsGroupDescribeResponseData.DescribedGroup> streamsGroups =
            new ConcurrentHashMap<>();

    /** Groups that are listed as classic ones once more. */
    public final Set<String> justUpgraded = ConcurrentHashMap.newKeySet();

    /** The warning in the health report of a broker. The others respond without a report, as Kafka does. */
    public final Map<Integer, String> warnings = new ConcurrentHashMap<>();

    /** The URL of a broker's live page. */
    public final Map<Integer, String> pages = new ConcurrentHashMap<>();

    /** The version of Regent that a broker names. */
    public final Map<Integer, String> versions = new ConcurrentHashMap<>();

    public final Map<Integer, ClientReport> clients = new ConcurrentHashMap<>();

    public final Queue<Sent> sent = new ConcurrentLinkedQueue<>();
    public final AtomicInteger openClients = new AtomicInteger();

    /**
     * Brokers that do not respond until they are removed from here; that refuse connections; that load groups; with a
     * failed disk.
     */
    public final Set<Integer> hung = ConcurrentHashMap.newKeySet();

    public final Set<Integer> refusing = ConcurrentHashMap.newKeySet();
    public final Set<Integer> loading = ConcurrentHashMap.newKeySet();
    public final Set<Integer> failedDisk = ConcurrentHashMap.newKeySet();

    /** Brokers that have given up their partitions of the offsets topic, although the metadata still names them. */
    public final Set<Integer> resigned = ConcurrentHashMap.newKeySet();

    /** What happens once, just before a broker lists its groups. */
    public final Map<Integer, Runnable> beforeList = new ConcurrentHashMap<>();

    /** What the ACLs allow. */
    public volatile boolean mayDescribeCluster = true;

    public volatile Predicate<String> mayDescribeGroup = group -> true;
    public volatile Predicate<String> mayDescribeTopic = topic -> true;

    /** They have the versions of Kafka 2.4. */
    public volatile boolean old;

    public volatile boolean getsAnnouncements = true;

    private final MetadataCache metadata;

    FakeBrokers(MetadataCache metadata) {
        this.metadata = metadata;
    }

    public void commit(String group, Map<TopicPartition, Long> offsets) {
        groups.put(group, new StoredGroup(offsets, Map.of()));
    }

    /** Makes a group a consumer group with the member "one", which has these partitions of "orders". */
    public void upgrade(String group, List<Integer> current, List<Integer> target) {
        var member = new ConsumerGroupDescribeResponseData.Member().setMemberId("one");
        var orders = new ConsumerGroupDescribeResponseData.TopicPartitions().setTopicName("orders");
        member.assignment().topicPartitions().add(orders.duplicate().setPartitions(current));
        member.targetAssignment().topicPartitions().add(orders.setPartitions(target));
        consumerGroups.put(
                group,
                new ConsumerGroupDescribeResponseData.DescribedGroup()
                        .setGroupId(group)
                        .setGroupState("Reconciling")
                        .setMembers(List.of(member)));
    }

    /**
     * Makes a group a streams group that reads "orders". Its member "one" has these active tasks, which are to become
     * standby tasks.
     */
    public void upgradeToStreams(String group, List<Integer> active) {
        var member = new StreamsGroupDescribeResponseData.Member().setMemberId("one");
        var tasks = new StreamsGroupDescribeResponseData.TaskIds()
                .setSubtopologyId("0")
                .setPartitions(active);
        member.assignment().activeTasks().add(tasks);
        member.targetAssignment().standbyTasks().add(tasks);
        var part = new StreamsGroupDescribeResponseData.Subtopology()
                .setSubtopologyId("0")
                .setSourceTopics(List.of("orders"));
        streamsGroups.put(
                group,
                new StreamsGroupDescribeResponseData.DescribedGroup()
                        .setGroupId(group)
                        .setGroupState("Reconciling")
                        .setTopology(new StreamsGroupDescribeResponseData.Topology().setSubtopologies(List.of(part)))
                        .setMembers(List.of(member)));
    }

    private String typeOf(String group) {
        return consumerGroups.containsKey(group) ? "consumer" : streamsGroups.containsKey(group) ? "streams" : "";
    }

    public List<Sent> sent(ApiKeys key) {
        return sent.stream().filter(each -> each.request().apiKey() == key).toList();
    }

    public int coordinator(String group) {
        TopicMetadata offsets = metadata.current().topic(OFFSETS).orElseThrow();
        return offsets.partition(Utils.abs(group.hashCode()) % offsets.partitionCount())
                .orElseThrow()
                .leader();
    }

    @Override
    public Client newClient() {
        openClients.incrementAndGet();
        return new Client() {
            @Override
            public AbstractResponse send(Node broker, AbstractRequest.Builder<?> builder) throws IOException {
                AbstractRequest request = builder.build(
                        switch (builder.apiKey()) {
                            case OFFSET_FETCH -> old ? 6 : builder.latestAllowedVersion();
                            case DESCRIBE_LOG_DIRS -> old ? 1 : builder.latestAllowedVersion();
                            default -> builder.latestAllowedVersion();
                        });
                sent.add(new Sent(broker.id(), request));
                while (hung.contains(broker.id()) && !Thread.currentThread().isInterrupted()) {
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
                }
                if (refusing.contains(broker.id())) {
                    throw new ConnectException("Connection refused");
                }
                return respond(broker.id(), request);
            }

            @Override
            public ByteBuffer send(Node broker, RawRequest request) {
                var response = new StreamsGroupDescribeResponseData().setGroups(List.copyOf(streamsGroups.values()));
                return MessageUtil.toByteBufferAccessor(response, request.version())
                        .buffer();
            }

            @Override
            public void close() {
                openClients.decrementAndGet();
            }
        };
    }

    private AbstractResponse respond(int broker, AbstractRequest request) {
        return switch (request) {
            case ListGroupsRequest list -> listGroups(broker);
            case DescribeGroupsRequest describe ->
                new DescribeGroupsResponse(new DescribeGroupsResponseData()
                        .setGroups(describe.data().groups().stream()
                                .map(this::describe)
                                .toList()));
            case ConsumerGroupDescribeRequest describe ->
                new ConsumerGroupDescribeResponse(new ConsumerGroupDescribeResponseData()
                        .setGroups(describe.data().groupIds().stream()
                                .map(consumerGroups::get)
                                .toList()));
            case OffsetFetchRequest fetch ->
                new OffsetFetchResponse(
                        fetch.groups().stream().map(this::offsets).toList(), fetch.version());
            case ListOffsetsRequest list ->
                resigned.contains(broker) && list.topics().getFirst().name().equals(OFFSETS)
                        ? list.getErrorResponse(Errors.NOT_LEADER_OR_FOLLOWER.exception())
                        : listOffsets(list);
            case DescribeLogDirsRequest describe -> logDirs(broker);
            case ApiVersionsRequest wanted ->
                wanted.data().equals(ClientsTag.request().data()) ? clients(broker) : health(broker);
            case MetadataRequest wanted -> metadata(wanted);
            default -> throw new AssertionError("Unexpected request " + request);
        };
    }

    private ApiVersionsResponse health(int broker) {
        ApiVersionsResponseData response = new ApiVersionsResponseData();
        if (warnings.containsKey(broker) || pages.containsKey(broker) || versions.containsKey(broker)) {
            HealthReport.NONE
                    .with(
                            List.of(),
                            Stream.ofNullable(warnings.get(broker))
                                    .map(SAMPLE::of)
                                    .toList())
                    .withPage(Optional.ofNullable(pages.get(broker)))
                    .addTo(response, new Access(Optional.empty(), null));
        }
        if (versions.containsKey(broker)) {
            VersionTag.addTo(response, versions.get(broker));
        }
        return new ApiVersionsResponse(response);
    }

    private ApiVersionsResponse clients(int broker) {
        ApiVersionsResponseData response = new ApiVersionsResponseData();
        ClientsTag.addTo(response, clients.getOrDefault(broker, ClientReport.Missing.UNSUPPORTED));
        return new ApiVersionsResponse(response);
    }

    private ListGroupsResponse listGroups(int broker) {
        Optional.ofNullable(beforeList.remove(broker)).ifPresent(Runnable::run);
        if (resigned.contains(broker)) {
            return new ListGroupsResponse(new ListGroupsResponseData());
        }
        if (loading.contains(broker)) {
            return new ListGroupsResponse(
                    new ListGroupsResponseData().setErrorCode(Errors.COORDINATOR_LOAD_IN_PROGRESS.code()));
        }
        return new ListGroupsResponse(new ListGroupsResponseData()
                .setGroups(groups.keySet().stream()
                        .filter(id -> coordinator(id) == broker && (mayDescribeCluster || mayDescribeGroup.test(id)))
                        .map(id -> new ListedGroup()
                                .setGroupId(id)
                                .setGroupType(justUpgraded.remove(id) ? "classic" : typeOf(id)))
                        .toList()));
    }

    private DescribedGroup describe(String id) {
        if (!mayDescribeGroup.test(id)) {
            return DescribeGroupsResponse.groupError(id, Errors.GROUP_AUTHORIZATION_FAILED);
        }
        if (!typeOf(id).isEmpty()) {
            return new DescribedGroup().setGroupId(id).setGroupState("Dead");
        }
        DescribedGroup group = new DescribedGroup().setGroupId(id).setProtocolType(ConsumerProtocol.PROTOCOL_TYPE);
        groups.get(id)
                .members()
                .forEach((member, partitions) -> group.members()
                        .add(new DescribedGroupMember()
                                .setMemberId(member)
                                .setClientId("client of " + member)
                                .setClientHost("/10.0.0.7")
                                .setMemberAssignment(Utils.toArray(ConsumerProtocol.serializeAssignment(
                                        new ConsumerPartitionAssignor.Assignment(partitions))))));
        return group.setGroupState(group.members().isEmpty() ? "Empty" : "Stable");
    }

    private OffsetFetchResponseGroup offsets(OffsetFetchRequestGroup wanted) {
        OffsetFetchResponseGroup group = new OffsetFetchResponseGroup().setGroupId(wanted.groupId());
        if (!mayDescribeGroup.test(wanted.groupId())) {
            return group.setErrorCode(Errors.GROUP_AUTHORIZATION_FAILED.code());
        }
        if (wanted.topics() == null) {
            groups.get(wanted.groupId()).committed().forEach((partition, offset) -> {
                if (mayDescribeTopic.test(partition.topic())) {
                    group.topics().add(offset(partition, offset, Errors.NONE));
                }
            });
        } else {
            wanted.topics()
                    .forEach(topic -> group.topics()
                            .add(offset(new TopicPartition(topic.name(), 0), -1, topicError(topic.name()))));
        }
        return group;
    }

    private Errors topicError(String topic) {
        return mayDescribeTopic.test(topic) ? Errors.NONE : Errors.TOPIC_AUTHORIZATION_FAILED;
    }

    private static OffsetFetchResponseTopics offset(TopicPartition partition, long offset, Errors error) {
        return new OffsetFetchResponseTopics()
                .setName(partition.topic())
                .setPartitions(List.of(new OffsetFetchResponsePartitions()
                        .setPartitionIndex(partition.partition())
                        .setCommittedOffset(offset)
                        .setErrorCode(error.code())));
    }

    private Log log(String topic, int partition) {
        return logs.getOrDefault(new TopicPartition(topic, partition), new Log(0, 0, 0));
    }

    private ListOffsetsResponse listOffsets(ListOffsetsRequest request) {
        ListOffsetsResponseData response = new ListOffsetsResponseData();
        for (ListOffsetsTopic topic : request.topics()) {
            ListOffsetsTopicResponse found = new ListOffsetsTopicResponse().setName(topic.name());
            for (ListOffsetsPartition wanted : topic.partitions()) {
                Log log = log(topic.name(), wanted.partitionIndex());
                found.partitions()
                        .add(new ListOffsetsPartitionResponse()
                                .setPartitionIndex(wanted.partitionIndex())
                                .setErrorCode(topicError(topic.name()).code())
                                .setOffset(
                                        wanted.timestamp() == ListOffsetsRequest.LATEST_TIMESTAMP
                                                ? log.end()
                                                : log.start()));
            }
            response.topics().add(found);
        }
        return new ListOffsetsResponse(response);
    }

    private DescribeLogDirsResponse logDirs(int broker) {
        DescribeLogDirsResponseData response = new DescribeLogDirsResponseData();
        if (!mayDescribeCluster) {
            return new DescribeLogDirsResponse(
                    old ? response : response.setErrorCode(Errors.CLUSTER_AUTHORIZATION_FAILED.code()));
        }
        DescribeLogDirsResult directory = new DescribeLogDirsResult().setLogDir("/data/" + broker);
        if (!old) {
            directory.setTotalBytes(DISK_BYTES).setUsableBytes(DISK_BYTES / 2);
        }
        for (TopicMetadata topic : metadata.current().topics()) {
            directory
                    .topics()
                    .add(new DescribeLogDirsTopic()
                            .setName(topic.name())
                            .setPartitions(topic.partitions()
                                    .filter(state -> state.replicas().contains(broker))
                                    .map(state -> new DescribeLogDirsPartition()
                                            .setPartitionIndex(state.partition())
                                            .setPartitionSize(log(topic.name(), state.partition())
                                                    .bytes()))
                                    .toList()));
        }
        response.results().add(directory);
        if (failedDisk.contains(broker)) {
            response.results()
                    .add(new DescribeLogDirsResult()
                            .setLogDir("/failed")
                            .setErrorCode(Errors.KAFKA_STORAGE_ERROR.code()));
        }
        return new DescribeLogDirsResponse(response);
    }

    private MetadataResponse metadata(MetadataRequest request) {
        MetadataResponseData response = new MetadataResponseData()
                .setClusterAuthorizedOperations(mayDescribeCluster ? 1 << AclOperation.DESCRIBE.code() : 0);
        nodes().forEach(node -> response.brokers()
                .add(new MetadataResponseBroker()
                        .setNodeId(node.id())
                        .setHost(node.host())
                        .setPort(node.port())));
        for (TopicMetadata topic : metadata.current().topics()) {
            if (mayDescribeTopic.test(topic.name())
                    && (request.isAllTopics() || request.topics().contains(topic.name()))) {
                response.topics()
                        .add(new MetadataResponseTopic()
                                .setName(topic.name())
                                .setTopicId(topic.id())
                                .setPartitions(topic.partitions()
                                        .map(state -> new MetadataResponsePartition()
                                                .setPartitionIndex(state.partition())
                                                .setLeaderId(state.leader())
                                                .setReplicaNodes(state.replicas())
                                                .setIsrNodes(state.isr()))
                                        .toList()));
            }
        }
        if (!request.isAllTopics()) {
            request.topics().stream()
                    .filter(topic -> response.topics().find(topic) == null)
                    .forEach(topic -> response.topics()
                            .add(new MetadataResponseTopic()
                                    .setName(topic)
                                    .setErrorCode(topicError(topic).code())));
        }
        return new MetadataResponse(response, request.version());
    }

    private List<Node> nodes() {
        return metadata.current().aliveBrokers().stream()
                .map(broker -> broker.node(FakeCluster.LISTENER.value()).orElseThrow())
                .toList();
    }

    @Override
    public boolean getsAnnouncements() {
        return getsAnnouncements;
    }

    @Override
    public CompletableFuture<Registered> registered() {
        return CompletableFuture.completedFuture(
                new Registered(nodes(), List.copyOf(metadata.current().topicNames())));
    }

    @Override
    public CompletableFuture<Map<String, String>> topicSettings(String topic) {
        return CompletableFuture.completedFuture(settingsInZooKeeper.getOrDefault(topic, Map.of()));
    }
}
