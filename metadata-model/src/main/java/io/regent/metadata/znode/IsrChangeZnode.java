package io.regent.metadata.znode;

import io.regent.metadata.PartitionId;
import java.util.Collection;
import java.util.List;

/**
 * {@code /isr_change_notification/isr_change_NNNNNNNNNN}, sequential: notifies the controller of partitions whose
 * leaders wrote the ISR themselves, as brokers without AlterPartition (KIP-497) do.
 */
public final class IsrChangeZnode {

    /** The parent of all notifications. */
    public static final String PARENT = "/isr_change_notification";

    /** The path to create; ZooKeeper appends the sequence number. */
    public static final String SEQUENCE_PATH = PARENT + "/isr_change_";

    private IsrChangeZnode() {}

    public static byte[] encode(Collection<PartitionId> partitions) {
        return Json.object(json -> JsonFields.writePartitions(json, partitions));
    }

    public static List<PartitionId> decode(String path, byte[] data) throws BadZnodeException {
        return Tree.read(path, data).partitions();
    }
}
