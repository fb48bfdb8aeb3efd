package io.regent.broker.network;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.types.CompactArrayOf;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.protocol.types.Type;
import org.apache.kafka.common.utils.ByteUtils;

/**
 * The largest request of each api key that ordinary clients send to a cluster of 200,000 partitions: a table of the
 * lengths of its lists, and a writer that follows the schema of any version.
 */
final class LargestRequests {
    static final int PARTITIONS = 200_000;

    /** Groups, transactional ids, users or ACLs that a tool names at once. */
    private static final int MANY = 100_000;

    private static final int MEMBERS = 20_000;
    private static final int BROKERS = 1_000;
    private static final int REPLICAS = 3;

    /** What Streams sets for a changelog, or MirrorMaker copies of a topic. */
    private static final int CONFIGS = 6;

    /** The header of a batch and one empty record. */
    private static final byte[] SMALLEST_BATCH = new byte[68];

    /**
     * These differ from element to element. All partitions have the same replicas, and all resources the same configs.
     */
    private static final List<String> NAMES =
            List.of("name", "topic", "resource_name", "transactional_id", "path", "feature", "group_id", "member_id");

    /** For all other strings. */
    private static final byte[][] WORDS = {{'a'}, {'b'}, {'c'}, {'d'}, {'e'}, {'f'}};

    private final Map<ApiKeys, Map<String, Integer>> table = new EnumMap<>(ApiKeys.class);
    private final byte[][] names;

    /** @param prefix of all names, which end in a number */
    LargestRequests(int topics, String prefix) {
        names = new byte[PARTITIONS][];
        for (int i = 0; i < names.length; i++) {
            names[i] = (prefix + i).getBytes(StandardCharsets.UTF_8);
        }
        int each = PARTITIONS / topics;
        clients(topics, each);
        groupsAndTransactions(topics, each);
        tools(topics, each);
        brokers(topics, each);
    }

    private void clients(int topics, int each) {
        // With max.request.size raised, as for MirrorMaker and Connect.
        row(ApiKeys.PRODUCE, Map.of("topic_data", topics, "partition_data", each));
        // A session's first request, or one that also forgets half of the topics.
        row(
                ApiKeys.FETCH,
                Map.of(
                        "topics",
                        topics,
                        "topics.partitions",
                        each,
                        "forgotten_topics_data",
                        topics / 2,
                        "forgotten_topics_data.partitions",
                        each));
        row(ApiKeys.METADATA, Map.of("topics", topics));
        row(
                ApiKeys.CONSUMER_GROUP_HEARTBEAT,
                Map.of("subscribed_topic_names", topics, "topic_partitions", topics, "partitions", each));
        for (ApiKeys key : List.of(
                ApiKeys.LIST_OFFSETS,
                ApiKeys.OFFSET_FOR_LEADER_EPOCH,
                ApiKeys.OFFSET_COMMIT,
                ApiKeys.TXN_OFFSET_COMMIT,
                ApiKeys.OFFSET_DELETE,
                ApiKeys.DELETE_RECORDS,
                ApiKeys.DESCRIBE_LOG_DIRS)) {
            row(key, Map.of("topics", topics, "partitions", each));
        }
        for (ApiKeys key : List.of(
                ApiKeys.API_VERSIONS,
                ApiKeys.SASL_HANDSHAKE,
                ApiKeys.SASL_AUTHENTICATE,
                ApiKeys.HEARTBEAT,
                ApiKeys.INIT_PRODUCER_ID,
                ApiKeys.ADD_OFFSETS_TO_TXN,
                ApiKeys.END_TXN,
                ApiKeys.DESCRIBE_CLUSTER,
                ApiKeys.DESCRIBE_ACLS,
                ApiKeys.RENEW_DELEGATION_TOKEN,
                ApiKeys.EXPIRE_DELEGATION_TOKEN,
                ApiKeys.CONTROLLED_SHUTDOWN,
                ApiKeys.ALLOCATE_PRODUCER_IDS,
                ApiKeys.ENVELOPE)) {
            row(key, Map.of());
        }
    }

    private void groupsAndTransactions(int topics, int each) {
        row(ApiKeys.FIND_COORDINATOR, Map.of("coordinator_keys", MANY));
        row(ApiKeys.JOIN_GROUP, Map.of("protocols", 5));
        row(ApiKeys.SYNC_GROUP, Map.of("assignments", MEMBERS));
        row(ApiKeys.LEAVE_GROUP, Map.of("members", MEMBERS));
        row(ApiKeys.DESCRIBE_GROUPS, Map.of("groups", MANY));
        row(ApiKeys.CONSUMER_GROUP_DESCRIBE, Map.of("group_ids", MANY));
        row(ApiKeys.DELETE_GROUPS, Map.of("groups_names", MANY));
        row(ApiKeys.LIST_GROUPS, Map.of("states_filter", 10, "types_filter", 3));
        // One group with all partitions; from version 8 on, a group for each topic.
        row(
                ApiKeys.OFFSET_FETCH,
                Map.of("topics", topics, "partition_indexes", each, "groups", topics, "groups.topics", 1));
        // From version 4 on, a broker verifies many transactions at once.
        row(
                ApiKeys.ADD_PARTITIONS_TO_TXN,
                Map.of("v3_and_below_topics", topics, "partitions", each, "transactions", topics, "topics", 1));
        row(ApiKeys.DESCRIBE_TRANSACTIONS, Map.of("transactional_ids", MANY));
        row(ApiKeys.LIST_TRANSACTIONS, Map.of("state_filters", 10, "producer_id_filters", MANY));
    }

    private void tools(int topics, int each) {
        row(
                ApiKeys.CREATE_TOPICS,
                Map.of("topics", topics, "assignments", each, "broker_ids", REPLICAS, "configs", CONFIGS / 2));
        row(ApiKeys.CREATE_PARTITIONS, Map.of("topics", topics, "assignments", each, "broker_ids", REPLICAS));
        row(ApiKeys.DELETE_TOPICS, Map.of("topics", topics, "topic_names", topics));
        row(ApiKeys.DESCRIBE_CONFIGS, Map.of("resources", topics + BROKERS, "configuration_keys", CONFIGS));
        row(ApiKeys.ALTER_CONFIGS, Map.of("resources", topics + BROKERS, "configs", CONFIGS));
        row(ApiKeys.INCREMENTAL_ALTER_CONFIGS, Map.of("resources", topics + BROKERS, "configs", CONFIGS));
        row(
                ApiKeys.ALTER_REPLICA_LOG_DIRS,
                Map.of("dirs", Math.min(topics, 10), "topics", Math.max(1, topics / 10), "partitions", each));
        row(ApiKeys.ELECT_LEADERS, Map.of("topic_partitions", topics, "partitions", each));
        row(
                ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
                Map.of("topics", topics, "partitions", each, "replicas", 2 * REPLICAS));
        row(ApiKeys.LIST_PARTITION_REASSIGNMENTS, Map.of("topics", topics, "partition_indexes", each));
        row(ApiKeys.DESCRIBE_PRODUCERS, Map.of("topics", topics, "partition_indexes", each));
        // MirrorMaker copies those of all topics.
        row(ApiKeys.CREATE_ACLS, Map.of("creations", topics + MANY));
        row(ApiKeys.DELETE_ACLS, Map.of("filters", topics + MANY));
        row(ApiKeys.CREATE_DELEGATION_TOKEN, Map.of("renewers", 100));
        row(ApiKeys.DESCRIBE_DELEGATION_TOKEN, Map.of("owners", MANY));
        row(ApiKeys.DESCRIBE_CLIENT_QUOTAS, Map.of("components", 2));
        row(ApiKeys.ALTER_CLIENT_QUOTAS, Map.of("entries", MANY, "entity", 2, "ops", 4));
        row(ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS, Map.of("users", MANY));
        row(ApiKeys.ALTER_USER_SCRAM_CREDENTIALS, Map.of("deletions", MANY, "upsertions", MANY));
        row(ApiKeys.UPDATE_FEATURES, Map.of("feature_updates", 10));
    }

    private void brokers(int topics, int each) {
        Map<String, Integer> states = new HashMap<>(Map.of(
                "topic_states",
                topics,
                "partition_states",
                each,
                "ungrouped_partition_states",
                PARTITIONS,
                "live_leaders",
                BROKERS,
                "live_brokers",
                BROKERS,
                "endpoints",
                3));
        List.of("isr", "replicas", "adding_replicas", "removing_replicas", "offline_replicas")
                .forEach(list -> states.put(list, REPLICAS));
        row(ApiKeys.LEADER_AND_ISR, states);
        row(ApiKeys.UPDATE_METADATA, states);
        row(
                ApiKeys.STOP_REPLICA,
                Map.of(
                        "ungrouped_partitions",
                        PARTITIONS,
                        "topics",
                        topics,
                        "partition_indexes",
                        each,
                        "topic_states",
                        topics,
                        "partition_states",
                        each));
        row(
                ApiKeys.ALTER_PARTITION,
                Map.of("topics", topics, "partitions", each, "new_isr", REPLICAS, "new_isr_with_epochs", REPLICAS));
        row(ApiKeys.WRITE_TXN_MARKERS, Map.of("markers", 3, "topics", topics, "partition_indexes", each));
    }

    /** @param lengths by the name of a list, or by {@code outer.inner} */
    private void row(ApiKeys key, Map<String, Integer> lengths) {
        table.put(key, lengths);
    }

    /**
     * Writes the body into the buffer, and returns that.
     *
     * @throws AssertionError if the table lacks the api key, or one of its lists
     */
    ByteBuffer write(ApiKeys key, short version, ByteBuffer out) {
        if (!table.containsKey(key)) {
            throw new AssertionError(key + " has no largest request");
        }
        structure(key, key.messageType.requestSchemas()[version], "").write(0, out.clear());
        return out.flip();
    }

    /** Writes a part of the element with this index in its list. */
    private interface Writer {
        void write(int index, ByteBuffer out);
    }

    private Writer structure(ApiKeys key, Schema schema, String list) {
        Writer[] fields = Stream.of(schema.fields())
                .map(field -> field(key, list, field.def.name, field.def.type))
                .toArray(Writer[]::new);
        return (index, out) -> {
            for (Writer field : fields) {
                field.write(index, out);
            }
        };
    }

    private Writer field(ApiKeys key, String list, String name, Type type) {
        if (type.isArray()) {
            return list(key, list, name, type);
        }
        if (name.equals("partition_index")) {
            return (index, out) -> out.putInt(index);
        }
        return value(type, NAMES.contains(name) && !list.equals("configs") ? names : WORDS);
    }

    private Writer list(ApiKeys key, String outer, String name, Type type) {
        Map<String, Integer> lengths = table.get(key);
        int length = Optional.ofNullable(lengths.getOrDefault(outer + "." + name, lengths.get(name)))
                .orElseThrow(() -> new AssertionError(key + " has no length for its " + name));
        Type elementType = type.arrayElementType().orElseThrow();
        Writer element = elementType instanceof Schema schema
                ? structure(key, schema, name)
                : value(elementType, name.equals("configuration_keys") ? WORDS : names);
        return (index, out) -> {
            length(type instanceof CompactArrayOf, length, out);
            for (int i = 0; i < length; i++) {
                element.write(i, out);
            }
        };
    }

    @SuppressWarnings("ReferenceEquality") // Kafka has one object for each of these types.
    private static Writer value(Type type, byte[][] texts) {
        if (type == Type.STRING || type == Type.NULLABLE_STRING) {
            return (index, out) ->
                    out.putShort((short) texts[index % texts.length].length).put(texts[index % texts.length]);
        }
        if (type == Type.COMPACT_STRING || type == Type.COMPACT_NULLABLE_STRING) {
            return (index, out) -> bytes(true, texts[index % texts.length], out);
        }
        if (type == Type.BYTES || type == Type.RECORDS) {
            return (index, out) -> bytes(false, SMALLEST_BATCH, out);
        }
        if (type == Type.COMPACT_BYTES || type == Type.COMPACT_RECORDS) {
            return (index, out) -> bytes(true, SMALLEST_BATCH, out);
        }
        // A number, a flag, an id, or the count of tagged fields.
        byte[] zero = new byte[type instanceof TaggedFields ? 1 : type.sizeOf(null)];
        return (index, out) -> out.put(zero);
    }

    private static void bytes(boolean compact, byte[] bytes, ByteBuffer out) {
        length(compact, bytes.length, out);
        out.put(bytes);
    }

    private static void length(boolean compact, int length, ByteBuffer out) {
        if (compact) {
            ByteUtils.writeUnsignedVarint(length + 1, out);
        } else {
            out.putInt(length);
        }
    }
}
