package io.regent.lab.bench.broker;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.StopReplicaResponseData;
import org.apache.kafka.common.message.StopReplicaResponseData.StopReplicaPartitionError;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.StopReplicaRequest;
import org.apache.kafka.common.utils.Utils;

/**
 * Responds to a controller's requests as a broker of Kafka 3.9 does, and passes the partition states on.
 *
 * <p>Stateless; any thread.
 */
final class ControlRequestResponder {
    private static final int NO_TAGS = 0;

    /** The response to an ApiVersions request of an unknown version: every client understands version 0. */
    private static final short API_VERSIONS_FOR_ALL = 0;

    private final StateRequestParser parser;

    ControlRequestResponder(Catalog catalog) {
        this.parser = new StateRequestParser(catalog);
    }

    /**
     * The response to a request, both without the length field.
     *
     * @throws IllegalArgumentException for a request that no controller sends to a broker
     */
    ByteBuffer respond(byte[] frame, StateRequestParser.HeaderHandler handler) {
        Cursor in = new Cursor(frame);
        short key = in.int16();
        short version = in.int16();
        int correlationId = in.int32();
        in.skipNullableString();
        ApiKeys api = ApiKeys.forId(key);
        if (api != ApiKeys.API_VERSIONS && api.requestHeaderVersion(version) >= 2) {
            in.skipTags();
        }
        return switch (api) {
            case API_VERSIONS -> reply(correlationId, false, apiVersions(version));
            case LEADER_AND_ISR ->
                stateRequest(
                        correlationId,
                        StateRequest.LEADER_AND_ISR,
                        version,
                        StateRequestParser.FIRST_LEADER_AND_ISR,
                        in,
                        handler);
            case UPDATE_METADATA ->
                stateRequest(
                        correlationId,
                        StateRequest.UPDATE_METADATA,
                        version,
                        StateRequestParser.FIRST_UPDATE_METADATA,
                        in,
                        handler);
            case STOP_REPLICA ->
                reply(correlationId, api.responseHeaderVersion(version) > 0, stopReplica(in.rest(), version));
            case LIST_OFFSETS ->
                reply(correlationId, api.responseHeaderVersion(version) > 0, endOffsets(in.rest(), version));
            case FETCH -> reply(correlationId, api.responseHeaderVersion(version) > 0, epochEnds(in.rest(), version));
            default -> throw new IllegalArgumentException("a simulated broker does not support " + api);
        };
    }

    private ByteBuffer stateRequest(
            int correlationId,
            StateRequest request,
            short version,
            short first,
            Cursor in,
            StateRequestParser.HeaderHandler handler) {
        if (version < first) {
            throw new IllegalArgumentException(request + " version " + version
                    + " is not supported; this benchmark needs version " + first + " or later");
        }
        return reply(correlationId, true, parser.parse(request, version, in, handler));
    }

    private static byte[] apiVersions(short version) {
        boolean known = ApiKeys.API_VERSIONS.isVersionSupported(version);
        // Only what is served: a controller queries the settings of brokers that offer DescribeConfigs.
        Set<ApiKeys> offered = EnumSet.of(
                ApiKeys.API_VERSIONS,
                ApiKeys.LEADER_AND_ISR,
                ApiKeys.UPDATE_METADATA,
                ApiKeys.STOP_REPLICA,
                ApiKeys.LIST_OFFSETS,
                ApiKeys.FETCH);
        ApiVersionsResponseData data = new ApiVersionsResponseData()
                .setErrorCode((known ? Errors.NONE : Errors.UNSUPPORTED_VERSION).code())
                .setApiKeys(ApiVersionsResponse.collectApis(offered, false));
        return bytes(data, known ? version : API_VERSIONS_FOR_ALL);
    }

    private static byte[] stopReplica(ByteBuffer body, short version) {
        List<StopReplicaPartitionError> stopped = new ArrayList<>();
        StopReplicaRequest.parse(body, version)
                .partitionStates()
                .forEach((partition, state) -> stopped.add(new StopReplicaPartitionError()
                        .setTopicName(partition.topic())
                        .setPartitionIndex(partition.partition())));
        return bytes(new StopReplicaResponseData().setPartitionErrors(stopped), version);
    }

    private static byte[] endOffsets(ByteBuffer body, short version) {
        return bytes(
                SimulatedLogs.endOffsets(new ListOffsetsRequestData(new ByteBufferAccessor(body), version)), version);
    }

    private static byte[] epochEnds(ByteBuffer body, short version) {
        return bytes(SimulatedLogs.epochEnds(new FetchRequestData(new ByteBufferAccessor(body), version)), version);
    }

    private static byte[] bytes(ApiMessage message, short version) {
        return Utils.toArray(MessageUtil.toByteBuffer(message, version));
    }

    private static ByteBuffer reply(int correlationId, boolean flexibleHeader, byte[] body) {
        ByteBuffer reply = ByteBuffer.allocate(Integer.BYTES + 1 + body.length).putInt(correlationId);
        if (flexibleHeader) {
            reply.put((byte) NO_TAGS);
        }
        return reply.put(body).flip();
    }
}
