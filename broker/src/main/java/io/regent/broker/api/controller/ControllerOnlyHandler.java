package io.regent.broker.api.controller;

import io.regent.broker.network.Request;
import io.regent.broker.network.RequestHandler;
import java.util.EnumSet;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.ApiVersionsResponse;

/**
 * Serves requests on a controller-only node. Such a node gets no metadata while another node is the active controller,
 * so it closes the connections of clients, which then try the next node that they know.
 *
 * <p>Any request thread may call it. It never responds with metadata of an earlier term.
 */
public record ControllerOnlyHandler(RequestHandler inner, LocalController controller) implements RequestHandler {
    /** Always served. UpdateMetadata comes from this node's own controller as soon as it is active. */
    private static final Set<ApiKeys> ALWAYS = EnumSet.of(ApiKeys.API_VERSIONS, ApiKeys.UPDATE_METADATA);

    @Override
    public void handle(Request request) {
        if (controller.isActive() || ALWAYS.contains(request.header().apiKey())) {
            inner.handle(request);
        } else {
            request.disconnect("this node has the controller role only, and is not the active controller");
        }
    }

    @Override
    public ApiVersionsResponse apiVersions() {
        return inner.apiVersions();
    }
}
