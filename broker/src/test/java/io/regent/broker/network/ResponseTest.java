package io.regent.broker.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.broker.log.LogFixture;
import io.regent.broker.log.LogSlice;
import io.regent.broker.log.TestSegment;
import io.regent.broker.network.transport.SocketTransport;
import java.io.DataInputStream;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.BaseRecords;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.Records;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("thorough")
class ResponseTest {
    private static final TopicPartition PARTITION = new TopicPartition("orders", 0);
    private static final TopicPartition SECOND = new TopicPartition("orders", 1);
    private static final short FETCH_VERSION = 12;

    @TempDir
    Path directory;

    static List<SocketTransport> transports() {
        return TestServer.transports().toList();
    }

    private static FetchRequest fetch(short version) {
        return FetchRequest.Builder.forConsumer(version, 500, 1, new LinkedHashMap<>())
                .build(version);
    }

    private static FetchResponseData.PartitionData data(int partition, BaseRecords records) {
        return new FetchResponseData.PartitionData()
                .setPartitionIndex(partition)
                .setHighWatermark(10)
                .setRecords(records);
    }

    private static FetchResponse response(BaseRecords... records) {
        LinkedHashMap<TopicIdPartition, FetchResponseData.PartitionData> partitions = new LinkedHashMap<>();
        for (int i = 0; i < records.length; i++) {
            partitions.put(new TopicIdPartition(Uuid.ZERO_UUID, i, PARTITION.topic()), data(i, records[i]));
        }
        return FetchResponse.of(Errors.NONE, 0, 0, partitions);
    }

    private TestSegment segment(String name, int batches, int bytesPerBatch) throws IOException {
        TestSegment file = new TestSegment(directory.resolve(name));
        Random random = new Random(name.hashCode());
        for (int i = 0; i < batches; i++) {
            byte[] value = new byte[bytesPerBatch];
            random.nextBytes(value);
            LogFixture.append(
                    file.log(), MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(1000L + i, value)));
        }

        return file;
    }

    private static Records recordsIn(FetchResponse response, TopicPartition partition, short version) {
        return (Records) response.responseData(Map.of(), version).get(partition).records();
    }

    @ParameterizedTest
    @MethodSource("transports")
    void recordsOfAFileArriveByteForByteAndTheFileStaysOpen(SocketTransport transport) throws IOException {
        try (TestSegment file = segment("log", 40, 100_000);
                TestSegment other = segment("other", 3, 10)) {
            LogSlice slice = file.slice(file.file().sizeInBytes() / 4 / 10 * 10, 2_345_678);
            ByteBuffer expected = TestSegment.bytesInFile(slice);
            MemoryRecords inMemory = MemoryRecords.withRecords(
                    Compression.NONE, new SimpleRecord("in memory".getBytes(StandardCharsets.UTF_8)));
            RequestHandler handler = request -> request.reply(response(slice, inMemory, other.all()));
            try (TestServer server = new TestServer(transport, handler, Map.of());
                    TestClient client = server.connect()) {
                for (int i = 0; i < 3; i++) {
                    FetchResponse fetched = (FetchResponse) client.call(fetch(FETCH_VERSION), i);
                    MemoryRecords first = (MemoryRecords) recordsIn(fetched, PARTITION, FETCH_VERSION);
                    assertThat(first.buffer()).isEqualTo(expected.rewind());
                    assertThat(recordsIn(fetched, SECOND, FETCH_VERSION)).isEqualTo(inMemory);
                }
            }
            assertThat(file.file().channel().isOpen()).isTrue();
        }
    }

    @ParameterizedTest
    @MethodSource("transports")
    void aTransferKeepsItsFileWhenTheSegmentIsRemovedAndItsDescriptorReused(SocketTransport transport)
            throws IOException {
        TestSegment file = segment("log", 40, 100_000);
        ByteBuffer expected = TestSegment.bytesInFile(file.all());
        try (TestServer server = new TestServer(transport, request -> request.reply(response(file.all())), Map.of());
                Socket slow = new Socket()) {
            slow.setReceiveBufferSize(16 * 1024);
            slow.setSoTimeout(20_000);
            slow.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), server.port()));
            RequestHeader header = new RequestHeader(ApiKeys.FETCH, FETCH_VERSION, "slow", 1);
            slow.getOutputStream().write(TestClient.framed(fetch(FETCH_VERSION), header, 1));
            DataInputStream in = new DataInputStream(slow.getInputStream());
            byte[] frame = new byte[in.readInt()];

            file.log().delete();
            try (TestSegment successor = segment("successor", 40, 100_000)) {
                in.readFully(frame);
                assertThat(TestSegment.bytesInFile(successor.all())).isNotEqualTo(expected);
            }

            FetchResponse fetched = (FetchResponse) AbstractResponse.parseResponse(ByteBuffer.wrap(frame), header);
            assertThat(((MemoryRecords) recordsIn(fetched, PARTITION, FETCH_VERSION)).buffer())
                    .isEqualTo(expected);
        }
    }

    @ParameterizedTest
    @MethodSource("transports")
    void anotherFileUnderTheSegmentsNameIsNotSent(SocketTransport transport) throws IOException {
        try (TestSegment file = segment("log", 4, 100_000);
                TestSegment cleaned = segment("cleaned", 4, 100_000)) {
            LogSlice slice = file.all();
            ByteBuffer expected = TestSegment.bytesInFile(slice);
            // As after the cleaner has run twice: the segment has left its log, and its name is used again.
            File name = file.file().file();
            file.log().store().segments().add(cleaned.log().store().active());
            Files.move(
                    cleaned.log().store().active().log().file().toPath(),
                    name.toPath(),
                    StandardCopyOption.REPLACE_EXISTING);
            try (TestServer server = new TestServer(transport, request -> request.reply(response(slice)), Map.of());
                    TestClient client = server.connect()) {
                FetchResponse fetched = (FetchResponse) client.call(fetch(FETCH_VERSION), 1);

                assertThat(((MemoryRecords) recordsIn(fetched, PARTITION, FETCH_VERSION)).buffer())
                        .isEqualTo(expected);
            }
        }
    }

    @ParameterizedTest
    @MethodSource("transports")
    void slicesFromMemoryAndFromFilesKeepTheirOrder(SocketTransport transport) throws IOException {
        try (TestSegment kept = segment("kept", 3, 10_000);
                TestSegment inFile = segment("file", 8, 50_000)) {
            Random random = new Random(1);
            LogSlice[] slices = new LogSlice[60];
            Arrays.setAll(
                    slices,
                    i -> random.nextBoolean()
                            ? kept.slice(i, 1 + random.nextInt(29_000))
                            : inFile.slice(i, 1 + random.nextInt(90_000)));
            try (TestServer server = new TestServer(transport, request -> request.reply(response(slices)), Map.of());
                    TestClient client = server.connect()) {
                FetchResponse fetched = (FetchResponse) client.call(fetch(FETCH_VERSION), 1);

                List<FetchResponseData.PartitionData> partitions =
                        fetched.data().responses().getFirst().partitions();
                assertThat(partitions).hasSameSizeAs(slices);
                for (int i = 0; i < slices.length; i++) {
                    assertThat(((MemoryRecords) partitions.get(i).records()).buffer())
                            .isEqualTo(TestSegment.bytesInFile(slices[i]));
                }
            }
        }
    }

    @Test
    void anUnreadResponseCountsItsSlicesButNotTheirRecords() throws IOException {
        try (TestSegment file = segment("log", 1, 100_000)) {
            BaseRecords[] slices = new BaseRecords[1_000];
            Arrays.fill(slices, file.all());
            RequestContext request = new RequestContext(
                    new RequestHeader(ApiKeys.FETCH, FETCH_VERSION, "slow", 1),
                    "connection",
                    InetAddress.getLoopbackAddress(),
                    KafkaPrincipal.ANONYMOUS,
                    new ListenerName("PLAINTEXT"),
                    SecurityProtocol.PLAINTEXT,
                    ClientInformation.EMPTY,
                    false);

            assertThat(EncodedResponse.of(request, response(slices)).heldBytes())
                    .isBetween(200_000L, 1_000_000L);
        }
    }

    @Test
    void recordsThatWereTruncatedMeanwhileCloseTheConnectionWithoutAWarning() throws IOException {
        try (TestSegment file = segment("log", 10, 1000)) {
            LogSlice slice = file.all();
            file.log().truncateTo(1);
            try (TestServer server = TestServer.start(request -> request.reply(response(slice)));
                    TestClient client = server.connect();
                    LogLines log = new LogLines()) {
                client.send(fetch(FETCH_VERSION), 1);
                assertThat(client.isClosedByServer()).isTrue();
                assertThat(log.containing("was truncated after"))
                        .singleElement()
                        .asString()
                        .startsWith("INFO")
                        .hasLineCount(1);
            }
        }
    }

    @ParameterizedTest
    @MethodSource("transports")
    void aPeerThatDoesNotReadStopsTheBrokerFromAnsweringMore(SocketTransport transport) throws IOException {
        int responseBytes = 2 * 1024 * 1024;
        int requests = 100;
        MemoryRecords large = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[responseBytes]));
        AtomicInteger handled = new AtomicInteger();
        RequestHandler handler = request -> {
            handled.incrementAndGet();
            request.reply(response(large));
        };
        try (TestServer server = new TestServer(transport, handler, Map.of());
                TestClient slow = new TestClient(server.port(), 16 * 1024);
                TestClient other = server.connect()) {
            List<RequestHeader> sent = new ArrayList<>();
            for (int i = 0; i < requests; i++) {
                sent.add(slow.send(fetch(FETCH_VERSION), i));
            }
            await().until(() -> handled.get() > 0);
            assertThat(other.call(fetch(FETCH_VERSION), 1)).isNotNull();
            assertThat(handled.get()).isLessThan(ExchangeQueue.MAX_IN_FLIGHT);
            assertThat(server.directMemoryBytes()).isLessThan(4L * responseBytes);
            for (RequestHeader header : sent) {
                assertThat(slow.receive(header)).isNotNull();
            }
            assertThat(handled.get()).isEqualTo(requests + 1);
        }
    }
}
