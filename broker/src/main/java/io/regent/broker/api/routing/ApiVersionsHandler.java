package io.regent.broker.api.routing;

import io.regent.broker.api.report.ClientsTag;
import io.regent.broker.api.report.HealthReport;
import io.regent.broker.api.report.TimeOfDayTag;
import io.regent.broker.api.report.VersionTag;
import io.regent.broker.group.port.FeatureGate;
import io.regent.broker.network.Access;
import io.regent.broker.network.Request;
import io.regent.broker.network.RequestHandler;
import io.regent.broker.network.usage.ClientReport;
import io.regent.broker.network.usage.ClientUsage;
import io.regent.common.RegentVersion;
import io.regent.controller.link.transport.HandoverTags;
import io.regent.controller.link.transport.StandbyTag;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Serves ApiVersions: lists the stable versions of the api keys that have a handler.
 *
 * <p>Immutable; any thread may call it.
 */
final class ApiVersionsHandler implements RequestHandler {
    private final Supplier<ApiVersionsResponse> versions;
    private final FeatureGate features;
    private final Supplier<HealthReport> health;
    private final Supplier<ClientReport> clients;
    private final BooleanSupplier isStandbyBehind;

    ApiVersionsHandler(
            Set<ApiKeys> served,
            FeatureGate features,
            Supplier<HealthReport> health,
            Supplier<ClientReport> clients,
            BooleanSupplier isStandbyBehind) {
        this.isStandbyBehind = isStandbyBehind;
        this.health = health;
        this.clients = clients;
        this.features = features;
        this.versions = RequestHandler.versionsOf(served);
    }

    @Override
    public void handle(Request request) {
        ApiVersionsRequest body = request.body(ApiVersionsRequest.class);
        if (body.hasUnsupportedRequestVersion()) {
            String reason = "ApiVersions v" + request.header().apiVersion() + " is not supported";
            request.reply(body.getErrorResponse(new UnsupportedVersionException(reason)));
        } else if (!body.isValid()) {
            String reason = "client software name or version is empty or has characters that are not allowed";
            request.reply(body.getErrorResponse(new InvalidRequestException(reason)));
        } else {
            ApiVersionsResponse response = versions.get();
            features.describeIn(response.data(), body.version());
            if (HealthReport.isWantedBy(body)) {
                health.get().addTo(response.data(), request.access());
                VersionTag.addTo(response.data(), RegentVersion.current());
            } else if (ClientsTag.isWantedBy(body)) {
                ClientsTag.addTo(response.data(), clientsFor(request.access()));
            } else if (TimeOfDayTag.isWantedBy(body)) {
                TimeOfDayTag.addTo(response.data(), System.currentTimeMillis());
            } else if (StandbyTag.isWantedBy(body.data()) && isStandbyBehind.getAsBoolean()) {
                StandbyTag.addTo(response.data());
            } else if (HandoverTags.showsSupport(body.data())) {
                HandoverTags.addSupportTo(response.data());
            }
            request.reply(response);
        }
    }

    private ClientReport clientsFor(Access access) {
        // During a stall an event loop builds the response, and it must not wait for an authorizer.
        if (health.get().stalled()) {
            return ClientReport.Missing.STALLED;
        }
        if (!access.allowsOnCluster(AclOperation.DESCRIBE)) {
            return ClientReport.Missing.DENIED;
        }
        ClientReport report = clients.get();
        if (access.isRestricted() && report instanceof ClientReport.Listing all) {
            List<String> topics =
                    all.clients().stream().flatMap(ClientUsage::topics).toList();
            return all.withTopics(
                    access.unaudited().allowed(AclOperation.DESCRIBE, ResourceType.TOPIC, topics)::contains);
        }
        return report;
    }
}
