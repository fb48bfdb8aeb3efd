package io.regent.admin.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.regent.admin.common.CommandFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.internals.KafkaFutureImpl;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A command waits for results that the admin client delivers late, or never. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LostResponseTest {

    @Test
    void resultsThatNeverComeShareOneBoundAndTheNextRequestGetsItsOwn() throws IOException {
        try (FakeBroker broker = new FakeBroker(1, LostResponseTest::respond);
                ClusterClient cluster = connectWithShortTimeout(broker)) {
            var _ = cluster.admin();
            for (int topic = 0; topic < 100; topic++) {
                assertThatThrownBy(() -> cluster.await(new KafkaFutureImpl<String>(), "create the topic"))
                        .isInstanceOf(CommandFailure.class)
                        .hasMessageStartingWith("cannot create the topic: no response within 1");
            }
            assertThat(cluster.awaitOptional(new KafkaFutureImpl<String>())).isEmpty();

            var unusedAgain = cluster.admin();
            KafkaFutureImpl<String> slow = new KafkaFutureImpl<>();
            CompletableFuture.delayedExecutor(200, TimeUnit.MILLISECONDS).execute(() -> slow.complete("created"));
            assertThat(cluster.await(slow, "create the topic")).isEqualTo("created");
        }
    }

    /** The short timeout also limits connecting, so a busy machine may need several attempts. */
    private static ClusterClient connectWithShortTimeout(FakeBroker broker) {
        return await().atMost(Duration.ofSeconds(60))
                .ignoreException(CommandFailure.class)
                .until(() -> broker.connect(Duration.ofSeconds(1)), Objects::nonNull);
    }

    private static ApiMessage respond(FakeBroker broker, AbstractRequest request) {
        var metadata = new MetadataResponseData().setClusterId("one");
        metadata.brokers().add(broker.node());
        return request.apiKey() == ApiKeys.API_VERSIONS ? FakeBroker.versions() : metadata;
    }
}
