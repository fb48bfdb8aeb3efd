package io.regent.broker.network;

import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.RequestContext;

/** Decides which requests belong in the table of clients, as opposed to those of nodes and probes. Pure. */
final class ClientRequests {
    /** Only brokers send AddPartitionsToTxn from this version on, and Kafka's do so under an ordinary client id. */
    private static final short FIRST_VERIFICATION = 4;

    /** Up to this version a Fetch begins with the replica id. A controller sends no later one. */
    private static final short LAST_FETCH_WITH_REPLICA_ID = 14;

    private ClientRequests() {}

    /** @param body the request's unparsed body */
    static boolean includes(RequestContext request, ByteBuffer body) {
        ApiKeys key = request.header.apiKey();
        if (key.clusterAction
                || TrafficClass.isFromBroker(request)
                || PeerKind.PROBE_CLIENT_ID.equals(request.clientId())) {
            return false;
        }
        return switch (key) {
            case PRODUCE -> true;
            // This request only introduces the software, so each client would be listed twice.
            case API_VERSIONS -> false;
            case ADD_PARTITIONS_TO_TXN -> request.apiVersion() < FIRST_VERIFICATION;
            case FETCH -> !mayBeController(request) || isOfConsumer(request.apiVersion(), body);
            default -> !mayBeController(request) || request.header.isApiVersionDeprecated();
        };
    }

    /** An application may have such a client id too, and is then known by requests that no controller sends. */
    private static boolean mayBeController(RequestContext request) {
        return request.fromPrivilegedListener && TrafficClass.isOfController(request.clientId());
    }

    private static boolean isOfConsumer(short version, ByteBuffer fetch) {
        return version > LAST_FETCH_WITH_REPLICA_ID
                || (fetch.remaining() >= Integer.BYTES
                        && fetch.getInt(fetch.position()) == FetchRequest.CONSUMER_REPLICA_ID);
    }
}
