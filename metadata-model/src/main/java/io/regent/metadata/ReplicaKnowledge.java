package io.regent.metadata;

import org.pcollections.HashTreePSet;
import org.pcollections.PSet;

/**
 * What the controller knows about the completeness of replicas, beyond Kafka's znodes. Immutable.
 *
 * @param claims a group is here exactly if it has a znode
 * @param isStored whether claims and known brokers are written to ZooKeeper; false where {@code /regent} may not be created
 * @param unconfirmed see {@link ClusterImage#isConfirmed}
 * @param unreachable see {@link ClusterImage#unreachable}
 */
record ReplicaKnowledge(
        PartitionMap<LeaderClaims> claims,
        KnownBrokers knownBrokers,
        boolean isStored,
        LogComparisons comparisons,
        MinIsrOverrides minIsr,
        PSet<Integer> unconfirmed,
        PSet<Integer> unreachable) {

    static final ReplicaKnowledge EMPTY = new ReplicaKnowledge(
            PartitionMap.empty(),
            KnownBrokers.NONE,
            false,
            LogComparisons.NONE,
            MinIsrOverrides.NONE,
            HashTreePSet.empty(),
            HashTreePSet.empty());

    ReplicaKnowledge withClaims(PartitionMap<LeaderClaims> newClaims) {
        return new ReplicaKnowledge(newClaims, knownBrokers, isStored, comparisons, minIsr, unconfirmed, unreachable);
    }

    ReplicaKnowledge withKnownBrokers(KnownBrokers known, boolean stored) {
        return new ReplicaKnowledge(claims, known, stored, comparisons, minIsr, unconfirmed, unreachable);
    }

    ReplicaKnowledge withComparisons(LogComparisons running) {
        return new ReplicaKnowledge(claims, knownBrokers, isStored, running, minIsr, unconfirmed, unreachable);
    }

    ReplicaKnowledge withMinIsr(MinIsrOverrides overrides) {
        return new ReplicaKnowledge(claims, knownBrokers, isStored, comparisons, overrides, unconfirmed, unreachable);
    }

    ReplicaKnowledge withUnconfirmed(PSet<Integer> brokerIds) {
        return new ReplicaKnowledge(claims, knownBrokers, isStored, comparisons, minIsr, brokerIds, unreachable);
    }

    ReplicaKnowledge withUnreachable(PSet<Integer> brokerIds) {
        return new ReplicaKnowledge(claims, knownBrokers, isStored, comparisons, minIsr, unconfirmed, brokerIds);
    }
}
