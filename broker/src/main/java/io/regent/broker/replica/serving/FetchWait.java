package io.regent.broker.replica.serving;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.regent.broker.replica.FetchWatchers;
import io.regent.broker.replica.ReplicationThrottles;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.server.util.timer.TimerTask;
import org.apache.kafka.storage.internals.log.FetchParams;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A Fetch that waits for fetch.min.bytes, for an error to report, or for its timeout. Any thread may call it. */
public final class FetchWait extends TimerTask {

    private static final Logger LOG = LoggerFactory.getLogger(FetchWait.class);

    private final FetchParams params;
    private final FetchWatchers watchers;
    private final ReplicationThrottles throttles;
    private final int partitions;
    private final Executor executor;
    private final Consumer<FetchWait> respond;

    /**
     * The bytes available in each partition. Most waits end with the first bytes, so the map is null until it is
     * needed.
     */
    @GuardedBy("this")
    private Map<FetchSlot, Integer> bytesBySlot;

    @GuardedBy("this")
    private long bytes;

    private volatile boolean ended;

    FetchWait(
            FetchParams params,
            long timeoutMs,
            FetchWatchers watchers,
            ReplicationThrottles throttles,
            int partitions,
            Executor executor,
            Consumer<FetchWait> respond) {
        super(timeoutMs);
        this.params = params;
        this.watchers = watchers;
        this.throttles = throttles;
        this.partitions = partitions;
        this.executor = executor;
        this.respond = respond;
    }

    /** Registers the wait. Call it once, before passing the wait to another thread. */
    synchronized void begin() {
        watchers.waitBegan(this, partitions);
    }

    /** Records how many bytes a partition has available, and ends the wait once the total reaches fetch.min.bytes. */
    void count(FetchSlot slot, LogView view, FetchRequest.PartitionData wanted) {
        if (ended) {
            return;
        }
        OptionalInt available = view.availableBytes(params, wanted, throttles);
        if (available.isEmpty() || isEnoughWith(slot, available.getAsInt())) {
            end();
        }
    }

    private boolean isEnoughWith(FetchSlot slot, int available) {
        if (available == 0 || available >= params.minBytes) {
            return available > 0;
        }
        synchronized (this) {
            if (bytesBySlot == null) {
                bytesBySlot = new HashMap<>();
            }
            // Keep the larger value, because a thread with an older measurement may arrive later.
            int counted = bytesBySlot.getOrDefault(slot, 0);
            bytes += bytesBySlot.merge(slot, available, Math::max) - counted;
            return bytes >= params.minBytes;
        }
    }

    /** Ends the wait and sends the response on the executor, even without data. Further calls do nothing. */
    public void end() {
        synchronized (this) {
            if (ended) {
                return;
            }
            ended = true;
        }
        watchers.waitEnded(this, partitions);
        try {
            executor.execute(() -> respond.accept(this));
        } catch (RejectedExecutionException e) {
            LOG.debug("A fetch gets no response, since its listener has stopped", e);
        }
    }

    public boolean hasEnded() {
        return ended;
    }

    /** Called by the timer when the wait times out. */
    @Override
    public void run() {
        end();
    }
}
