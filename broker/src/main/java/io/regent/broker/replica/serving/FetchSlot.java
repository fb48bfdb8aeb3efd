package io.regent.broker.replica.serving;

import io.regent.broker.replica.FetchWatchers;
import io.regent.broker.replica.IdleSpell;
import io.regent.broker.replica.LeaderState;
import io.regent.broker.replica.Partition;
import java.util.Optional;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.storage.internals.log.FetchParams;

/**
 * One partition of a {@link FetchSet}: what the client wants, what it was last sent, and the subscription to the
 * partition's changes.
 *
 * <p>Guarded by the set's lock. The threads that change the partition use only the volatile fields.
 */
final class FetchSlot implements FetchWatchers.Watcher {

    /**
     * Nothing was sent yet, or an error or a divergence, whose offsets clients ignore. The next response includes the
     * partition.
     */
    private static final long NOT_SENT = -1;

    private final DueSlots queue;
    final FetchSet.Topic topic;

    /** Its topic is null while this broker does not know the topic id. */
    TopicIdPartition id;

    volatile FetchRequest.PartitionData wanted;

    /** Whether the follower has reported that its disk is short of space. */
    boolean isShort;

    /** Whether the follower has reported that its log is damaged. */
    boolean isDamaged;

    /** Slots are read in ascending order of this. */
    long rank;

    /** This and {@link #due} belong to {@link DueSlots}. */
    volatile boolean marked;

    boolean due;

    /** Why the present request may not read the partition, if so. */
    Errors refusal = Errors.NONE;

    /** What the last read found, until it is sent or discarded. */
    FetchResponseData.PartitionData data;

    /** Null unless the last read reached the log. */
    private volatile LogView view;

    /** Null unless the last request that read the partition was a follower's. */
    private IdleSpell idle;

    private boolean settled;
    private boolean subscribed;
    private boolean dropped;
    private long sentHighWatermark = NOT_SENT;
    private long sentLogStartOffset = NOT_SENT;

    FetchSlot(DueSlots queue, FetchSet.Topic topic, TopicIdPartition id, long rank) {
        this.queue = queue;
        this.topic = topic;
        this.id = id;
        this.rank = rank;
    }

    @Override
    public void check() {
        if (marked && queue.waiting == null) {
            return;
        }
        LogView last = view;
        if (last == null || last.isOutdated()) {
            queue.mark(this);
            // After the mark: a wait that begins later finds the slot marked.
            countFor(queue.waiting);
        }
    }

    @Override
    public void invalidate() {
        queue.mark(this);
    }

    void countFor(FetchWait wait) {
        LogView last = view;
        if (wait != null && last != null) {
            wait.count(this, last, wanted);
        }
    }

    /** Before a read, so that no later change is missed. @return whether the subscription is new */
    boolean subscribe(FetchWatchers watchers) {
        if (subscribed) {
            return false;
        }
        watchers.subscribe(id.topicPartition(), this);
        subscribed = true;
        return true;
    }

    /** @return whether it was subscribed */
    boolean unsubscribe(FetchWatchers watchers) {
        view = null;
        replaceIdleSpell(null);
        if (!subscribed) {
            return false;
        }
        watchers.unsubscribe(id.topicPartition(), this);
        subscribed = false;
        return true;
    }

    /** The client has forgotten the partition. */
    void drop() {
        dropped = true;
    }

    boolean isDropped() {
        return dropped;
    }

    void replaceIdleSpell(IdleSpell next) {
        if (idle != null) {
            idle.end();
        }
        idle = next;
    }

    void take(FetchReader.Read read, FetchParams params) {
        data = read.data();
        LogView found = read.view();
        view = found;
        settled = found != null
                && !found.withheld()
                && found.end() == wanted.fetchOffset
                && bytes() == 0
                && (!params.isFromFollower() || rests(found.partition(), params.replicaId));
    }

    private boolean rests(Partition partition, int follower) {
        Optional<LeaderState> leader = partition.leaderState();
        return leader.isPresent() && leader.get().restsIn(follower, idle);
    }

    /** The partition of the last read, which must have found records. */
    Partition partition() {
        return view.partition();
    }

    int bytes() {
        return FetchResponse.recordsSize(data);
    }

    int backlogBytes() {
        LogView last = view;
        return last == null || last.withheld() || wanted.fetchOffset >= last.end()
                ? bytes()
                : Math.max(bytes(), last.backlogBytes());
    }

    /** Whether the last read found a reason to respond at once, however little data there is. */
    boolean isUrgent() {
        return view == null && refusal == Errors.NONE;
    }

    /** Whether there is no reason to read again before the partition or the request changes. */
    boolean isSettled() {
        return settled;
    }

    /** Whether the response has to include what the last read found. */
    boolean hasNews() {
        return !hasOffsets()
                || bytes() > 0
                || sentHighWatermark != data.highWatermark()
                || sentLogStartOffset != data.logStartOffset();
    }

    /** Whether the client takes over the offsets of the last read, which it does not beside an error. */
    private boolean hasOffsets() {
        return view != null && data.errorCode() == Errors.NONE.code();
    }

    /** The next response includes the partition in any case. */
    void forgetSent() {
        sentHighWatermark = NOT_SENT;
    }

    void markSent() {
        sentHighWatermark = hasOffsets() ? data.highWatermark() : NOT_SENT;
        sentLogStartOffset = data.logStartOffset();
    }
}
