package io.regent.controller.search;

import io.regent.metadata.Replicas;

/**
 * A hash of 64 bits by which the search recognizes a state. Among ten million states, a collision has a chance of 3 in
 * a million.
 */
final class Fingerprint {
    private long hash;

    Fingerprint add(long value) {
        // The finalizer of SplitMix64, in which each bit of the input changes about half of the output.
        long mixed = hash + value + 0x9E3779B97F4A7C15L;
        mixed = (mixed ^ (mixed >>> 30)) * 0xBF58476D1CE4E5B9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
        hash = mixed ^ (mixed >>> 31);
        return this;
    }

    Fingerprint add(boolean value) {
        return add(value ? 1 : 0);
    }

    /** Ignores the order of the replicas. */
    Fingerprint add(Replicas replicas) {
        long packed = 0;
        for (int i = 0; i < replicas.size(); i++) {
            packed |= 1L << replicas.get(i);
        }
        return add(packed);
    }

    long value() {
        return hash;
    }
}
