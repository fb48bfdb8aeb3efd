package io.regent.broker.group.convert;

import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maps failures of group requests to the error codes that Apache Kafka sends in ZooKeeper mode, which all clients know.
 * Stateless; it logs unexpected failures.
 */
public final class GroupErrors {
    private static final Logger LOG = LoggerFactory.getLogger(GroupErrors.class);

    private GroupErrors() {}

    /** The error of any request except offset commits and the storing of a group. */
    public static Errors of(String operation, Throwable failure) {
        Errors error = Relocated.error(failure);
        if (error == Errors.UNKNOWN_SERVER_ERROR) {
            LOG.error(
                    "The group coordinator failed unexpectedly in {}; responding with UNKNOWN_SERVER_ERROR",
                    operation,
                    failure);
        }
        return ofLog(error);
    }

    /** The error of an offset commit. GROUP_ID_NOT_FOUND is replaced, since consumers treat it as fatal. */
    public static Errors ofCommit(Throwable failure) {
        return switch (Relocated.error(failure)) {
            case GROUP_ID_NOT_FOUND -> Errors.ILLEGAL_GENERATION;
            case REQUEST_TIMED_OUT -> Errors.REQUEST_TIMED_OUT;
            case MESSAGE_TOO_LARGE, RECORD_LIST_TOO_LARGE, INVALID_FETCH_SIZE -> Errors.INVALID_COMMIT_OFFSET_SIZE;
            default -> of("OffsetCommit", failure);
        };
    }

    /**
     * The error of a sync. Consumers treat COORDINATOR_LOAD_IN_PROGRESS as fatal here, so they are made to join again.
     */
    public static Errors ofSync(Throwable failure) {
        Errors error = of("SyncGroup", failure);
        return error == Errors.COORDINATOR_LOAD_IN_PROGRESS ? Errors.REBALANCE_IN_PROGRESS : error;
    }

    /**
     * The error of a marker. Transaction coordinators expect the errors of a partition, not those of a group
     * coordinator.
     */
    public static Errors ofMarker(Throwable failure) {
        Errors error = of("WriteTxnMarkers", failure);
        return switch (error) {
            case COORDINATOR_NOT_AVAILABLE, COORDINATOR_LOAD_IN_PROGRESS, NOT_COORDINATOR ->
                Errors.NOT_LEADER_OR_FOLLOWER;
            default -> error;
        };
    }

    /** The error of storing a group's members and assignment. After a timeout the members join again. */
    public static Errors ofStoring(Throwable failure) {
        return switch (Relocated.error(failure)) {
            case REQUEST_TIMED_OUT -> Errors.REBALANCE_IN_PROGRESS;
            default -> of("a write of group metadata", failure);
        };
    }

    private static Errors ofLog(Errors error) {
        return switch (error) {
            case UNKNOWN_TOPIC_OR_PARTITION, NOT_ENOUGH_REPLICAS, NOT_ENOUGH_REPLICAS_AFTER_APPEND, REQUEST_TIMED_OUT ->
                Errors.COORDINATOR_NOT_AVAILABLE;
            case NOT_LEADER_OR_FOLLOWER, KAFKA_STORAGE_ERROR -> Errors.NOT_COORDINATOR;
            case MESSAGE_TOO_LARGE, RECORD_LIST_TOO_LARGE, INVALID_FETCH_SIZE -> Errors.UNKNOWN_SERVER_ERROR;
            default -> error;
        };
    }
}
