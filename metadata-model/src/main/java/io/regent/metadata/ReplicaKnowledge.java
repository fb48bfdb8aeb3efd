package io.regent.metadata;

import org.pcollections.HashTreePSet;
import org.pcollections.PSet;

/**
 * What the controller knows about the completeness of replicas, beyond Kafka's znodes. Immutable.
 *
 * @param isStored see {@link ClusterImage#storesHistory}; false where {@code /regent} may not be created
 * @param unreachable see {@link ClusterImage#unreachable}
 */
record ReplicaKnowledge(
        KnownBrokers knownBrokers,
        boolean isStored,
        LogComparisons comparisons,
        MinIsrOverrides minIsr,
        RollCall rollCall,
        PSet<Integer> unreachable) {

    static final ReplicaKnowledge EMPTY = new ReplicaKnowledge(
            KnownBrokers.NONE, false, LogComparisons.NONE, MinIsrOverrides.NONE, RollCall.NONE, HashTreePSet.empty());

    ReplicaKnowledge withKnownBrokers(KnownBrokers known, boolean stored) {
        return new ReplicaKnowledge(known, stored, comparisons, minIsr, rollCall, unreachable);
    }

    ReplicaKnowledge withComparisons(LogComparisons running) {
        return new ReplicaKnowledge(knownBrokers, isStored, running, minIsr, rollCall, unreachable);
    }

    ReplicaKnowledge withMinIsr(MinIsrOverrides overrides) {
        return new ReplicaKnowledge(knownBrokers, isStored, comparisons, overrides, rollCall, unreachable);
    }

    ReplicaKnowledge withRollCall(RollCall latest) {
        return new ReplicaKnowledge(knownBrokers, isStored, comparisons, minIsr, latest, unreachable);
    }

    ReplicaKnowledge withUnreachable(PSet<Integer> brokerIds) {
        return new ReplicaKnowledge(knownBrokers, isStored, comparisons, minIsr, rollCall, brokerIds);
    }
}
