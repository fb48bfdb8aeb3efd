package io.regent.broker.replica;

/**
 * How far a leader's log is committed, at one moment.
 *
 * @param ledSince see {@link LeaderState#ledSince}
 * @param inSyncReplicas the size of the ISR that the controller confirmed: a follower that is about to join may be
 *     refused
 * @param minInSyncReplicas min.insync.replicas, or the number of replicas if that is smaller
 */
public record CommitProgress(int ledSince, long highWatermark, int inSyncReplicas, int minInSyncReplicas) {}
