package io.regent.broker.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.network.TrafficLimits.ServedRequest;
import io.regent.broker.network.transport.SocketTransport;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A client that exceeds its quota (KIP-219). */
@Tag("thorough")
class ThrottleTest {
    private static final int THROTTLE_MS = 300;

    /** Throttles the first request, and each new connection of a flood. */
    private static TrafficLimits limits(int requestThrottleMs, int connectionThrottleMs) {
        return new TrafficLimits() {
            @Override
            public int throttleMs(ServedRequest served) {
                return served.request().header().correlationId() == 0 ? requestThrottleMs : 0;
            }

            @Override
            public int connectionThrottleMs(InetAddress address) {
                return connectionThrottleMs;
            }
        };
    }

    @Test
    void theNextRequestIsHandledAfterTheThrottleTime() throws IOException {
        List<Long> handledNs = new CopyOnWriteArrayList<>();
        RequestHandler handler = request -> {
            handledNs.add(System.nanoTime());
            request.reply(RequestOrderTest.noGroups());
        };
        try (TestServer server =
                        new TestServer(SocketTransport.preferred(), handler, Map.of(), limits(THROTTLE_MS, 0));
                TestClient client = server.connect()) {
            RequestHeader first = client.send(RequestOrderTest.listGroups(), 0);
            RequestHeader second = client.send(RequestOrderTest.listGroups(), 1);
            AbstractResponse response = client.receive(first);
            assertThat(response.throttleTimeMs()).isEqualTo(THROTTLE_MS);

            assertThat(client.receive(second).throttleTimeMs()).isZero();

            assertThat(handledNs.get(1) - handledNs.get(0))
                    .isGreaterThan(TimeUnit.MILLISECONDS.toNanos(THROTTLE_MS - 50));
        }
    }

    @Test
    void theResponseComesAtOnceAndOtherConnectionsAreServedMeanwhile() throws IOException {
        RequestHandler handler = request -> request.reply(RequestOrderTest.noGroups());
        try (TestServer server = new TestServer(SocketTransport.preferred(), handler, Map.of(), limits(60_000, 0));
                TestClient throttled = server.connect();
                TestClient other = server.connect()) {
            assertThat(throttled.call(RequestOrderTest.listGroups(), 0).throttleTimeMs())
                    .isEqualTo(60_000);

            assertThat(other.call(RequestOrderTest.listGroups(), 1).throttleTimeMs())
                    .isZero();
        }
    }

    @Test
    void theTimeAndTheBytesOfARequestAreCounted() throws IOException {
        List<TrafficLimits.ServedRequest> counted = new CopyOnWriteArrayList<>();
        TrafficLimits limits = new TrafficLimits() {
            @Override
            public int throttleMs(ServedRequest served) {
                counted.add(served);
                return 0;
            }

            @Override
            public int connectionThrottleMs(InetAddress address) {
                return 0;
            }
        };
        RequestHandler handler = request -> request.reply(RequestOrderTest.noGroups());
        try (TestServer server = new TestServer(SocketTransport.preferred(), handler, Map.of(), limits);
                TestClient client = server.connect()) {
            client.call(RequestOrderTest.listGroups(), 0);
        }
        assertThat(counted).singleElement().satisfies(one -> {
            assertThat(one.handledNanos()).isPositive();
            assertThat(one.requestBytes()).isPositive();
        });
    }

    @Test
    void aConnectionTooManyIsHeldAndThenClosed() throws IOException {
        RequestHandler handler = request -> request.reply(RequestOrderTest.noGroups());
        try (TestServer server =
                new TestServer(SocketTransport.preferred(), handler, Map.of(), limits(0, THROTTLE_MS))) {
            long beganNs = System.nanoTime();
            try (TestClient client = server.connect()) {
                assertThat(client.isClosedByServer()).isTrue();
            }
            assertThat(System.nanoTime() - beganNs).isGreaterThan(TimeUnit.MILLISECONDS.toNanos(THROTTLE_MS / 2));
        }
    }
}
