package io.regent.broker.api.report;

import static io.regent.metadata.RegentTag.CLIENTS_DENIED;
import static io.regent.metadata.RegentTag.CLIENTS_LISTING;
import static io.regent.metadata.RegentTag.CLIENTS_STALLED;

import io.regent.broker.network.usage.ClientIdentity;
import io.regent.broker.network.usage.ClientReport;
import io.regent.broker.network.usage.ClientReport.Listing;
import io.regent.broker.network.usage.ClientReport.Missing;
import io.regent.broker.network.usage.ClientUsage;
import io.regent.broker.network.usage.ClientUsage.TopicUse;
import io.regent.controller.link.transport.TagLookup;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.types.ArrayOf;
import org.apache.kafka.common.protocol.types.Field;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.protocol.types.Type;
import org.apache.kafka.common.requests.ApiVersionsRequest;

/**
 * Encodes a {@link ClientReport}, which a broker adds to its ApiVersions response for the client software
 * {@code regent-clients}. Other brokers see an ordinary request. A reader ignores fields that a later release appends
 * to the listing. Pure.
 */
public final class ClientsTag {
    private static final String SOFTWARE = "regent-clients";
    private static final short FIRST_WITH_TAGS = 3;

    private static final Schema TOPIC =
            new Schema(new Field("topic", Type.STRING), new Field("last_use_ms", Type.INT64));
    private static final Schema CLIENT = new Schema(
            new Field("user", Type.STRING),
            new Field("client_id", Type.STRING),
            new Field("address", Type.STRING),
            new Field("software", Type.STRING),
            new Field("software_version", Type.STRING),
            new Field("connections", Type.INT32),
            new Field("last_use_ms", Type.INT64),
            new Field("bytes_in", Type.INT64),
            new Field("bytes_out", Type.INT64),
            new Field("acks", new ArrayOf(Type.INT32)),
            new Field("written", new ArrayOf(TOPIC)),
            new Field("read", new ArrayOf(TOPIC)),
            new Field("topics_dropped", Type.BOOLEAN),
            new Field("outdated", new ArrayOf(Type.STRING)));
    private static final Schema LISTING = new Schema(
            new Field("since_ms", Type.INT64),
            new Field("now_ms", Type.INT64),
            new Field("dropped", Type.INT64),
            new Field("dropped_outdated", Type.INT64),
            new Field("clients", new ArrayOf(CLIENT)));

    private ClientsTag() {}

    public static ApiVersionsRequest request() {
        return new ApiVersionsRequest(
                new ApiVersionsRequestData().setClientSoftwareName(SOFTWARE).setClientSoftwareVersion("1"),
                FIRST_WITH_TAGS);
    }

    public static boolean isWantedBy(ApiVersionsRequest request) {
        return SOFTWARE.equals(request.data().clientSoftwareName());
    }

    public static void addTo(ApiVersionsResponseData response, ClientReport report) {
        List<RawTaggedField> fields = response.unknownTaggedFields();
        switch (report) {
            case Listing listing -> fields.add(TaggedFields.of(CLIENTS_LISTING, encode(listing)));
            case Missing.DENIED -> fields.add(new RawTaggedField(CLIENTS_DENIED.number(), new byte[0]));
            case Missing.STALLED -> fields.add(new RawTaggedField(CLIENTS_STALLED.number(), new byte[0]));
            case Missing.UNSUPPORTED -> {}
        }
    }

    /** Reads the report. Unprintable characters in its strings are escaped. */
    public static ClientReport in(ApiVersionsResponseData response) {
        if (TagLookup.find(response, CLIENTS_DENIED).isPresent()) {
            return Missing.DENIED;
        }
        if (TagLookup.find(response, CLIENTS_STALLED).isPresent()) {
            return Missing.STALLED;
        }
        return TagLookup.find(response, CLIENTS_LISTING)
                .<ClientReport>map(bytes -> listingOf(LISTING.read(ByteBuffer.wrap(bytes))))
                .orElse(Missing.UNSUPPORTED);
    }

    private static Struct encode(Listing listing) {
        return new Struct(LISTING)
                .set("since_ms", listing.sinceMs())
                .set("now_ms", listing.nowMs())
                .set("dropped", listing.dropped())
                .set("dropped_outdated", listing.droppedOutdated())
                .set(
                        "clients",
                        listing.clients().stream().map(ClientsTag::encode).toArray());
    }

    private static Struct encode(ClientUsage client) {
        ClientIdentity identity = client.identity();
        return new Struct(CLIENT)
                .set("user", identity.user())
                .set("client_id", identity.clientId())
                .set("address", identity.address())
                .set("software", identity.software())
                .set("software_version", identity.softwareVersion())
                .set("connections", client.connections())
                .set("last_use_ms", client.lastUseMs())
                .set("bytes_in", client.bytesIn())
                .set("bytes_out", client.bytesOut())
                .set("acks", client.acks().toArray())
                .set("written", encode(client.written()))
                .set("read", encode(client.read()))
                .set("topics_dropped", client.topicsDropped())
                .set("outdated", client.outdated().toArray());
    }

    private static Object[] encode(List<TopicUse> uses) {
        return uses.stream()
                .map(use -> new Struct(TOPIC).set("topic", use.topic()).set("last_use_ms", use.lastUseMs()))
                .toArray();
    }

    private static Listing listingOf(Struct listing) {
        return new Listing(
                listing.getLong("since_ms"),
                listing.getLong("now_ms"),
                listing.getLong("dropped"),
                listing.getLong("dropped_outdated"),
                TaggedFields.structs(listing, "clients")
                        .map(ClientsTag::clientOf)
                        .toList());
    }

    private static ClientUsage clientOf(Struct client) {
        return new ClientUsage(
                new ClientIdentity(
                        TaggedFields.string(client, "user"),
                        TaggedFields.string(client, "client_id"),
                        TaggedFields.string(client, "address"),
                        TaggedFields.string(client, "software"),
                        TaggedFields.string(client, "software_version")),
                client.getInt("connections"),
                client.getLong("last_use_ms"),
                client.getLong("bytes_in"),
                client.getLong("bytes_out"),
                Arrays.stream(client.getArray("acks")).map(Integer.class::cast).toList(),
                topicsOf(client, "written"),
                topicsOf(client, "read"),
                client.getBoolean("topics_dropped"),
                TaggedFields.strings(client, "outdated"));
    }

    private static List<TopicUse> topicsOf(Struct client, String name) {
        return TaggedFields.structs(client, name)
                .map(use -> new TopicUse(TaggedFields.string(use, "topic"), use.getLong("last_use_ms")))
                .toList();
    }
}
