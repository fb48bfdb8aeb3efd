package io.regent.broker.replica;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.FencedLeaderEpochException;

/**
 * Lets one fetcher thread at a time write to a replica. The leader epoch cannot tell two threads apart, since a
 * partition also moves between them within an epoch: when num.replica.fetchers or the leader's address changes.
 *
 * <p>Assignments to fetchers have rising numbers. The first step of an assignment waits for a step that is under way,
 * shuts out all earlier assignments, and only then reads the log's end. So no other thread can undo a position that it
 * reports to the leader. The thread that assigns partitions never takes this lock, and so never waits for a disk.
 */
public final class FetcherFence {
    @GuardedBy("this")
    private long newestAssignment;

    @GuardedBy("this")
    private int begunLeaderEpoch = -1;

    /** @throws FencedLeaderEpochException if a later assignment has taken a step */
    public synchronized <T> T step(long assignment, Supplier<T> work) {
        if (assignment < newestAssignment) {
            throw new FencedLeaderEpochException("Another fetcher has taken the partition over");
        }
        newestAssignment = assignment;
        return work.get();
    }

    /** Runs the preparation unless a fetcher has completed it in this leader epoch. Called within a step. */
    public synchronized void prepareOnce(int leaderEpoch, Runnable preparation) {
        if (leaderEpoch != begunLeaderEpoch) {
            preparation.run();
            begunLeaderEpoch = leaderEpoch;
        }
    }
}
