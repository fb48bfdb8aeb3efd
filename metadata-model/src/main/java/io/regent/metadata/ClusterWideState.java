package io.regent.metadata;

import java.util.Map;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * The part of the cluster's state in ZooKeeper that is neither a broker nor a topic. Immutable.
 *
 * @param deletions the progress of each topic's deletion, by topic
 * @param reassignments the content of {@code /admin/reassign_partitions}
 * @param brokerConfig the active controller's configuration in {@code /config/brokers}: its own entries override those
 *     for all
 * @param producerIds the last allocated block of producer ids, from {@code /latest_producer_id_block}
 * @param producerIdFloor the lowest producer id that may be allocated, whatever the znode contains
 * @param features the content of {@code /feature}
 * @param protocol the level that the controller keeps to; it is derived from the brokers and not stored
 */
record ClusterWideState(
        PMap<String, TopicDeletion> deletions,
        RequestedReassignments reassignments,
        Map<String, String> brokerConfig,
        ZnodeCopy<ProducerIdBlock> producerIds,
        long producerIdFloor,
        ZnodeCopy<FinalizedFeatures> features,
        ProtocolLevel protocol,
        Operations operations,
        EpochFloors epochFloors) {

    static final ClusterWideState EMPTY = new ClusterWideState(
            HashTreePMap.empty(),
            RequestedReassignments.NONE,
            Map.of(),
            ZnodeCopy.absent(),
            0,
            ZnodeCopy.absent(),
            ProtocolLevel.NEWEST,
            Operations.NONE,
            EpochFloors.NONE);
}
