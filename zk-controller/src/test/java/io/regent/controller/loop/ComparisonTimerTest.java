package io.regent.controller.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.controller.core.event.Event;
import io.regent.metadata.LogEnd;
import io.regent.metadata.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ComparisonTimerTest {
    private static final long TIMEOUT_MS = 30_000;

    private final VirtualTimers timers = new VirtualTimers();
    private final List<Event> events = new ArrayList<>();
    private final ComparisonTimer timer = new ComparisonTimer(TIMEOUT_MS, timers::after, events::add);

    @Test
    void smallResponsesDoNotDelayTheTimeout() {
        timer.start(7);
        timers.pass(TIMEOUT_MS - 1);
        timer.observe(response(ComparisonTimer.BULK_LOGS - 1));
        assertThat(events).isEmpty();

        timers.pass(1);

        assertThat(events).containsExactly(new Event.ComparisonsTimedOut(7));
    }

    @Test
    void theTimeoutWaitsUntilBulkResponsesHaveStopped() {
        Event bulk = response(ComparisonTimer.BULK_LOGS);
        timer.start(7);
        for (long ms = 0; ms < 3 * TIMEOUT_MS; ms += 1_000) {
            timers.pass(1_000);
            timer.observe(bulk);
        }
        assertThat(events).isEmpty();

        timers.pass(2 * ComparisonTimer.NEXT_PART_MS);

        assertThat(events).containsExactly(new Event.ComparisonsTimedOut(7));
    }

    private static Event response(int logs) {
        SortedMap<PartitionId, LogEnd> ends = new TreeMap<>();
        for (int number = 0; number < logs; number++) {
            ends.put(new PartitionId("orders", number), new LogEnd(0, 1));
        }
        return new Event.LogEndsReceived(1, 1, 7, ends);
    }
}
