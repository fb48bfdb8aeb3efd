package io.regent.controller.link;

import io.regent.controller.link.transport.StandbyTag;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.IntSupplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.LeaderAndIsrResponseData;
import org.apache.kafka.common.message.LeaderAndIsrResponseData.LeaderAndIsrPartitionError;
import org.apache.kafka.common.message.LeaderAndIsrResponseData.LeaderAndIsrTopicError;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.StopReplicaResponseData;
import org.apache.kafka.common.message.StopReplicaResponseData.StopReplicaPartitionError;
import org.apache.kafka.common.message.UpdateMetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import org.apache.kafka.common.requests.LeaderAndIsrRequest;
import org.apache.kafka.common.requests.LeaderAndIsrResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.StopReplicaRequest;
import org.apache.kafka.common.requests.StopReplicaResponse;
import org.apache.kafka.common.requests.UpdateMetadataRequest;
import org.apache.kafka.common.requests.UpdateMetadataResponse;

/** A broker that remembers the control requests it is sent, and answers them as the test says. */
public final class FakeBroker implements AutoCloseable {

    final List<AbstractRequest> requests = new CopyOnWriteArrayList<>();
    /** Gives the answer, or null to hang up without one. */
    volatile Function<AbstractRequest, AbstractResponse> answers = FakeBroker::obedient;

    /**
     * As Apache Kafka's broker answers when it is asked whether it has heard of any; null for one that is not Kafka's.
     */
    volatile Boolean knowsBrokers;

    /** How often it hangs up on that first. */
    final AtomicInteger unansweredMetadataRequests = new AtomicInteger();

    /** If set, it serves DescribeConfigs, and refuses that for any other broker id. */
    volatile Integer id;

    volatile short highestLeaderAndIsr = ApiKeys.LEADER_AND_ISR.latestVersion();
    volatile short highestUpdateMetadata = ApiKeys.UPDATE_METADATA.latestVersion();
    volatile short highestStopReplica = ApiKeys.STOP_REPLICA.latestVersion();

    /** Whether it lists Regent's features. */
    volatile boolean supportsFeatures;

    volatile boolean isStandbyBehind;

    volatile short highestApiVersions = ApiKeys.API_VERSIONS.latestVersion();

    /** The response to a {@link FakeSecurity} login. */
    volatile IntSupplier login = () -> FakeSecurity.ACCEPTED;

    final AtomicInteger logins = new AtomicInteger();
    final AtomicInteger versionRequests = new AtomicInteger();

    private final ServerSocket listening;
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();

    /** How many connections were reset by the controller, or closed with this broker. */
    final AtomicInteger resets = new AtomicInteger();

    final AtomicInteger connections = new AtomicInteger();

    public FakeBroker() throws IOException {
        listening = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        Thread.ofPlatform().daemon().name("fake-broker").start(this::accept);
    }

    public int port() {
        return listening.getLocalPort();
    }

    public <T extends AbstractRequest> List<T> all(Class<T> type) {
        return requests.stream().filter(type::isInstance).map(type::cast).toList();
    }

    /** From here on no replica that it is ordered to delete is gone. */
    public void ignoreStops() {
        answers = request -> request instanceof StopReplicaRequest ? null : obedient(request);
    }

    private void accept() {
        try {
            while (true) {
                Socket socket = listening.accept();
                sockets.add(socket);
                if (listening.isClosed()) {
                    // The kernel accepts until this thread has noticed the close.
                    socket.close();
                }
                connections.incrementAndGet();
                Thread.ofPlatform().daemon().name("fake-broker-connection").start(() -> serve(socket));
            }
        } catch (IOException e) {
            // The broker was closed.
        }
    }

    private void serve(Socket socket) {
        try (socket) {
            DataInputStream in = new DataInputStream(socket.getInputStream());
            DataOutputStream out = new DataOutputStream(socket.getOutputStream());
            while (true) {
                byte[] frame = new byte[in.readInt()];
                in.readFully(frame);
                if (frame.length == 1) {
                    logins.incrementAndGet();
                    int result = login.getAsInt();
                    if (result == FakeSecurity.CLOSE) {
                        return;
                    }
                    if (result != FakeSecurity.NO_RESPONSE) {
                        out.write(FakeSecurity.frame(result).array());
                    }
                    continue;
                }
                ByteBuffer buffer = ByteBuffer.wrap(frame);
                RequestHeader header = RequestHeader.parse(buffer);
                AbstractRequest request =
                        AbstractRequest.parseRequest(header.apiKey(), header.apiVersion(), buffer).request;
                AbstractResponse response;
                short version = header.apiVersion();
                switch (request) {
                    case ApiVersionsRequest _ -> {
                        versionRequests.incrementAndGet();
                        response = versions(version);
                        version = version > highestApiVersions ? 0 : version;
                    }
                    case MetadataRequest _ ->
                        response = unansweredMetadataRequests.getAndDecrement() > 0 ? null : metadata();
                    case DescribeConfigsRequest describe -> {
                        boolean isOwn = describe.data()
                                .resources()
                                .getFirst()
                                .resourceName()
                                .equals(id.toString());
                        response = isOwn
                                ? new DescribeConfigsResponse(new DescribeConfigsResponseData())
                                : describe.getErrorResponse(Errors.INVALID_REQUEST.exception());
                    }
                    default -> {
                        requests.add(request);
                        response = answers.apply(request);
                    }
                }
                if (response == null) {
                    return;
                }
                write(out, header, response, version);
            }
        } catch (SocketException e) {
            resets.incrementAndGet();
        } catch (IOException e) {
            // The controller closed the connection in the orderly way.
        }
    }

    private ApiVersionsResponse versions(short asked) {
        ApiVersionsResponseData data = new ApiVersionsResponseData();
        for (ApiKeys key : List.of(
                ApiKeys.API_VERSIONS,
                ApiKeys.DESCRIBE_LOG_DIRS,
                ApiKeys.LEADER_AND_ISR,
                ApiKeys.UPDATE_METADATA,
                ApiKeys.STOP_REPLICA)) {
            data.apiKeys()
                    .add(new ApiVersion()
                            .setApiKey(key.id)
                            .setMinVersion(key.oldestVersion())
                            .setMaxVersion(highest(key)));
        }
        if (knowsBrokers != null) {
            if (supportsFeatures) {
                data.supportedFeatures()
                        .add(new ApiVersionsResponseData.SupportedFeatureKey().setName("group.version"));
            }
            data.apiKeys()
                    .add(new ApiVersion()
                            .setApiKey(ApiKeys.METADATA.id)
                            .setMaxVersion(ApiKeys.METADATA.latestVersion()));
        }
        if (id != null) {

            data.apiKeys().add(ApiVersionsResponse.toApiVersion(ApiKeys.DESCRIBE_CONFIGS));
        }
        if (isStandbyBehind) {
            StandbyTag.addTo(data);
        }
        if (asked > highestApiVersions) {
            data.setErrorCode(Errors.UNSUPPORTED_VERSION.code());
        }
        return new ApiVersionsResponse(data);
    }

    private short highest(ApiKeys key) {
        return switch (key) {
            case API_VERSIONS -> highestApiVersions;
            case LEADER_AND_ISR -> highestLeaderAndIsr;
            case UPDATE_METADATA -> highestUpdateMetadata;
            case STOP_REPLICA -> highestStopReplica;
            default -> key.latestVersion();
        };
    }

    /** From here on it has the versions of Kafka 2.4. */
    void becomeKafka24() {
        highestApiVersions = 3;
        highestLeaderAndIsr = 4;
        highestUpdateMetadata = 6;
        highestStopReplica = 2;
    }

    private MetadataResponse metadata() {
        MetadataResponseData data = new MetadataResponseData();
        if (knowsBrokers) {
            data.brokers().add(new MetadataResponseBroker().setNodeId(1).setHost("127.0.0.1"));
        }
        return new MetadataResponse(data, ApiKeys.METADATA.latestVersion());
    }

    private static void write(DataOutputStream out, RequestHeader header, AbstractResponse response, short version)
            throws IOException {
        ByteBuffer body = RequestUtils.serialize(
                header.toResponseHeader().data(), header.toResponseHeader().headerVersion(), response.data(), version);
        byte[] bytes = new byte[body.remaining()];
        body.get(bytes);
        out.writeInt(bytes.length);
        out.write(bytes);
        out.flush();
    }

    static AbstractResponse obedient(AbstractRequest request) {
        return switch (request) {
            case LeaderAndIsrRequest asked -> leaderAndIsr(asked, Errors.NONE);
            case StopReplicaRequest asked -> {
                StopReplicaResponseData data = new StopReplicaResponseData();
                asked.partitionStates()
                        .forEach((partition, state) -> data.partitionErrors()
                                .add(new StopReplicaPartitionError()
                                        .setTopicName(partition.topic())
                                        .setPartitionIndex(partition.partition())));
                yield new StopReplicaResponse(data);
            }
            case UpdateMetadataRequest asked -> new UpdateMetadataResponse(new UpdateMetadataResponseData());
            default -> throw new IllegalArgumentException(request.toString());
        };
    }

    /** The same error for each partition. */
    static LeaderAndIsrResponse leaderAndIsr(LeaderAndIsrRequest asked, Errors error) {
        LeaderAndIsrResponseData data = new LeaderAndIsrResponseData();
        Map<String, Uuid> ids = asked.topicIds();
        asked.partitionStates().forEach(state -> {
            LeaderAndIsrPartitionError result = new LeaderAndIsrPartitionError()
                    .setTopicName(state.topicName())
                    .setPartitionIndex(state.partitionIndex())
                    .setErrorCode(error.code());
            if (asked.version() < 5) {
                data.partitionErrors().add(result);
                return;
            }
            Uuid id = ids.get(state.topicName());
            LeaderAndIsrTopicError topic = data.topics().find(id);
            if (topic == null) {
                topic = new LeaderAndIsrTopicError().setTopicId(id);
                data.topics().add(topic);
            }
            topic.partitionErrors().add(result);
        });
        return new LeaderAndIsrResponse(data, asked.version());
    }

    @Override
    public void close() throws IOException {
        listening.close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
