package io.regent.admin.reading;

import io.regent.admin.connect.Background;
import io.regent.broker.api.report.ClientsTag;
import io.regent.broker.group.outline.CoordinatorClient;
import io.regent.broker.network.usage.ClientReport;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;

/** The clients of one broker, or why they are not known. Immutable. */
public sealed interface BrokerClients {
    /** @param receivedMs when the listing arrived, by the reader's clock */
    record Listed(ClientReport.Listing listing, long receivedMs) implements BrokerClients {
        /** Converts a time of the listing to the reader's clock, so that the times of all brokers can be compared. */
        long localMs(long brokerMs) {
            return receivedMs - (listing.nowMs() - brokerMs);
        }

        public long sinceMs() {
            return localMs(listing.sinceMs());
        }
    }

    /**
     * @param code the cause, for scripts
     * @param reason the cause, as a clause that fits one broker as well as several
     */
    record Unknown(String code, String reason) implements BrokerClients {
        public static final Unknown UNSUPPORTED = new Unknown("unsupported", "Kafka keeps no list of clients");
        public static final Unknown DENIED = new Unknown("denied", "the user lacks DESCRIBE on the cluster");
        static final Unknown STALLED = new Unknown("stalled", "a disk has stalled");
        static final Unknown DOWN = new Unknown("down", "down");

        public static Unknown failed(String reason) {
            return new Unknown("failed", reason);
        }
    }

    static ApiVersionsRequest.Builder request() {
        ApiVersionsRequest request = ClientsTag.request();
        return new ApiVersionsRequest.Builder(request.data(), request.version(), request.version());
    }

    static BrokerClients read(CoordinatorClient.Connection broker) throws IOException {
        return in(broker.send(request(), ApiVersionsResponse.class).data(), System.currentTimeMillis());
    }

    /** Reads the response to {@link #request}. */
    static BrokerClients in(ApiVersionsResponseData response, long receivedMs) {
        if (response.errorCode() != Errors.NONE.code()) {
            return Unknown.failed("the request has failed with " + Errors.forCode(response.errorCode()));
        }
        return switch (ClientsTag.in(response)) {
            case ClientReport.Listing listing -> new Listed(listing, receivedMs);
            case ClientReport.Missing.UNSUPPORTED -> Unknown.UNSUPPORTED;
            case ClientReport.Missing.DENIED -> Unknown.DENIED;
            case ClientReport.Missing.STALLED -> Unknown.STALLED;
        };
    }

    /** Waits for a call that has a timeout. */
    static BrokerClients await(CompletableFuture<BrokerClients> call) {
        return call.exceptionally(failure -> Unknown.failed(Background.reason(failure)))
                .join();
    }
}
