package io.regent.metadata.znode;

import io.regent.metadata.PartitionId;
import java.util.Collection;
import java.util.List;

/**
 * {@code /admin/preferred_replica_election}: the partitions for which an old tool requests a preferred leader election.
 */
public final class PreferredElectionZnode {

    public static final String PATH = "/admin/preferred_replica_election";

    private PreferredElectionZnode() {}

    public static byte[] encode(Collection<PartitionId> partitions) {
        return Json.object(json -> JsonFields.writePartitions(json, partitions));
    }

    public static List<PartitionId> decode(byte[] data) throws BadZnodeException {
        return Tree.read(PATH, data).partitions();
    }
}
