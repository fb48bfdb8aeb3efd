package io.regent.broker.standby;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TakeoverWaitsTest {
    private final Map<Long, Runnable> timers = new HashMap<>();
    private final TakeoverWaits waits = new TakeoverWaits(delayMs -> task -> timers.put(delayMs, task));

    @Test
    void requestsWaitThroughTheElectionAndTheLoadAndKeepTheirOrder() {
        List<String> served = new ArrayList<>();
        waits.resigned(0);
        var early = waits.await(0).thenRun(() -> served.add("early"));
        var late = early.thenCompose(done -> waits.await(0)).thenRun(() -> served.add("during the release"));
        waits.elected(0);
        var loading = waits.await(0).thenRun(() -> served.add("during the load"));
        timers.get(TakeoverWaits.ELECTION_WAIT_MS).run();
        assertThat(served).isEmpty();

        waits.loadEnded(0);
        assertThat(CompletableFuture.allOf(late, loading, waits.await(0))).isDone();
        assertThat(served).containsExactly("early", "during the load", "during the release");
    }

    @Test
    void aFollowerThatIsNotElectedStopsWaitingForAWhile() {
        waits.resigned(0);
        var request = waits.await(0);
        timers.get(TakeoverWaits.ELECTION_WAIT_MS).run();
        assertThat(request).isDone();
        assertThat(waits.await(0)).isDone();

        timers.get(TakeoverWaits.REDIRECT_MS).run();
        assertThat(waits.await(0)).isNotDone();
    }

    @Test
    void aLongLoadEndsTheWait() {
        waits.elected(0);
        var request = waits.await(0);
        timers.get(TakeoverWaits.LOAD_WAIT_MS).run();
        assertThat(request).isDone();
    }

    @Test
    void nothingWaitsWithoutAReplicaOrAfterAResignation() {
        assertThat(waits.await(0)).isDone();
        waits.elected(0);
        var request = waits.await(0);
        waits.resigned(0);
        assertThat(request).isDone();
        assertThat(waits.await(0)).isDone();
    }

    @Test
    void tooManyRequestsEndTheWait() {
        waits.elected(0);
        assertThat(Stream.generate(() -> waits.await(0))
                        .limit(TakeoverWaits.MAX_WAITING + 1L)
                        .toList())
                .allMatch(CompletableFuture::isDone);
    }
}
