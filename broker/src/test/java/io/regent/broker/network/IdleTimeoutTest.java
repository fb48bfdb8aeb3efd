package io.regent.broker.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.broker.log.LogSlice;
import io.regent.broker.log.TestSegment;
import io.regent.broker.network.transport.SocketTransport;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("thorough")
class IdleTimeoutTest {
    private static final Map<String, String> SETTINGS =
            Map.of("connections.max.idle.ms", "1000", "socket.send.buffer.bytes", "16384");
    private static final int PIECE_BYTES = 32 * 1024;
    private static final int PIECES = 50;
    /** All pieces together take more than twice the idle time. */
    private static final int PAUSE_MS = 50;

    private static final short FETCH_VERSION = 12;

    @TempDir
    Path directory;

    static Stream<SocketTransport> transports() {
        return TestServer.transports();
    }

    @ParameterizedTest
    @MethodSource("transports")
    void aConsumerThatReadsOneResponseForLongerThanTheIdleTimeGetsAllOfIt(SocketTransport transport)
            throws IOException {
        try (TestSegment file = segment();
                TestServer server =
                        new TestServer(transport, request -> request.reply(response(file.all())), SETTINGS);
                TestClient consumer = new TestClient(server.port(), PIECE_BYTES)) {
            consumer.send(fetch(), 1);
            AtomicInteger pieces = new AtomicInteger();
            await().atMost(Duration.ofSeconds(30))
                    .pollInterval(Duration.ofMillis(PAUSE_MS))
                    .until(() -> {
                        consumer.skip(PIECE_BYTES);
                        return pieces.incrementAndGet() == PIECES;
                    });
        }
    }

    @ParameterizedTest
    @MethodSource("transports")
    void aHalfClosedConsumerThatStopsReadingIsClosed(SocketTransport transport) throws IOException {
        try (TestSegment file = segment();
                TestServer server =
                        new TestServer(transport, request -> request.reply(response(file.all())), SETTINGS);
                TestClient consumer = new TestClient(server.port(), PIECE_BYTES)) {
            consumer.send(fetch(), 1);
            consumer.shutdownOutput();
            consumer.skip(PIECE_BYTES);
            await().until(() -> server.connections() == 0);
        }
    }

    @Test
    void aThrottledProducerWithoutAcksIsNotIdleWhileItsRequestsAreHandled() throws IOException {
        TrafficLimits throttling = new TrafficLimits() {
            @Override
            public int throttleMs(ServedRequest served) {
                return PAUSE_MS;
            }

            @Override
            public int connectionThrottleMs(InetAddress address) {
                return 0;
            }
        };
        AtomicInteger handled = new AtomicInteger();
        RequestHandler handler = request -> {
            handled.incrementAndGet();
            request.replyNothing();
        };
        AbstractRequest produce = RequestOrderTest.produce((short) 0);
        try (TestServer server = new TestServer(SocketTransport.preferred(), handler, SETTINGS, throttling);
                TestClient producer = server.connect()) {
            producer.sendRaw(
                    TestClient.framed(produce, new RequestHeader(ApiKeys.PRODUCE, produce.version(), "", 0), PIECES));
            producer.shutdownOutput();
            assertThat(producer.isClosedByServer()).isTrue();
            assertThat(handled).hasValue(PIECES);
        }
    }

    private TestSegment segment() throws IOException {
        TestSegment file = new TestSegment(directory);
        file.file()
                .append(MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[PIECES * PIECE_BYTES])));
        return file;
    }

    private static FetchRequest fetch() {
        return FetchRequest.Builder.forConsumer(FETCH_VERSION, 500, 1, new LinkedHashMap<>())
                .build(FETCH_VERSION);
    }

    private static FetchResponse response(LogSlice records) {
        TopicIdPartition partition = new TopicIdPartition(Uuid.ZERO_UUID, 0, "orders");
        return FetchResponse.of(
                Errors.NONE, 0, 0, new LinkedHashMap<>(Map.of(partition, new PartitionData().setRecords(records))));
    }
}
