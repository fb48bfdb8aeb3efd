package io.regent.lab.compare;

import io.regent.admin.connect.ActiveController;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;

/**
 * A snapshot of what a cluster has stored about its controller and its leaders.
 *
 * @param controller in KRaft mode the leader of the quorum, with the quorum's epoch
 * @param voters the end of each one's metadata log, by id; none in ZooKeeper mode
 * @param leaderEpochs of each partition of the drill's topic; none before it exists
 */
record StoredMetadata(
        Set<Integer> brokers,
        ActiveController controller,
        SortedMap<Integer, Long> voters,
        List<Integer> leaderEpochs) {
    boolean isKRaft() {
        return !voters.isEmpty();
    }

    String store() {
        return isKRaft() ? "__cluster_metadata" : "ZooKeeper";
    }
}
