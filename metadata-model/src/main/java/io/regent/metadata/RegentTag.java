package io.regent.metadata;

/**
 * Lists the tagged fields that Regent adds to Kafka's requests and responses. Software that does not know a tag ignores
 * it, so a released number and its encoding never change, and a number is never reused within its request.
 *
 * <p>The numbers begin at 20,000, because Kafka numbers its own tags from 0. The tags of one structure must be added in
 * ascending order. A new tag needs a sample in {@code TagSamples}. The Javadoc of each constant is its meaning in the
 * table of {@code docs/reference/compatibility.md}, which {@code bin/generate} writes.
 */
public enum RegentTag {
    /** For {@code regent-health}: the sentence that a disk of the broker has stalled. */
    HEALTH_STALL(20_000, "ApiVersions", Direction.RESPONSE),

    // The numbers 20,001 to 20,003 of ApiVersions are retired. Never reuse them, because Regent 1.3.0 sends them.

    /**
     * For {@code regent-health}: all findings with their codes and values, and the replicas that are short of space.
     */
    HEALTH_VALUES(20_004, "ApiVersions", Direction.RESPONSE),
    /** For {@code regent-health}: the codes of what keeps the node from taking over as the controller. */
    CONTROLLER_OBSTACLES(20_005, "ApiVersions", Direction.RESPONSE),
    /** For {@code regent-health}: the URL of the node's admin endpoint. */
    ADMIN_PAGE(20_006, "ApiVersions", Direction.RESPONSE),
    /** For {@code regent-health}: the damaged replicas, with their offsets. */
    HEALTH_DAMAGE(20_007, "ApiVersions", Direction.RESPONSE),
    /** For {@code regent-health}: the partitions that wait for all replicas, because a broker has lost its storage. */
    HEALTH_WAITING(20_008, "ApiVersions", Direction.RESPONSE),
    /** For {@code regent-health}: the version of Regent that the node runs. */
    NODE_VERSION(20_099, "ApiVersions", Direction.RESPONSE),
    /** For {@code regent-clock}: the broker's time of day. */
    TIME_OF_DAY(20_100, "ApiVersions", Direction.RESPONSE),
    /** For {@code regent-standby}: the broker still reads the coordinators' logs. */
    STANDBY_BEHIND(20_200, "ApiVersions", Direction.RESPONSE),
    /** The sender knows the controller's question before a handover. */
    HANDOVER_SUPPORT(20_400, "ApiVersions", Direction.BOTH),
    /** For {@code regent-clients}: the clients that the broker remembers. */
    CLIENTS_LISTING(20_500, "ApiVersions", Direction.RESPONSE),
    /** For {@code regent-clients}: there is no listing, because the caller may not describe the cluster. */
    CLIENTS_DENIED(20_501, "ApiVersions", Direction.RESPONSE),
    /** For {@code regent-clients}: there is no listing, because a disk of the broker has stalled. */
    CLIENTS_STALLED(20_502, "ApiVersions", Direction.RESPONSE),

    /** The leader resigns in favour of one of these brokers, and leaves the ISR unchanged. */
    SUCCESSOR_BROKERS(20_302, "AlterPartition", Direction.REQUEST),

    /** The partitions whose logs are damaged on this broker. */
    DAMAGED_LOGS(20_310, "DescribeLogDirs", Direction.RESPONSE),
    /** The reason why the copy to a future replica has stopped. */
    COPY_STOPPED(20_311, "DescribeLogDirs", Direction.RESPONSE),

    /** To a follower or a repair: the replica has removed tombstones or markers below this offset. */
    REMOVED_BELOW(20_002, "Fetch", Direction.RESPONSE),
    /** The follower's disk is short of space. */
    FOLLOWER_SHORT(20_300, "Fetch", Direction.REQUEST),
    /** Tells a follower that is short of space to keep fetching, because the ISR needs it. */
    FOLLOWER_NEEDED(20_301, "Fetch", Direction.RESPONSE),
    /** The follower's log is damaged. */
    FOLLOWER_DAMAGED(20_303, "Fetch", Direction.REQUEST),
    /** To a repair, beside KAFKA_STORAGE_ERROR: the replica has no bytes up to this offset. */
    MISSING_BELOW(20_304, "Fetch", Direction.RESPONSE),

    /** The controller suspects these brokers, so Kafka would still have them in its ISRs. */
    SUSPECTED_BROKERS(20_600, "LeaderAndIsr", Direction.REQUEST),

    // The numbers 20,305 and 20,306 of ListOffsets are retired. Never reuse them, because Regent 1.3.0 sends them.

    /** The sender's cleaner waits for the records below this offset. */
    WANTED_BELOW(20_000, "OffsetForLeaderEpoch", Direction.REQUEST),
    /** The records below this offset are committed, and flushed on the responding broker. */
    STORED_BELOW(20_001, "OffsetForLeaderEpoch", Direction.RESPONSE),

    /** The controller asks whether the successors of a leader are ready, and the leader responds for each. */
    HANDOVER_QUESTION(20_401, "StopReplica", Direction.BOTH);

    /** Says whether the request carries a tag, or its response, or both. */
    public enum Direction {
        REQUEST,
        RESPONSE,
        BOTH
    }

    private final int number;
    private final String request;
    private final Direction direction;

    RegentTag(int number, String request, Direction direction) {
        this.number = number;
        this.request = request;
        this.direction = direction;
    }

    public int number() {
        return number;
    }

    /** Returns the name of the request in Kafka's protocol. */
    public String request() {
        return request;
    }

    public Direction direction() {
        return direction;
    }
}
