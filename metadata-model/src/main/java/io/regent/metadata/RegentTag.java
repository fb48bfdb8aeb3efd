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
    HEALTH_STALL(20_000, "ApiVersions", Direction.RESPONSE, "0.10.0"),
    /** For {@code regent-health}, if no disk has stalled: what keeps partitions from taking writes, as sentences. */
    HEALTH_OBSTACLES(20_001, "ApiVersions", Direction.RESPONSE, "0.10.0"),
    /** For {@code regent-health}: the other problems, as sentences. */
    HEALTH_PROBLEMS(20_002, "ApiVersions", Direction.RESPONSE, "0.10.0"),
    /** For {@code regent-health}: the warnings, as sentences. */
    HEALTH_WARNINGS(20_003, "ApiVersions", Direction.RESPONSE, "0.10.0"),
    /**
     * For {@code regent-health}: all findings with their codes and values, and the replicas that are short of space.
     */
    HEALTH_VALUES(20_004, "ApiVersions", Direction.RESPONSE, "1.1.0"),
    /** For {@code regent-health}: the codes of what keeps the node from taking over as the controller. */
    CONTROLLER_OBSTACLES(20_005, "ApiVersions", Direction.RESPONSE, "1.1.0"),
    /** For {@code regent-health}: the URL of the node's admin endpoint. */
    ADMIN_PAGE(20_006, "ApiVersions", Direction.RESPONSE, "1.1.0"),
    /** For {@code regent-health}: the damaged replicas, with their offsets. */
    HEALTH_DAMAGE(20_007, "ApiVersions", Direction.RESPONSE, "1.2.0"),
    /** For {@code regent-health}: the version of Regent that the node runs. */
    NODE_VERSION(20_099, "ApiVersions", Direction.RESPONSE, "1.2.0"),
    /** For {@code regent-clock}: the broker's time of day. */
    TIME_OF_DAY(20_100, "ApiVersions", Direction.RESPONSE, "1.0.0"),
    /** For {@code regent-standby}: the broker still reads the coordinators' logs. */
    STANDBY_BEHIND(20_200, "ApiVersions", Direction.RESPONSE, "1.0.0"),
    /** The sender knows the controller's question before a handover. */
    HANDOVER_SUPPORT(20_400, "ApiVersions", Direction.BOTH, "1.2.0"),
    /** For {@code regent-clients}: the clients that the broker remembers. */
    CLIENTS_LISTING(20_500, "ApiVersions", Direction.RESPONSE, "1.2.0"),
    /** For {@code regent-clients}: there is no listing, because the caller may not describe the cluster. */
    CLIENTS_DENIED(20_501, "ApiVersions", Direction.RESPONSE, "1.2.0"),
    /** For {@code regent-clients}: there is no listing, because a disk of the broker has stalled. */
    CLIENTS_STALLED(20_502, "ApiVersions", Direction.RESPONSE, "1.2.0"),

    /** The leader resigns in favour of one of these brokers, and leaves the ISR unchanged. */
    SUCCESSOR_BROKERS(20_302, "AlterPartition", Direction.REQUEST, "1.1.0"),

    /** The partitions whose logs are damaged on this broker. */
    DAMAGED_LOGS(20_310, "DescribeLogDirs", Direction.RESPONSE, "1.2.0"),
    /** The reason why the copy to a future replica has stopped. */
    COPY_STOPPED(20_311, "DescribeLogDirs", Direction.RESPONSE, "1.2.0"),

    /** To a follower or a repair: the replica has removed tombstones or markers below this offset. */
    REMOVED_BELOW(20_002, "Fetch", Direction.RESPONSE, "1.0.0"),
    /** The follower's disk is short of space. */
    FOLLOWER_SHORT(20_300, "Fetch", Direction.REQUEST, "1.1.0"),
    /** The ISR cannot spare the follower, and producers wait, so it should copy what is left. */
    FOLLOWER_NEEDED(20_301, "Fetch", Direction.RESPONSE, "1.1.0"),
    /** The follower's log is damaged. */
    FOLLOWER_DAMAGED(20_303, "Fetch", Direction.REQUEST, "1.2.0"),
    /** To a repair, beside KAFKA_STORAGE_ERROR: the replica has no bytes up to this offset. */
    MISSING_BELOW(20_304, "Fetch", Direction.RESPONSE, "1.3.0"),

    /** The follower lacks records below this offset, and would copy a sound log again. */
    LACKING_BELOW(20_305, "ListOffsets", Direction.REQUEST, "1.3.0"),
    /** The leader knows of no damage in its log, which ends at this offset. */
    SOUND_BELOW(20_306, "ListOffsets", Direction.RESPONSE, "1.3.0"),

    /** The sender's cleaner waits for the records below this offset. */
    WANTED_BELOW(20_000, "OffsetForLeaderEpoch", Direction.REQUEST, "1.0.0"),
    /** The records below this offset are committed, and flushed on the responding broker. */
    STORED_BELOW(20_001, "OffsetForLeaderEpoch", Direction.RESPONSE, "1.0.0"),

    /** The controller asks whether the successors of a leader are ready, and the leader responds for each. */
    HANDOVER_QUESTION(20_401, "StopReplica", Direction.BOTH, "1.2.0");

    /** Says whether the request carries a tag, or its response, or both. */
    public enum Direction {
        REQUEST,
        RESPONSE,
        BOTH
    }

    private final int number;
    private final String request;
    private final Direction direction;
    private final String firstRelease;

    RegentTag(int number, String request, Direction direction, String firstRelease) {
        this.number = number;
        this.request = request;
        this.direction = direction;
        this.firstRelease = firstRelease;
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

    /** Returns the version of the first release that wrote this tag. */
    public String firstRelease() {
        return firstRelease;
    }
}
