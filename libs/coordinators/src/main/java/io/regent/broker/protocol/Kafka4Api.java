package io.regent.broker.protocol;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.requests.RequestHeader;

/**
 * The requests that Kafka 4's classes parse, because Kafka 3.9 lacks their api keys or their latest versions.
 *
 * <p>Kafka 3.9's {@link ApiKeys} is an enum that the server, the router and third-party authorizers all rely on. So
 * inside the broker each of these requests has a {@linkplain #routingKey routing key}, which is its own key or that of
 * the corresponding request for consumer groups. Metrics and logs show the real name.
 */
public enum Kafka4Api {
    CONSUMER_GROUP_HEARTBEAT(68, "ConsumerGroupHeartbeat", 0, 1, ApiKeys.CONSUMER_GROUP_HEARTBEAT),
    CONSUMER_GROUP_DESCRIBE(69, "ConsumerGroupDescribe", 0, 1, ApiKeys.CONSUMER_GROUP_DESCRIBE),
    /** Kafka 3.9 knows version 0 under another name, and serves it only with KRaft. */
    LIST_CONFIG_RESOURCES(74, "ListConfigResources", 0, 1, ApiKeys.LIST_CLIENT_METRICS_RESOURCES),
    /**
     * Share groups are not supported. This request is served only to refuse it, since some clients wait forever unless
     * a broker lists its key.
     */
    SHARE_GROUP_HEARTBEAT(76, "ShareGroupHeartbeat", 1, 1, ApiKeys.CONSUMER_GROUP_HEARTBEAT),
    STREAMS_GROUP_HEARTBEAT(88, "StreamsGroupHeartbeat", 0, 1, ApiKeys.CONSUMER_GROUP_HEARTBEAT),
    STREAMS_GROUP_DESCRIBE(89, "StreamsGroupDescribe", 0, 1, ApiKeys.CONSUMER_GROUP_DESCRIBE);

    private static final List<Kafka4Api> ALL = List.of(values());

    private final short id;
    private final String requestName;
    private final short oldestVersion;
    private final short latestVersion;
    private final ApiKeys routingKey;

    Kafka4Api(int id, String requestName, int oldestVersion, int latestVersion, ApiKeys routingKey) {
        this.id = (short) id;
        this.requestName = requestName;
        this.oldestVersion = (short) oldestVersion;
        this.latestVersion = (short) latestVersion;
        this.routingKey = routingKey;
    }

    /**
     * Looks up an api key, once for every frame. The constants are ordered by id, so all older requests take one
     * comparison.
     */
    public static Optional<Kafka4Api> forId(int id) {
        if (id >= CONSUMER_GROUP_HEARTBEAT.id) {
            for (Kafka4Api api : ALL) {
                if (api.id == id) {
                    return Optional.of(api);
                }
            }
        }
        return Optional.empty();
    }

    public static Optional<Kafka4Api> of(RequestHeader header) {
        return forId(header.data().requestApiKey());
    }

    /** The key by which the broker routes any request with this id; empty for an unknown id. */
    public static Optional<ApiKeys> routingKeyOf(int id) {
        Optional<Kafka4Api> api = forId(id);
        if (api.isPresent()) {
            return Optional.of(api.get().routingKey);
        }
        return ApiKeys.hasId(id) ? Optional.of(ApiKeys.forId(id)) : Optional.empty();
    }

    /** The name of any request, as its sender knows it. */
    public static String nameOf(RequestHeader header) {
        return of(header).map(Kafka4Api::requestName).orElse(header.apiKey().name);
    }

    /**
     * Parses the header of any request. Its {@code apiKey()} is the routing key, and its {@code data()} is what was
     * sent.
     */
    public static RequestHeader parseHeader(ByteBuffer frame) {
        Optional<Kafka4Api> api =
                frame.remaining() < Short.BYTES ? Optional.empty() : forId(frame.getShort(frame.position()));
        return api.isPresent() ? api.get().routedHeader(frame) : RequestHeader.parse(frame);
    }

    private RequestHeader routedHeader(ByteBuffer frame) {
        short headerVersion = routingKey.requestHeaderVersion(oldestVersion);
        RequestHeaderData sent = new RequestHeaderData(new ByteBufferAccessor(frame), headerVersion);
        if (sent.requestApiVersion() < oldestVersion || sent.requestApiVersion() > latestVersion) {
            throw new InvalidRequestException(requestName + " has no version " + sent.requestApiVersion());
        }
        return new RequestHeader(sent.setClientId(Objects.toString(sent.clientId(), "")), headerVersion) {
            @Override
            public ApiKeys apiKey() {
                return routingKey;
            }
        };
    }

    public short id() {
        return id;
    }

    public String requestName() {
        return requestName;
    }

    public ApiKeys routingKey() {
        return routingKey;
    }

    /** The entry in an ApiVersions response. */
    public ApiVersion versions() {
        return new ApiVersion().setApiKey(id).setMinVersion(oldestVersion).setMaxVersion(latestVersion);
    }
}
