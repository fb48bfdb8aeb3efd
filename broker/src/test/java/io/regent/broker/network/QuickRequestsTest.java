package io.regent.broker.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.yammer.metrics.core.Gauge;
import com.yammer.metrics.core.Meter;
import io.regent.broker.network.transport.SocketTransport;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Produce requests that are handled on the thread that has read them, from pooled memory. */
@Tag("thorough")
class QuickRequestsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Map<String, String> ONE_LOOP = Map.of("num.network.threads", "1");

    private static RequestHandler quick(RequestHandler handler) {
        return new RequestHandler() {
            @Override
            public void handle(Request request) {
                handler.handle(request);
            }

            @Override
            public boolean isQuick(ApiKeys key) {
                return key == ApiKeys.PRODUCE;
            }
        };
    }

    private static byte[] value(int seed, int bytes) {
        byte[] value = new byte[bytes];
        new Random(seed).nextBytes(value);
        return value;
    }

    private static RequestHeader send(TestClient client, String topic, byte[] value, int correlationId)
            throws IOException {
        ProduceRequestData data = new ProduceRequestData().setAcks((short) 1);
        data.topicData()
                .add(new TopicProduceData()
                        .setName(topic)
                        .setPartitionData(List.of(new PartitionProduceData()
                                .setRecords(MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(value))))));
        ProduceRequest request = ProduceRequest.forCurrentMagic(data).build();
        RequestHeader header = new RequestHeader(ApiKeys.PRODUCE, request.version(), "producer", correlationId);
        client.sendRaw(TestClient.framed(request, header, 1));
        return header;
    }

    private static TopicProduceData topicOf(Request request) {
        return request.body(ProduceRequest.class).data().topicData().iterator().next();
    }

    private static void acknowledge(Request request) {
        request.reply(new ProduceResponse(new ProduceResponseData()));
    }

    @ParameterizedTest
    @CsvSource({"100, true", "600, false"})
    void onlyAVerySmallBriefRequestMayRunOnTheNetworkThread(int nameLength, boolean runsThere) throws Exception {
        List<String> threads = new CopyOnWriteArrayList<>();
        RequestHandler handler = new RequestHandler() {
            @Override
            public void handle(Request request) {
                threads.add(Thread.currentThread().getName());
                request.reply(new MetadataResponse(
                        new MetadataResponseData(), request.header().apiVersion()));
            }

            @Override
            public boolean isBrief(ApiKeys key) {
                return key == ApiKeys.METADATA;
            }
        };
        var request = new MetadataRequest.Builder(List.of("t".repeat(nameLength)), false).build();
        try (TestServer server =
                        new TestServer(TestServer.transports().iterator().next(), handler, ONE_LOOP);
                TestClient client = server.connect()) {
            // On a busy machine, single requests are passed on because they or their predecessors were slow.
            Awaitility.await()
                    .atMost(TIMEOUT)
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> {
                        client.call(request, 1);
                        return threads.size() >= 20
                                && threads.stream().anyMatch(name -> name.startsWith("network-")) == runsThere;
                    });
        }
    }

    @ParameterizedTest
    @MethodSource("io.regent.broker.network.TestServer#transports")
    void pipelinedRequestsOfAllSizesArriveWholeAndInOrder(SocketTransport transport) throws Exception {
        List<Integer> sizes = new Random(3)
                .ints(60, 0, 22)
                .mapToObj(bits -> (1 << bits) + bits)
                .toList();
        List<Integer> received = new CopyOnWriteArrayList<>();
        RequestHandler handler = request -> {
            MemoryRecords records =
                    (MemoryRecords) topicOf(request).partitionData().getFirst().records();
            received.add(Arrays.hashCode(
                    Utils.toArray(records.records().iterator().next().value())));
            acknowledge(request);
        };
        try (TestServer server = new TestServer(transport, quick(handler), ONE_LOOP);
                TestClient client = server.connect()) {
            List<RequestHeader> headers = new ArrayList<>();
            for (int i = 0; i < sizes.size(); i++) {
                headers.add(send(client, "t", value(i, sizes.get(i)), i));
            }
            for (RequestHeader header : headers) {
                assertThat(client.receive(header)).isInstanceOf(ProduceResponse.class);
            }

            assertThat(received)
                    .isEqualTo(IntStream.range(0, sizes.size())
                            .mapToObj(i -> Arrays.hashCode(value(i, sizes.get(i))))
                            .toList());
            await().atMost(TIMEOUT).until(() -> server.requestBytes() == 0);
        }
    }

    @ParameterizedTest
    @MethodSource("io.regent.broker.network.TestServer#transports")
    void aStalledWriteOnTheNetworkThreadStopsNoOtherConnectionOfThatThread(SocketTransport transport) throws Exception {
        Semaphore disk = new Semaphore(0);
        CompletableFuture<String> stalledThread = new CompletableFuture<>();
        RequestHandler handler = request -> {
            if (topicOf(request).name().equals("stalled")) {
                stalledThread.complete(Thread.currentThread().getName());
                disk.acquireUninterruptibly();
            }
            acknowledge(request);
        };
        try (TestServer server = new TestServer(transport, quick(handler), ONE_LOOP);
                TestClient stalled = server.connect();
                TestClient other = server.connect()) {
            RequestHeader waiting = send(stalled, "stalled", value(0, 10), 0);
            try {
                assertThat(stalledThread.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                        .startsWith("network-");

                assertThat(other.receive(send(other, "healthy", value(0, 10), 0)))
                        .isInstanceOf(ProduceResponse.class);
            } finally {
                disk.release();
            }
            assertThat(stalled.receive(waiting)).isInstanceOf(ProduceResponse.class);
        }
    }

    @Test
    void moreStalledWritesThanHandlerThreadsStopNoWriteToAnotherDisk() throws Exception {
        int stalledWrites = 20;
        Semaphore disk = new Semaphore(0);
        RequestHandler handler = request -> {
            if (topicOf(request).name().equals("stalled")) {
                disk.acquireUninterruptibly();
            }
            acknowledge(request);
        };
        List<TestClient> stalled = new ArrayList<>();
        try (TestServer server = new TestServer(SocketTransport.preferred(), quick(handler), ONE_LOOP);
                TestClient other = server.connect()) {
            try {
                while (stalled.size() < stalledWrites) {
                    stalled.add(server.connect());
                    send(stalled.getLast(), "stalled", value(0, 10), 0);
                }
                await().atMost(TIMEOUT).until(() -> disk.getQueueLength() == stalledWrites);

                assertThat(other.receive(send(other, "healthy", value(0, 10), 0)))
                        .isInstanceOf(ProduceResponse.class);
            } finally {
                disk.release(stalledWrites);
                for (TestClient client : stalled) {
                    client.close();
                }
            }
        }
    }

    @Test
    void aNetworkThreadThatWaitsForADiskIsBusyInBothIdleMetrics() throws Exception {
        CompletableFuture<Void> disk = new CompletableFuture<>();
        RequestHandler handler = request -> {
            // On a busy machine a request may go to a handler thread instead.
            if (Thread.currentThread().getName().startsWith("network-")) {
                disk.join();
            }
            acknowledge(request);
        };
        try (TestServer server = new TestServer(
                        SocketTransport.preferred(),
                        quick(handler),
                        Map.of("num.network.threads", "1", "num.io.threads", "1"));
                TestClient client = server.connect()) {
            try {
                await().atMost(TIMEOUT).until(() -> {
                    send(client, "stalled", value(0, 10), 0);
                    return (double) ((Gauge<?>) metric("NetworkProcessorAvgIdlePercent")).value() < 0.1;
                });
                Meter handlersIdleNs = (Meter) metric("RequestHandlerAvgIdlePercent");
                AtomicLong before = new AtomicLong(handlersIdleNs.count());
                await().pollInterval(Duration.ofMillis(1_500)).atMost(TIMEOUT).until(() -> {
                    long now = handlersIdleNs.count();
                    return now - before.getAndSet(now) < TimeUnit.MILLISECONDS.toNanos(100);
                });
            } finally {
                disk.complete(null);
            }
        }
    }

    private static Object metric(String name) {
        return KafkaYammerMetrics.defaultRegistry().allMetrics().entrySet().stream()
                .filter(metric -> metric.getKey().getName().equals(name))
                .findFirst()
                .orElseThrow()
                .getValue();
    }
}
