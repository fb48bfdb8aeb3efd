package io.regent.admin.reading;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class LatestTest {
    private final List<CompletableFuture<String>> requests = new ArrayList<>();
    private final AtomicLong nowMs = new AtomicLong();
    private final Latest<String> latest = new Latest<>(
            () -> {
                requests.add(new CompletableFuture<>());
                return requests.getLast();
            },
            nowMs::get);

    private void readAndRespond(String value) {
        CompletableFuture<Optional<String>> read = latest.read();
        requests.getLast().complete(value);
        assertThat(read.join()).contains(value);
    }

    @Test
    void theFirstRequestWaitsForTheFirstReading() {
        readAndRespond("moving");
    }

    @Test
    void withoutAResponseTheValueIsNotKnownAndNoSecondRequestIsSent() {
        assertThat(latest.read().join()).isEmpty();
        nowMs.addAndGet(Latest.STEADY.intervalMs());
        assertThat(latest.read().join()).isEmpty();
        assertThat(requests).hasSize(1);
    }

    @Test
    void aValueOutlastsAFailedRefreshButOnlyForAFewSeconds() {
        readAndRespond("none");
        nowMs.set(Latest.STEADY.maxAgeMs());
        CompletableFuture<Optional<String>> read = latest.read();
        requests.getLast().completeExceptionally(new IOException("no controller"));
        assertThat(read.join()).contains("none");

        nowMs.incrementAndGet();
        assertThat(latest.read().join()).isEmpty();
    }
}
