package io.regent.admin.connect;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.regent.broker.group.outline.CoordinatorClient;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A command asks all brokers, and broker 2 keeps its connection open without a response. */
class SlowBrokerTest {
    private final CountDownLatch resumed = new CountDownLatch(1);
    private final AtomicInteger heldRequests = new AtomicInteger();
    private final AtomicInteger checks = new AtomicInteger();
    private volatile boolean isDeclaredDead;

    @AutoClose
    private FakeBroker first;

    @AutoClose
    private FakeBroker slow;

    @AutoClose
    private ClusterClient cluster;

    @BeforeEach
    void connect() throws IOException {
        first = new FakeBroker(1, this::respond);
        slow = new FakeBroker(2, this::respond);
        cluster = first.connect(Duration.ofSeconds(30));
    }

    @AfterEach
    void resume() {
        resumed.countDown();
    }

    @Test
    void theCommandGoesOnWithoutABrokerThatIsDeclaredDead() {
        isDeclaredDead = true;

        assertThat(cluster.askAll(CoordinatorClient::list, "list")).containsOnlyKeys(1);
    }

    @Test
    void theCommandWaitsForABrokerThatStaysInTheCluster() {
        assertThat(cluster.askAll(CoordinatorClient::list, "list")).containsOnlyKeys(1, 2);
        assertThat(heldRequests).hasValue(1);
    }

    private ApiMessage respond(FakeBroker broker, AbstractRequest request) {
        return switch (request.apiKey()) {
            case API_VERSIONS -> FakeBroker.versions();
            case METADATA -> metadata();
            case LIST_GROUPS -> {
                if (broker == slow) {
                    heldRequests.incrementAndGet();
                    Uninterruptibles.awaitUninterruptibly(resumed);
                }
                yield new ListGroupsResponseData();
            }
            default -> throw new UnsupportedOperationException(request.apiKey().name);
        };
    }

    /** A broker that stays in the cluster responds once the command has checked on it twice. */
    private MetadataResponseData metadata() {
        boolean isHolding = heldRequests.get() > 0;
        var metadata = new MetadataResponseData().setClusterId("one");
        metadata.brokers().add(first.node());
        if (!isHolding || !isDeclaredDead) {
            metadata.brokers().add(slow.node());
        }
        if (isHolding && !isDeclaredDead && checks.incrementAndGet() == 2) {
            resumed.countDown();
        }
        return metadata;
    }
}
