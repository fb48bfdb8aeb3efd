package io.regent.broker.txn;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class ProducerIdsTest {
    private final List<CompletableFuture<ProducerIds.Block>> requests = new ArrayList<>();
    private final ProducerIds ids = new ProducerIds(() -> {
        requests.add(new CompletableFuture<>());
        return requests.getLast();
    });

    @Test
    void theFirstBlockIsReservedOnceAndAgainOnlyAfterAFailure() {
        ids.reserveFirst();
        ids.reserveFirst();
        requests.getLast().completeExceptionally(new TimeoutException());
        ids.reserveFirst();
        requests.getLast().complete(new ProducerIds.Block(1000, 1999));
        ids.reserveFirst();

        assertThat(ids.next()).isCompletedWithValue(1000L);
        ids.reserveFirst();
        assertThat(requests).hasSize(2);
    }
}
