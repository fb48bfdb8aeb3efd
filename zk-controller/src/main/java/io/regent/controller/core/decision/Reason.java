package io.regent.controller.core.decision;

/** Why a partition's state changed, for the log and the timeline. */
public enum Reason {
    NEW_PARTITION("new partition: elected the first live replica"),
    LEADER_GONE("the leader is offline: elected the first live replica in the ISR"),
    LEADER_BACK("the partition had no leader: elected the first live replica in the ISR"),
    LOGS_COMPARED(
            "the last member of the ISR did not start from a clean shutdown: elected it, or a replica that has all of its log and more"),
    UNCLEAN(
            "unclean election: elected the first live replica, or one that has all of its log and more; records may be lost"),
    NO_ELIGIBLE_REPLICA("no live replica is eligible to lead"),
    FOLLOWER_GONE("a follower is offline: removed it from the ISR"),
    FOLLOWER_RESTARTED("a follower restarted: bumped the leader epoch to fence a pending request to add it to the ISR"),
    LEADER_REGISTERED("the leader has registered again: bumped the leader epoch so that followers fetch from it"),
    PREFERRED("elected the preferred replica"),
    MAINTENANCE("the leader is in maintenance: elected another replica in the ISR"),
    RESIGNED("the leader is short of disk space or has a damaged log: elected a replica in the ISR that it named"),
    CONTROLLED_SHUTDOWN("controlled shutdown: the broker gives up leadership and leaves the ISR"),
    REASSIGNING("a reassignment is in progress"),
    REASSIGNED("the reassignment is complete: dropped the removed replicas"),
    ISR_CHANGED("the leader changed the ISR"),
    LEADER_BEHIND("the leader had a stale partition epoch: bumped the leader epoch"),
    ISR_CHANGE_REFUSED("refused the leader's change of the ISR: bumped the leader epoch so that the leader drops it"),
    ISR_UNCONFIRMED(
            "a follower is offline or restarted: bumped the leader epoch, as the leader may have added it to the ISR"),
    ISR_REPAIRED("removed brokers that are not replicas from the ISR");

    private final String text;

    Reason(String text) {
        this.text = text;
    }

    @Override
    public String toString() {
        return text;
    }
}
