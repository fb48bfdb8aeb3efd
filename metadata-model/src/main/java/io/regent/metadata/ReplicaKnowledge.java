package io.regent.metadata;

import org.pcollections.HashTreePSet;
import org.pcollections.PSet;

/**
 * What the controller knows about the completeness of replicas, beyond Kafka's znodes. Immutable.
 *
 * @param isStored see {@link ClusterImage#storesHistory}; false where {@code /regent} may not be created
 * @param unreachable see {@link ClusterImage#unreachable}
 * @param avoided see {@link ClusterImage#avoided}
 */
record ReplicaKnowledge(
        KnownBrokers knownBrokers,
        boolean isStored,
        LogComparisons comparisons,
        MinIsrOverrides minIsr,
        RollCall rollCall,
        PSet<Integer> unreachable,
        PSet<Integer> avoided) {

    static final ReplicaKnowledge EMPTY = new ReplicaKnowledge(
            KnownBrokers.NONE,
            false,
            LogComparisons.NONE,
            MinIsrOverrides.NONE,
            RollCall.NONE,
            HashTreePSet.empty(),
            HashTreePSet.empty());

    ReplicaKnowledge withKnownBrokers(KnownBrokers known, boolean stored) {
        return new ReplicaKnowledge(known, stored, comparisons, minIsr, rollCall, unreachable, avoided);
    }

    ReplicaKnowledge withComparisons(LogComparisons running) {
        return new ReplicaKnowledge(knownBrokers, isStored, running, minIsr, rollCall, unreachable, avoided);
    }

    ReplicaKnowledge withMinIsr(MinIsrOverrides overrides) {
        return new ReplicaKnowledge(knownBrokers, isStored, comparisons, overrides, rollCall, unreachable, avoided);
    }

    ReplicaKnowledge withRollCall(RollCall latest) {
        return new ReplicaKnowledge(knownBrokers, isStored, comparisons, minIsr, latest, unreachable, avoided);
    }

    ReplicaKnowledge withUnreachable(PSet<Integer> brokerIds) {
        return new ReplicaKnowledge(knownBrokers, isStored, comparisons, minIsr, rollCall, brokerIds, avoided);
    }

    ReplicaKnowledge withAvoided(PSet<Integer> brokerIds) {
        return new ReplicaKnowledge(knownBrokers, isStored, comparisons, minIsr, rollCall, unreachable, brokerIds);
    }
}
