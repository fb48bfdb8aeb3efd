package io.regent.zk.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RetryTest {

    /** The virtual times after which a retried task has run. */
    private static List<Long> runsMs(boolean reconnects) {
        try (SimulatedZkEnvironment zk = new SimulatedZkEnvironment(1)) {
            ZkSession session = zk.session("retrying");
            SessionThread thread = session.thread();
            long startMs = thread.nowMs();
            List<Long> runsMs = new ArrayList<>();
            Retry.schedule(session, () -> runsMs.add(thread.nowMs() - startMs));
            if (reconnects) {
                zk.withoutConnection(session, () -> {});
            }
            zk.await(() -> thread.nowMs() > startMs + 3 * ZkSession.RETRY_MS);
            return runsMs;
        }
    }

    @Test
    void aReconnectRunsTheTaskEarlyAndOnlyOnce() {
        assertThat(runsMs(true)).singleElement().matches(ms -> ms < ZkSession.RETRY_MS);
    }

    @Test
    void withoutAReconnectTheTaskWaitsForTheDelay() {
        assertThat(runsMs(false)).singleElement().matches(ms -> ms >= ZkSession.RETRY_MS);
    }
}
