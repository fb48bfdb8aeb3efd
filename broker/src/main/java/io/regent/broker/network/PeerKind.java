package io.regent.broker.network;

import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Who is behind a connection, judged by its first request. It grants no right, and only guides
 * {@link ConnectionShedder}.
 */
enum PeerKind {
    /** It has sent no request yet, and may be a node that is still logging in. */
    UNKNOWN(500),
    APPLICATION(0),
    /** One of Regent's commands, with which an operator looks for the cause. */
    COMMAND(5_000),
    NODE(0);

    static final String PROBE_CLIENT_ID = "regent-probe";

    /** How long after its last bytes the connection does not count as idle. */
    final long graceNs;

    PeerKind(long graceMs) {
        graceNs = TimeUnit.MILLISECONDS.toNanos(graceMs);
    }

    /** @param brokerLogin see {@link BrokerLogins} */
    static PeerKind of(boolean brokerLogin, ApiKeys key, String clientId) {
        if (TrafficClass.isFromBroker(brokerLogin, key, clientId)) {
            return NODE;
        }
        return "regent".equals(clientId) || PROBE_CLIENT_ID.equals(clientId) ? COMMAND : APPLICATION;
    }
}
