package io.regent.broker.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.regent.broker.client.BlockingSender.Interruption;
import io.regent.broker.security.TestCertificates;
import io.regent.local.LocalAuthority;
import io.regent.local.LocalAuthority.Validity;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLServerSocket;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A sender against a server with the versions of Kafka 3.0, which answers a fetch with as many bytes as its limit. */
class BlockingConnectionTest {
    private static final short NEWEST_API_VERSIONS = 3;
    private static final short NEWEST_FETCH = 12;

    private final AtomicInteger accepted = new AtomicInteger();
    private final AtomicInteger ended = new AtomicInteger();

    /** What the server does to its response to a fetch. */
    private volatile UnaryOperator<ByteBuffer> damage = UnaryOperator.identity();

    private volatile boolean closesAfterFetch;

    @AutoClose
    private final ResponseBuffer buffer = ResponseBuffer.direct();

    @AutoClose
    private ServerSocket server;

    @AutoClose
    private OutgoingSecurity security;

    @AutoClose
    private BlockingSender sender;

    private void start(String protocol) throws Exception {
        if (protocol.equals("PLAINTEXT")) {
            security = OutgoingSecurity.plaintext(new ListenerName(protocol));
            server = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
        } else {
            security = OutgoingSecurity.of(OutgoingSecurityTest.config(TestCertificates.broker()));
            SSLServerSocket tls = OutgoingSecurityTest.listen(TestCertificates.identity(
                    TestCertificates.BROKER, LocalAuthority.LOOPBACK_NAMES, Validity.TEN_YEARS));
            tls.setEnabledProtocols(new String[] {protocol});
            server = tls;
        }
        sender = new BlockingSender("test", security, 30_000, Time.SYSTEM);
        Thread.ofPlatform().daemon().start(() -> {
            while (!server.isClosed()) {
                try (Socket socket = server.accept()) {
                    accepted.incrementAndGet();
                    serve(socket);
                } catch (IOException e) {
                    // The sender has closed the connection, or the test is over.
                }
                ended.incrementAndGet();
            }
        });
    }

    private void serve(Socket socket) throws IOException {
        socket.setTcpNoDelay(true);
        DataInputStream in = new DataInputStream(socket.getInputStream());
        while (true) {
            ByteBuffer request = ByteBuffer.wrap(in.readNBytes(in.readInt()));
            RequestHeader header = RequestHeader.parse(request);
            boolean isFetch = header.apiKey() == ApiKeys.FETCH;
            ByteBuffer response = isFetch ? damage.apply(fetched(header, request)) : versions(header);
            socket.getOutputStream().write(Utils.toArray(response.rewind()));
            if (isFetch && closesAfterFetch) {
                return;
            }
        }
    }

    private static ByteBuffer versions(RequestHeader header) {
        ApiVersionsResponseData data = new ApiVersionsResponseData();
        data.apiKeys().add(new ApiVersion().setApiKey(ApiKeys.API_VERSIONS.id).setMaxVersion(NEWEST_API_VERSIONS));
        if (header.apiVersion() > NEWEST_API_VERSIONS) {
            return frame(header, data.setErrorCode(Errors.UNSUPPORTED_VERSION.code()), (short) 0);
        }
        data.apiKeys().add(new ApiVersion().setApiKey(ApiKeys.FETCH.id).setMaxVersion(NEWEST_FETCH));
        return frame(header, data, header.apiVersion());
    }

    private static ByteBuffer fetched(RequestHeader header, ByteBuffer request) {
        int size = FetchRequest.parse(request, header.apiVersion()).maxBytes();
        PartitionData partition = new PartitionData().setRecords(MemoryRecords.readableRecords(payload(size)));
        return frame(
                header,
                new FetchResponseData()
                        .setResponses(List.of(new FetchableTopicResponse().setPartitions(List.of(partition)))),
                header.apiVersion());
    }

    private static ByteBuffer frame(RequestHeader header, ApiMessage body, short version) {
        var head = header.toResponseHeader();
        ByteBuffer bytes = RequestUtils.serialize(head.data(), head.headerVersion(), body, version);
        return ByteBuffer.allocate(Integer.BYTES + bytes.remaining())
                .putInt(bytes.remaining())
                .put(bytes);
    }

    private static ByteBuffer payload(int size) {
        byte[] bytes = new byte[size];
        new Random(size).nextBytes(bytes);
        return ByteBuffer.wrap(bytes);
    }

    private ClientResponse send(AbstractRequest.Builder<?> request) throws IOException {
        return sender.send(new Node(1, "127.0.0.1", server.getLocalPort()), request, Interruption.NONE, buffer);
    }

    private void assertFetches(int size) throws IOException {
        ClientResponse response = send(FetchRequest.Builder.forConsumer(ApiKeys.FETCH.latestVersion(), 0, 1, Map.of())
                .setMaxBytes(size));
        PartitionData partition = ((FetchResponse) response.responseBody())
                .data()
                .responses()
                .getFirst()
                .partitions()
                .getFirst();
        ByteBuffer records = ((MemoryRecords) partition.records()).buffer();
        assertThat(response.requestHeader().apiVersion()).isEqualTo(NEWEST_FETCH);
        assertThat(records.isDirect()).isTrue();
        assertThat(records.mismatch(payload(size))).isEqualTo(-1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"PLAINTEXT", "TLSv1.2", "TLSv1.3"})
    void responsesOfAnySizeArriveWholeOnOneConnection(String protocol) throws Exception {
        start(protocol);
        for (int size : List.of(1, 16_384, 65_400, 65_536, 100, 3_000_000, 7, 700_000)) {
            assertFetches(size);
        }
        assertThat(accepted).hasValue(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"PLAINTEXT", "TLSv1.3"})
    void aConnectionThatWasClosedWhileIdleIsReplaced(String protocol) throws Exception {
        start(protocol);
        closesAfterFetch = true;
        assertFetches(10);
        await().pollDelay(Duration.ofMillis(10)).until(() -> ended.get() == 1);

        assertFetches(20);
    }

    @Test
    void aLargeBufferIsGivenBackOnlyWhenItIsNotNeeded() throws Exception {
        start("PLAINTEXT");
        for (long nowMs = 0; nowMs <= 20_000; nowMs += 10_000) {
            assertFetches(1_000_000);
            buffer.trim(nowMs);
            assertThat(buffer.capacity()).isBetween(1_000_000, 1_200_000);
        }
        assertFetches(10);
        buffer.trim(30_000);
        assertFetches(10);

        assertThat(buffer.capacity()).isLessThan(100_000);
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 0, 5, 2_000_000_000, Integer.MAX_VALUE})
    void aWrongSizeFailsTheRequestAndTakesNoMemory(int announced) throws Exception {
        start("PLAINTEXT");
        closesAfterFetch = true;
        damage = response -> response.putInt(0, announced);

        assertThatThrownBy(() -> assertFetches(10)).isInstanceOf(IOException.class);

        assertThat(buffer.capacity()).isLessThan(100_000);
        damage = UnaryOperator.identity();
        assertFetches(10);
    }

    @Test
    void theResponseToAnotherRequestIsRefused() throws Exception {
        start("PLAINTEXT");
        damage = response -> response.putInt(Integer.BYTES, 999);

        assertThatThrownBy(() -> assertFetches(10))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("999");
    }

    @Test
    void aRequestThatTheBrokerLacksLeavesTheConnectionOpen() throws Exception {
        start("PLAINTEXT");

        assertThatThrownBy(() -> send(MetadataRequest.Builder.allTopics()))
                .isInstanceOf(UnsupportedVersionException.class);

        assertFetches(10);
        assertThat(accepted).hasValue(1);
    }
}
