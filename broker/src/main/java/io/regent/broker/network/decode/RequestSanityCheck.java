package io.regent.broker.network.decode;

import io.regent.broker.group.convert.Kafka4Schemas;
import io.regent.broker.protocol.Kafka4Api;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.CompactArrayOf;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.protocol.types.Type;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.utils.ByteUtils;

/**
 * Rejects requests that no client sends and that would cost Kafka's parser much time or memory, before they are parsed.
 *
 * <p>The checks take linear time, and leave the buffers' positions alone.
 *
 * <p>A config counts as a quarter of a list entry, and a replica's id as a sixteenth. The controller's requests are
 * exempt from the limit on entries.
 */
public final class RequestSanityCheck {
    /** No version of the protocol has a tagged field in its header yet. */
    static final int MAX_HEADER_TAGS = 16;

    /** Headers are parsed on the event loop, which must not copy much. */
    static final int MAX_HEADER_TAG_BYTES = 1024;

    /**
     * The entries that a request needs for a cluster of 200,000 partitions: each partition, a topic for each, and their
     * details.
     */
    private static final int CLUSTER_ENTRIES = 600_000;

    /** An entry of a few bytes takes at most about this much heap until its response is sent. */
    private static final int HEAP_BYTES_PER_ENTRY = 400;

    /**
     * The heap required per entry to allow more than {@link #CLUSTER_ENTRIES}. Such requests thereby get a smaller
     * share of the heap.
     */
    private static final int HEAP_BYTES_PER_FURTHER_ENTRY = 1024;

    /**
     * The limit for Produce entries without records is lower, since all handler threads may parse such a request at
     * once.
     */
    private static final int MAX_EMPTY_PRODUCE_ENTRIES = 100_000;

    /**
     * A large Produce may have one entry per this many bytes. A topic and a partition with the smallest batch take
     * twice as many.
     */
    private static final int BYTES_PER_PRODUCE_ENTRY = 32;

    /** These requests list groups or their members. Each entry takes about 1 KB on its way through the coordinator. */
    private static final Set<ApiKeys> OF_GROUPS = Set.of(
            ApiKeys.JOIN_GROUP,
            ApiKeys.SYNC_GROUP,
            ApiKeys.LEAVE_GROUP,
            ApiKeys.DESCRIBE_GROUPS,
            ApiKeys.CONSUMER_GROUP_DESCRIBE,
            ApiKeys.DELETE_GROUPS);

    private static final int MAX_GROUP_ENTRIES = 200_000;

    /** The requests of a login have no lists, so this bounds the bytes of their tagged fields. */
    private static final int MAX_LOGIN_ENTRIES = 256;

    /** Entries are counted in fractions, so that cheap list elements can weigh less than a whole entry. */
    private static final int PARTS_PER_ENTRY = 16;

    /**
     * The weight of an element of these lists, in parts. Such an element adds nothing to the response, and a broker id
     * is not even an object.
     */
    private static final Map<String, Integer> PARTS_OF_DETAILS =
            Map.of("replicas", 1, "broker_ids", 1, "configs", 4, "configuration_keys", 4, "ops", 4);

    /**
     * The most configs and replica ids of one request, unless the heap allows more entries: six for each topic or
     * partition of a large cluster. By their weights alone, enough of them could come to fill the heap.
     */
    public static final int MAX_DETAILS = 1_250_000;

    /** Shorter bodies are checked only if they have named lists, because they are cheap to parse otherwise. */
    private static final int CHECKED_FROM_BYTES = 4096;

    private static final short FIRST_HEADER_WITH_TAGS = 2;
    private static final short FIRST_TRANSACTIONAL_PRODUCE = 3;
    private static final short FIRST_FLEXIBLE_PRODUCE = 9;

    private final ByteBuffer in;
    private final Map<String, Integer> namedLists;
    private final long maxEntries;
    private final CollidingNames names = new CollidingNames();
    private long parts;
    private long details;

    private RequestSanityCheck(ApiKeys key, ByteBuffer in, long maxEntries) {
        this.in = in;
        this.namedLists = NamedLists.of(key);
        long ofProduce = Math.max(MAX_EMPTY_PRODUCE_ENTRIES, in.remaining() / BYTES_PER_PRODUCE_ENTRY);
        this.maxEntries = Math.min(maxEntries, key == ApiKeys.PRODUCE ? ofProduce : Integer.MAX_VALUE);
    }

    /** How many entries the lists of one request may have. */
    public static long maxEntries(long heapBytes) {
        return Math.max(
                Math.min(CLUSTER_ENTRIES, heapBytes / HEAP_BYTES_PER_ENTRY), heapBytes / HEAP_BYTES_PER_FURTHER_ENTRY);
    }

    /** The same for one type of request. */
    public static long maxEntries(ApiKeys key, long heapBytes) {
        return OF_GROUPS.contains(key) ? Math.min(MAX_GROUP_ENTRIES, maxEntries(heapBytes)) : maxEntries(heapBytes);
    }

    /** @throws InvalidRequestException when the frame's header is one that no client sends to a broker */
    public static void checkHeader(ByteBuffer frame) {
        ByteBuffer in = frame.duplicate();
        if (in.remaining() < Short.BYTES * 3 + Integer.BYTES) {
            return;
        }
        short apiKey = in.getShort();
        short version = in.getShort();
        Optional<ApiKeys> key = Kafka4Api.routingKeyOf(apiKey);
        if (key.isEmpty()
                || (!key.get().inScope(ApiMessageType.ListenerType.ZK_BROKER)
                        && Kafka4Api.forId(apiKey).isEmpty())) {
            throw new InvalidRequestException("api key " + apiKey + " is not served");
        }
        if (key.get().requestHeaderVersion(version) < FIRST_HEADER_WITH_TAGS) {
            return;
        }
        in.getInt();
        int clientIdBytes = Math.max(0, in.getShort());
        if (in.remaining() > clientIdBytes) {
            in.position(in.position() + clientIdBytes);
            int tags = ByteUtils.readUnsignedVarint(in);
            if (tags < 0 || tags > MAX_HEADER_TAGS) {
                throw new InvalidRequestException("its header has " + tags + " tagged fields");
            }
            if (skipTags(tags, in) > MAX_HEADER_TAG_BYTES) {
                throw new InvalidRequestException(
                        "its header has more than " + MAX_HEADER_TAG_BYTES + " bytes of tagged fields");
            }
        }
    }

    /**
     * Checks the lists of a body. The controller's requests are as large as the cluster, and pass.
     *
     * @param ofBroker whether the connection may be a broker's
     * @param heapBytes the limit of the heap
     * @return how many entries the lists have; 0 where they need not be counted
     * @throws RuntimeException when there are too many, their names cause too many hash collisions, or they cannot be
     *     read
     */
    public static int checkBody(RequestHeader header, boolean ofBroker, ByteBuffer body, long heapBytes) {
        ApiKeys key = header.apiKey();
        if (key == ApiKeys.PRODUCE
                && body.remaining() < CHECKED_FROM_BYTES
                && namesFewTopics(header.apiVersion(), body)) {
            return 0;
        }
        boolean harmless = NamedLists.of(key).isEmpty()
                ? body.remaining() < CHECKED_FROM_BYTES || (key.clusterAction && ofBroker)
                : body.remaining() < NamedLists.MAX_REPEATS;
        return harmless ? 0 : countEntries(header, body, maxEntries(key, heapBytes));
    }

    /**
     * Whether the only named list of a Produce is too short to exceed a limit. The list's length is stored after the
     * request's top-level fields.
     */
    private static boolean namesFewTopics(short version, ByteBuffer body) {
        if (body.remaining() < NamedLists.MAX_REPEATS) {
            return true;
        }
        if (version < FIRST_FLEXIBLE_PRODUCE) {
            boolean withoutId = version >= FIRST_TRANSACTIONAL_PRODUCE && body.getShort(body.position()) < 0;
            return withoutId
                    && body.getInt(body.position() + 2 * Short.BYTES + Integer.BYTES) <= NamedLists.MAX_REPEATS;
        }
        // A compact length is stored plus one, and takes one byte below 128.
        int transactionalId = body.get(body.position());
        return transactionalId >= 0
                && body.get(body.position() + Math.max(1, transactionalId) + Short.BYTES + Integer.BYTES) >= 0;
    }

    /** As {@link #checkBody}, for the requests before a login. */
    static void checkLoginBody(RequestHeader header, ByteBuffer body) {
        var _ = countEntries(header, body, MAX_LOGIN_ENTRIES);
    }

    private static int countEntries(RequestHeader header, ByteBuffer body, long maxEntries) {
        ApiKeys key = header.apiKey();
        if (key == ApiKeys.API_VERSIONS && !key.isVersionSupported(header.apiVersion())) {
            return 0;
        }
        RequestSanityCheck check = new RequestSanityCheck(key, body.duplicate(), maxEntries);
        var _ = check.structure(schemaOf(header), 0);
        // The parser may read on beyond the stated size of a tagged field.
        check.count(check.in.remaining(), PARTS_PER_ENTRY);
        return (int) Math.ceilDiv(check.parts, PARTS_PER_ENTRY);
    }

    private static Schema schemaOf(RequestHeader header) {
        Optional<Kafka4Api> api = Kafka4Api.of(header);
        if (api.isPresent()) {
            return Kafka4Schemas.ofRequest(api.get(), header.apiVersion());
        }
        ApiKeys key = header.apiKey();
        if (!key.isVersionSupported(header.apiVersion())) {
            throw new InvalidRequestException(key.name + " has no version " + header.apiVersion());
        }
        return key.messageType.requestSchemas()[header.apiVersion()];
    }

    /**
     * Reads a structure, and returns the hash of its first {@code keyFields} fields, as the parser's classes compute
     * it.
     */
    private int structure(Schema schema, int keyFields) {
        int hash = 0;
        int index = 0;
        for (BoundField field : schema.fields()) {
            Object value = value(field.def.name, field.def.type);
            if (index++ < keyFields) {
                hash = 31 * hash + Objects.hashCode(value);
            }
        }
        return hash;
    }

    /** Reads a field. Returns null if the field cannot be part of a key. */
    @SuppressWarnings("ReferenceEquality") // Kafka has one object for each of these types.
    private Object value(String field, Type type) {
        if (type instanceof Schema schema) {
            if (!schema.isNullable() || in.get() >= 0) {
                var _ = structure(schema, 0);
            }
        } else if (type.isArray()) {
            int length = type instanceof CompactArrayOf ? ByteUtils.readUnsignedVarint(in) - 1 : in.getInt();
            list(field, Math.max(0, length), type.arrayElementType().orElseThrow());
        } else if (type instanceof TaggedFields) {
            // The content of tagged fields is unknown here, so each byte counts as an entry.
            count(skipTags(ByteUtils.readUnsignedVarint(in), in), PARTS_PER_ENTRY);
        } else if (type == Type.RECORDS) {
            Type.NULLABLE_BYTES.read(in);
        } else if (type == Type.COMPACT_RECORDS) {
            Type.COMPACT_NULLABLE_BYTES.read(in);
        } else {
            Object value = type.read(in);
            if (parts > NamedLists.MAX_REPEATS * PARTS_PER_ENTRY
                    && (value instanceof String || value instanceof Uuid)) {
                names.add(value);
            }
            return value;
        }
        return null;
    }

    private void list(String field, int length, Type element) {
        count(length, PARTS_OF_DETAILS.getOrDefault(field, PARTS_PER_ENTRY));
        if (length > in.remaining()) {
            throw new InvalidRequestException("it ends before its " + length + " " + field);
        }
        if (length > NamedLists.MAX_REPEATS && namedLists.containsKey(field) && element instanceof Schema schema) {
            int keyFields = namedLists.get(field);
            int[] hashes = new int[length];
            for (int i = 0; i < length; i++) {
                hashes[i] = structure(schema, keyFields);
            }
            NamedLists.check(field, hashes);
        } else {
            for (int i = 0; i < length; i++) {
                var _ = value(field, element);
            }
        }
    }

    private void count(int elements, int partsEach) {
        parts += (long) elements * partsEach;
        details += partsEach < PARTS_PER_ENTRY ? elements : 0;
        if (parts > maxEntries * PARTS_PER_ENTRY || details > Math.max(MAX_DETAILS, maxEntries)) {
            throw new InvalidRequestException("its lists have more than " + maxEntries + " entries");
        }
    }

    /** Returns how many bytes it skipped. */
    private static int skipTags(int tags, ByteBuffer in) {
        int start = in.position();
        for (int i = 0; i < tags; i++) {
            ByteUtils.readUnsignedVarint(in);
            int size = ByteUtils.readUnsignedVarint(in);
            if (size < 0 || size > in.remaining()) {
                throw new InvalidRequestException("it ends within a tagged field");
            }
            in.position(in.position() + size);
        }
        return in.position() - start;
    }
}
