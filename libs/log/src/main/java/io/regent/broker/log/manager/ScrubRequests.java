package io.regent.broker.log.manager;

import io.regent.broker.log.LogDamage;
import io.regent.broker.log.PartitionLog;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.function.BiPredicate;
import org.apache.kafka.common.utils.Time;

/**
 * Serves the {@linkplain LogDamage#requestScan requests} of logs to be verified. Readers repeat a request as long as
 * its cause lasts, so a log that has not changed since its last one waits, each time twice as long. Used by one thread.
 */
final class ScrubRequests {
    private static final long FIRST_PAUSE_MS = 1_000;
    private static final long MAX_PAUSE_MS = 600_000;

    /** @param changes the log's {@code ChangeCounter.count} before it was scrubbed */
    private record Served(long changes, long endMs, long pauseMs) {}

    private final Time time;
    private final BiPredicate<PartitionLog, LogDamage.ScanRequest> scrubber;
    private final Map<PartitionLog, Served> served = new WeakHashMap<>();

    /** @param scrubber returns false if it has failed */
    ScrubRequests(Time time, BiPredicate<PartitionLog, LogDamage.ScanRequest> scrubber) {
        this.time = time;
        this.scrubber = scrubber;
    }

    /** Serves the log's request, and returns when to call again even without a new one, or {@link Long#MAX_VALUE}. */
    long serve(PartitionLog log) {
        long nowMs = time.hiResClockMs();
        long changes = log.store().changes().count();
        Optional<Served> last = Optional.ofNullable(served.get(log))
                .filter(before -> before.changes() == changes && nowMs - before.endMs() < 2 * MAX_PAUSE_MS);
        long dueMs = last.map(before -> before.endMs() + before.pauseMs()).orElse(nowMs);
        if (nowMs < dueMs) {
            return dueMs;
        }
        log.damage().takeScanRequest().ifPresent(request -> {
            if (!scrubber.test(log, request) && log.store().status().isReadable()) {
                log.damage().requestScan(request.firstOffset(), request.endOffset());
            }
            long pauseMs = last.map(before -> Math.min(2 * before.pauseMs(), MAX_PAUSE_MS))
                    .orElse(FIRST_PAUSE_MS);
            served.put(log, new Served(changes, time.hiResClockMs(), pauseMs));
        });
        return Long.MAX_VALUE;
    }
}
