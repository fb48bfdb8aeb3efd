package io.regent.it.storage.mishap;

import java.util.List;
import java.util.Optional;

/** What happens to a cluster around the steps of its rows. Broker 1 leads at first, and broker 2 is the follower. */
enum Scene {
    /** The broker stops, and starts again after the steps. A scan follows. */
    ONLY_BROKER_STOPS(1, 1),
    /** All brokers stop, the leader last, and start again after the steps. A scan follows. */
    ALL_STOP(3, 2),
    /** The follower stops, and starts again after the steps. It gets time to recover, and then the others stop. */
    FOLLOWER_STOPS(3, 1),
    /** As {@link #FOLLOWER_STOPS}, with a default quota for consumers. */
    FOLLOWER_STOPS_UNDER_QUOTA(2, 1),
    /** As {@link #ALL_STOP} without the scan, with a default quota for consumers. */
    ALL_STOP_UNDER_QUOTA(2, 2),
    /** As {@link #ALL_STOP} without the scan, but the follower starts with an empty log directory. */
    FOLLOWER_GETS_NEW_DISK(2, 2),
    /** As {@link #ALL_STOP} without the scan, but only the leader starts again. */
    FOLLOWER_STAYS_AWAY(2, 1),
    /** The steps happen under running brokers. */
    NONE_STOPS(3, 2),
    /** Reads fail for some seconds, in which only the background scan reads. */
    SCAN_READS(1, 1),
    /** Reads fail during the consumers' first seconds. */
    CONSUMERS_READ(1, 1),
    /** As {@link #CONSUMERS_READ}, with TLS. */
    CONSUMERS_READ_WITH_TLS(1, 1),
    /** Reads fail while the broker starts, and during the consumers' first seconds. */
    COORDINATOR_LOADS(1, 1);

    private final int brokers;
    private final int minInSyncReplicas;

    Scene(int brokers, int minInSyncReplicas) {
        this.brokers = brokers;
        this.minInSyncReplicas = minInSyncReplicas;
    }

    int brokers() {
        return brokers;
    }

    int minInSyncReplicas() {
        return minInSyncReplicas;
    }

    boolean hasQuota() {
        return this == FOLLOWER_STOPS_UNDER_QUOTA || this == ALL_STOP_UNDER_QUOTA;
    }

    Row row(int number, Content content, int replicas, Step... steps) {
        return new Row(number, this, content, replicas, List.of(steps), Optional.empty());
    }
}
