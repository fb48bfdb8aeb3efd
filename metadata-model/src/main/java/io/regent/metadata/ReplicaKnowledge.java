package io.regent.metadata;

import java.util.Set;
import org.pcollections.HashTreePSet;
import org.pcollections.PSet;

/**
 * What the controller knows about the completeness of replicas, beyond Kafka's znodes. Immutable.
 *
 * @param isStored see {@link ClusterImage#storesHistory}; false where {@code /regent} may not be created
 * @param unreachable see {@link ClusterImage#unreachable}
 * @param avoided see {@link ClusterImage#avoided}
 * @param askedLeaders see {@link ClusterImage#askedLeaders}
 */
record ReplicaKnowledge(
        KnownBrokers knownBrokers,
        boolean isStored,
        LogComparisons comparisons,
        MinIsrOverrides minIsr,
        RollCall rollCall,
        PSet<Integer> unreachable,
        PSet<Integer> avoided,
        Set<Integer> askedLeaders) {

    static final ReplicaKnowledge EMPTY = new ReplicaKnowledge(
            KnownBrokers.NONE,
            false,
            LogComparisons.NONE,
            MinIsrOverrides.NONE,
            RollCall.NONE,
            HashTreePSet.empty(),
            HashTreePSet.empty(),
            Set.of());
}
