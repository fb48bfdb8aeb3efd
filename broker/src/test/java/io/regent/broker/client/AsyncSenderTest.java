package io.regent.broker.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.broker.coordination.FakePeer;
import io.regent.broker.replica.control.TestBroker;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Requests to other brokers over real sockets. */
class AsyncSenderTest {
    /** Longer than the test waits for anything. */
    private static final int TIMEOUT_MS = 300_000;

    private static final Duration SOON = Duration.ofSeconds(20);

    @AutoClose
    private final FakePeer peer = new FakePeer(2);

    @AutoClose
    private final AsyncSender sender = new AsyncSender("test", TestBroker.OUTGOING, TIMEOUT_MS);

    @Test
    void aHostNameThatIsSlowToResolveDelaysNoOtherBroker() {
        CompletableFuture<Void> resolving = new CompletableFuture<>();
        CompletableFuture<Void> resolved = new CompletableFuture<>();
        Node slow = new Node(3, peer.node().host(), peer.node().port()) {
            @Override
            public String host() {
                resolving.complete(null);
                resolved.join();
                return super.host();
            }
        };
        CompletableFuture<AbstractResponse> delayed = send(slow);
        try {
            assertThat(resolving).succeedsWithin(SOON);
            assertThat(send(peer.node())).succeedsWithin(SOON);
        } finally {
            resolved.complete(null);
        }
        assertThat(delayed).succeedsWithin(SOON);
    }

    @Test
    void theNextRequestDoesNotWaitForACancelledOne() {
        peer.hold();
        CompletableFuture<AbstractResponse> hanging = send(peer.node());
        await().atMost(SOON).until(() -> peer.received.size() == 1);

        hanging.cancel(false);
        CompletableFuture<AbstractResponse> next = send(peer.node());

        await().atMost(SOON).until(() -> peer.received.size() == 2);
        await().atMost(SOON).until(() -> !peer.received.getFirst().isConnected());
        peer.release();
        assertThat(next).succeedsWithin(SOON);
    }

    @Test
    void aHostThatCannotBeResolvedFailsTheRequestBeforeItsTimeout() {
        // A malformed literal is rejected without a DNS query.
        assertThat(send(new Node(3, "[malformed]", 9092)))
                .failsWithin(SOON)
                .withThrowableThat()
                .withCauseInstanceOf(IOException.class);
    }

    @Test
    void anUnsupportedRequestLeavesTheConnectionOpen() {
        CompletableFuture<AbstractResponse> first = send(peer.node());
        CompletableFuture<AbstractResponse> unsupported =
                sender.send(peer.node(), new WriteTxnMarkersRequest.Builder(Short.MAX_VALUE, List.of()));
        CompletableFuture<AbstractResponse> next = send(peer.node());

        assertThat(unsupported)
                .failsWithin(SOON)
                .withThrowableThat()
                .withCauseInstanceOf(UnsupportedVersionException.class);
        assertThat(List.of(first, next))
                .allSatisfy(response -> assertThat(response).succeedsWithin(SOON));
        assertThat(peer.received.getFirst().isConnected()).isTrue();
    }

    @Test
    void closingFailsAllRequests() throws Exception {
        peer.hold();
        CompletableFuture<AbstractResponse> inFlight = send(peer.node());
        CompletableFuture<AbstractResponse> queued = send(peer.node());
        await().atMost(SOON).until(() -> peer.received.size() == 1);

        sender.close();

        assertThat(List.of(inFlight, queued, send(peer.node())))
                .allSatisfy(response -> assertThat(response)
                        .failsWithin(SOON)
                        .withThrowableThat()
                        .withCauseInstanceOf(IOException.class));
    }

    private CompletableFuture<AbstractResponse> send(Node to) {
        return sender.send(to, new WriteTxnMarkersRequest.Builder((short) 1, List.of()));
    }
}
