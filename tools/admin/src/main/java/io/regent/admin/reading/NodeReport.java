package io.regent.admin.reading;

import io.regent.broker.api.report.HealthReport;
import io.regent.broker.group.outline.CoordinatorClient;
import java.io.IOException;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;

/** What a node tells about itself in one response, which needs no right. Immutable. */
public record NodeReport(HealthReport health, Software software) {
    public static NodeReport read(CoordinatorClient.Connection node) throws IOException {
        ApiVersionsRequest request = HealthReport.request();
        var builder = new ApiVersionsRequest.Builder(request.data(), request.version(), request.version());
        ApiVersionsResponseData response =
                node.send(builder, ApiVersionsResponse.class).data();
        Errors.forCode(response.errorCode()).maybeThrow();
        return new NodeReport(HealthReport.in(response), Software.in(response));
    }
}
