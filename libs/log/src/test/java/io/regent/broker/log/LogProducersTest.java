package io.regent.broker.log;

import static io.regent.broker.log.LogFixture.append;
import static io.regent.broker.log.LogFixture.config;
import static io.regent.broker.log.LogFixture.idempotent;
import static io.regent.broker.log.LogFixture.record;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogProducersTest {

    /** The gauge ProducerIdCount reads every log of the broker. */
    @Test
    void producersAreCountedWhileAnotherThreadHoldsTheLockOfTheLog(@TempDir Path logDir) {
        PartitionLog log = new LogFixture(logDir).open(config());
        append(log, idempotent(7, 0, 0, record("a", "value")));
        append(log, idempotent(8, 0, 0, record("b", "value")));
        CompletableFuture<Integer> counted = new CompletableFuture<>();
        PausingSegment.firstOf(log)
                .beforeIndex(() -> await().until(counted.completeAsync(log.producers()::count)::isDone));

        append(log, "appended under the lock");

        assertThat(counted).isCompletedWithValue(2);
    }
}
