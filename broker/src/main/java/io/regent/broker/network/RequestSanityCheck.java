package io.regent.broker.network;

import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Set;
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
 */
final class RequestSanityCheck {
    /** No version of the protocol has a tagged field in its header yet. */
    static final int MAX_HEADER_TAGS = 16;

    /** Headers are parsed on the event loop, which must not copy much. */
    static final int MAX_HEADER_TAG_BYTES = 1024;

    /** An entry of a few bytes takes some hundred until it is answered. One request gets one for each KB of the heap. */
    static final int MAX_ENTRIES =
            (int) Math.min(Integer.MAX_VALUE, Runtime.getRuntime().maxMemory() / 1024);

    /** Fewer, since all handler threads may parse one at a time. A producer's megabyte holds 15,000 batches at most. */
    static final int MAX_PRODUCE_ENTRIES = 100_000;

    /** A shorter body costs little whatever it holds, unless it has named lists. */
    private static final int CHECKED_FROM_BYTES = 4096;

    private static final short FIRST_HEADER_WITH_TAGS = 2;

    /** Requests with lists in which the parser searches elements by name. */
    private static final Set<ApiKeys> WITH_NAMED_LISTS = EnumSet.of(
            ApiKeys.PRODUCE,
            ApiKeys.JOIN_GROUP,
            ApiKeys.CREATE_TOPICS,
            ApiKeys.OFFSET_FOR_LEADER_EPOCH,
            ApiKeys.ADD_PARTITIONS_TO_TXN,
            ApiKeys.ALTER_CONFIGS,
            ApiKeys.ALTER_REPLICA_LOG_DIRS,
            ApiKeys.DESCRIBE_LOG_DIRS,
            ApiKeys.CREATE_PARTITIONS,
            ApiKeys.ELECT_LEADERS,
            ApiKeys.INCREMENTAL_ALTER_CONFIGS,
            ApiKeys.OFFSET_DELETE,
            ApiKeys.UPDATE_FEATURES);

    private final ByteBuffer in;
    private final boolean namedLists;
    private final int maxEntries;
    private int entries;

    private RequestSanityCheck(ApiKeys key, ByteBuffer in) {
        this.in = in;
        this.namedLists = WITH_NAMED_LISTS.contains(key);
        this.maxEntries = key == ApiKeys.PRODUCE ? MAX_PRODUCE_ENTRIES : MAX_ENTRIES;
    }

    /** @throws InvalidRequestException when the frame's header is one that no client sends to a broker */
    static void checkHeader(ByteBuffer frame) {
        ByteBuffer in = frame.duplicate();
        if (in.remaining() < Short.BYTES * 3 + Integer.BYTES) {
            return;
        }
        short apiKey = in.getShort();
        short version = in.getShort();
        if (!ApiKeys.hasId(apiKey) || !ApiKeys.forId(apiKey).inScope(ApiMessageType.ListenerType.ZK_BROKER)) {
            throw new InvalidRequestException("api key " + apiKey + " is not served");
        }
        if (ApiKeys.forId(apiKey).requestHeaderVersion(version) < FIRST_HEADER_WITH_TAGS) {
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
     * @return how many entries they have; 0 where they need not be counted
     * @throws RuntimeException when there are too many, their names are too much alike, or they cannot be read
     */
    static int checkBody(RequestHeader header, boolean interBrokerListener, ByteBuffer body) {
        ApiKeys key = header.apiKey();
        boolean harmless = WITH_NAMED_LISTS.contains(key)
                ? body.remaining() < NamedLists.MAX_REPEATS
                : body.remaining() < CHECKED_FROM_BYTES || (key.clusterAction && interBrokerListener);
        if (harmless || (key == ApiKeys.API_VERSIONS && !key.isVersionSupported(header.apiVersion()))) {
            return 0;
        }
        if (!key.isVersionSupported(header.apiVersion())) {
            throw new InvalidRequestException(key.name + " has no version " + header.apiVersion());
        }
        RequestSanityCheck check = new RequestSanityCheck(key, body.duplicate());
        var unused = check.structure(key.messageType.requestSchemas()[header.apiVersion()]);
        // The parser may read on beyond the stated size of a tagged field.
        check.count(check.in.remaining());
        return check.entries;
    }

    /** Reads a structure, and returns its name: the first string field, or else the first field. */
    private Object structure(Schema schema) {
        Object name = null;
        for (BoundField field : schema.fields()) {
            Object value = value(field.def.name, field.def.type);
            name = name == null || (value instanceof String && !(name instanceof String)) ? value : name;
        }
        return name;
    }

    /** Reads a field; null for those that cannot be a name. */
    private Object value(String field, Type type) {
        if (type instanceof Schema schema) {
            return structure(schema);
        }
        if (type.isArray()) {
            int length = type instanceof CompactArrayOf ? ByteUtils.readUnsignedVarint(in) - 1 : in.getInt();
            list(field, Math.max(0, length), type.arrayElementType().orElseThrow());
        } else if (type instanceof TaggedFields) {
            // What they hold is unknown here, so each byte counts as an entry.
            count(skipTags(ByteUtils.readUnsignedVarint(in), in));
        } else if (type == Type.RECORDS) {
            Type.NULLABLE_BYTES.read(in);
        } else if (type == Type.COMPACT_RECORDS) {
            Type.COMPACT_NULLABLE_BYTES.read(in);
        } else {
            return type.read(in);
        }
        return null;
    }

    private void list(String field, int length, Type element) {
        count(length);
        if (length > in.remaining()) {
            throw new InvalidRequestException("it ends before its " + length + " " + field);
        }
        if (namedLists && length > NamedLists.MAX_REPEATS && element instanceof Schema schema) {
            int[] hashes = new int[length];
            for (int i = 0; i < length; i++) {
                hashes[i] = Objects.hashCode(structure(schema));
            }
            NamedLists.check(field, hashes);
        } else {
            for (int i = 0; i < length; i++) {
                var unused = value(field, element);
            }
        }
    }

    private void count(int more) {
        if (more > maxEntries - entries) {
            throw new InvalidRequestException("its lists have more than " + maxEntries + " entries");
        }
        entries += more;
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
