package io.regent.broker.network.usage;

import java.util.Objects;
import org.apache.kafka.common.requests.RequestContext;

/**
 * Keeps one connection's entry of the {@link ClientTable}, so that its requests need not look it up. Confined to the
 * connection's event loop.
 */
public final class ConnectionUsage {
    private final ClientTable table;

    /** The request for which the entry was looked up; null before the first. */
    private RequestContext first;

    /** The entry; null before the first request, and while the table has no room. */
    private TrackedClient client;

    private boolean outdated;
    private long lookedUpMs;

    public ConnectionUsage(ClientTable table) {
        this.table = table;
    }

    /** Counts a client's request, and returns where to note what it does. */
    public UsageRecorder requestArrived(RequestContext request, int bytes) {
        long nowMs = table.nowMs();
        if (!isOfSameClient(request) || (client == null && !outdated && request.header.isApiVersionDeprecated())) {
            close();
            first = request;
            outdated = request.header.isApiVersionDeprecated();
            lookUp(nowMs);
            if (client == null) {
                table.countDropped(outdated);
            }
        } else if (client == null && ClientTable.mayRetry(lookedUpMs, nowMs)) {
            lookUp(nowMs);
        }
        if (client == null) {
            return UsageRecorder.NONE;
        }
        client.requested(bytes, nowMs);
        return client;
    }

    /** The principal is not compared, because a re-authentication cannot change it. */
    private boolean isOfSameClient(RequestContext request) {
        return first != null
                && Objects.equals(first.clientId(), request.clientId())
                && first.clientInformation.equals(request.clientInformation);
    }

    private void lookUp(long nowMs) {
        lookedUpMs = nowMs;
        client = table.connect(ClientIdentity.of(first), outdated).orElse(null);
    }

    /** Ends the connection's part in its entry. Later calls do nothing. */
    public void close() {
        if (client != null) {
            table.disconnect(client);
            client = null;
        }
    }
}
