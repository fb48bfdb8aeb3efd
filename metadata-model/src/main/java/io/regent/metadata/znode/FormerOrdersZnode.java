package io.regent.metadata.znode;

import io.regent.metadata.PartitionId;
import io.regent.metadata.Replicas;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * {@code /regent/former-orders}: see {@link io.regent.metadata.Operations#formerOrders}. Only the controller writes it.
 */
public final class FormerOrdersZnode {
    public static final String PATH = "/regent/former-orders";

    private static final int FORMAT_VERSION = 1;

    private FormerOrdersZnode() {}

    /** The most bytes that one entry takes. */
    public static int maxBytes(PartitionId partition, Replicas replicas) {
        return 50 + partition.topic().length() + 11 * replicas.size();
    }

    public static byte[] encode(SortedMap<PartitionId, Replicas> orders) {
        return Json.object(json -> {
            json.writeNumberField("version", FORMAT_VERSION);
            JsonFields.writeObjects(json, "partitions", orders.entrySet(), order -> {
                JsonFields.write(json, order.getKey());
                JsonFields.write(json, "replicas", order.getValue());
            });
        });
    }

    public static SortedMap<PartitionId, Replicas> decode(byte[] data) throws BadZnodeException {
        SortedMap<PartitionId, Replicas> orders = new TreeMap<>();
        for (Tree order : Tree.read(PATH, data, FORMAT_VERSION).objects("partitions")) {
            orders.put(order.partition(), order.replicas("replicas"));
        }
        return orders;
    }
}
