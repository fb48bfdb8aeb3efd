package io.regent.metadata.znode;

import io.regent.metadata.PartitionId;
import io.regent.metadata.Replicas;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** {@code /admin/reassign_partitions}: the reassignments that an old tool requests (from before KIP-455). */
public final class ReassignPartitionsZnode {

    public static final String PATH = "/admin/reassign_partitions";

    private static final int FORMAT_VERSION = 1;

    private ReassignPartitionsZnode() {}

    public static byte[] encode(SortedMap<PartitionId, Replicas> targets) {
        return Json.object(json -> {
            json.writeNumberField("version", FORMAT_VERSION);
            json.writeArrayFieldStart("partitions");
            for (Map.Entry<PartitionId, Replicas> target : targets.entrySet()) {
                json.writeStartObject();
                json.writeStringField("topic", target.getKey().topic());
                json.writeNumberField("partition", target.getKey().partition());
                JsonFields.write(json, "replicas", target.getValue());
                json.writeEndObject();
            }
            json.writeEndArray();
        });
    }

    /**
     * The target replicas by partition. Impossible lists, such as an empty one, are included, so that they do not block
     * the others. If a partition occurs twice, the last entry counts, as in Kafka.
     */
    public static SortedMap<PartitionId, Replicas> decode(byte[] data) throws BadZnodeException {
        SortedMap<PartitionId, Replicas> targets = new TreeMap<>();
        for (Tree move : Tree.read(PATH, data).objects("partitions")) {
            targets.put(move.partition(), Replicas.of(move.integers("replicas", Integer.MIN_VALUE)));
        }
        return targets;
    }
}
