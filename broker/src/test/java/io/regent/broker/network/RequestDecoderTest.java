package io.regent.broker.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.CompletionException;
import java.util.function.IntFunction;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.utils.ByteUtils;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RequestDecoderTest {
    private static final InetSocketAddress PEER = new InetSocketAddress(InetAddress.getLoopbackAddress(), 4711);

    private final RequestDecoder decoder =
            new RequestDecoder("id-0", PEER, new ListenerName("INTERNAL"), SecurityProtocol.PLAINTEXT, login -> true);

    @BeforeEach
    void logIn() {
        decoder.loggedIn(KafkaPrincipal.ANONYMOUS, ClientInformation.EMPTY);
    }

    /** A header that is often valid, followed by a body that hardly ever is. */
    static byte[] randomFrame(Random random) {
        byte[] body = new byte[random.nextInt(96)];
        random.nextBytes(body);
        if (random.nextBoolean()) {
            Arrays.fill(body, (byte) (random.nextInt(3) - 1));
        }
        return ByteBuffer.allocate(10 + body.length)
                .putShort((short) (random.nextInt(84) - 2))
                .putShort((short) random.nextInt(18))
                .putInt(random.nextInt())
                .putShort((short) -1)
                .put(body)
                .array();
    }

    private Request decode(AbstractRequest body) {
        RequestHeader header = new RequestHeader(body.apiKey(), body.version(), "a-client", 12);
        return decode(body.serializeWithHeader(header));
    }

    @Test
    void twentyThousandRandomFramesAreRequestsOrAreRefused() {
        Random random = new Random(42);
        int requests = 0;
        for (int i = 0; i < 20_000; i++) {
            byte[] frame = randomFrame(random);
            try {
                decode(ByteBuffer.wrap(frame));
                requests++;
            } catch (InvalidRequestException refused) {
                assertThat(refused).hasMessageContaining("not a valid request");
            }
        }
        assertThat(requests).isBetween(1, 19_999);
    }

    @Test
    void theContextHasTheListenerAndAddressOfTheClient() {
        RequestContext context = decode(RequestOrderTest.listGroups()).context();
        assertThat(context.listenerName()).isEqualTo("INTERNAL");
        assertThat(context.clientAddress()).isEqualTo(PEER.getAddress());
        assertThat(context.clientPort).contains(4711);
        assertThat(context.principal()).isEqualTo(KafkaPrincipal.ANONYMOUS);
        assertThat(context.clientId()).isEqualTo("a-client");
        assertThat(context.correlationId()).isEqualTo(12);
        assertThat(context.fromPrivilegedListener).isTrue();
    }

    @Test
    void theSoftwareThatApiVersionsNamedIsKnownToLaterRequests() {
        decode(new ApiVersionsRequest(
                new ApiVersionsRequestData().setClientSoftwareName("librdkafka").setClientSoftwareVersion("2.0.2"),
                (short) 3));
        Request later = decode(RequestOrderTest.listGroups());
        assertThat(later.context().clientInformation.softwareName()).isEqualTo("librdkafka");
        assertThat(later.apiKey()).isEqualTo(ApiKeys.LIST_GROUPS);
    }

    @Test
    void anAnswerIsGivenAtMostOnce() {
        Request request = new Request(
                decode(RequestOrderTest.listGroups()).context(),
                RequestOrderTest.listGroups(),
                new IgnoringResponder());
        request.reply(RequestOrderTest.noGroups());
        assertThatCode(() -> request.reply(RequestOrderTest.noGroups()))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("ListGroups");
        assertThatCode(() -> request.fail(new CompletionException(new TimeoutException("after the answer"))))
                .doesNotThrowAnyException();
    }

    private static final class IgnoringResponder implements Request.Responder {
        @Override
        public void reply(Request request, AbstractResponse response) {}

        @Override
        public void replyNothing(Request request) {}

        @Override
        public void disconnect(Request request, String reason) {}
    }

    /** Kafka's parser takes minutes for such a request, and a moment for the same number of different topics. */
    @Test
    void aTopicThatIsNamedThousandsOfTimesIsRefusedAtOnce() {
        assertThat(decode(produce(4_000, i -> "topic-" + i)).apiKey()).isEqualTo(ApiKeys.PRODUCE);
        assertThat(decode(produce(100, i -> "topic")).apiKey()).isEqualTo(ApiKeys.PRODUCE);

        assertTimeoutPreemptively(
                Duration.ofSeconds(5),
                () -> assertThatThrownBy(() -> decode(produce(4_000, i -> "topic")))
                        .isInstanceOf(InvalidRequestException.class)
                        .hasMessageContaining("topic_data repeat a name"));
    }

    private static ByteBuffer produce(int topics, IntFunction<String> name) {
        RequestHeader header = new RequestHeader(ApiKeys.PRODUCE, (short) 3, "a-client", 12);
        ByteBuffer frame = ByteBuffer.allocate(100 + topics * 20);
        frame.putShort(header.apiKey().id)
                .putShort(header.apiVersion())
                .putInt(12)
                .putShort((short) -1);
        frame.putShort((short) -1).putShort((short) 1).putInt(1000).putInt(topics);
        for (int i = 0; i < topics; i++) {
            byte[] bytes = name.apply(i).getBytes(StandardCharsets.UTF_8);
            frame.putShort((short) bytes.length).put(bytes).putInt(0);
        }
        return frame.flip();
    }

    @Test
    void aHeaderOfTaggedFieldsIsRefused() {
        ByteBuffer frame = ByteBuffer.allocate(30);
        frame.putShort(ApiKeys.METADATA.id).putShort((short) 12).putInt(12).putShort((short) -1);
        ByteUtils.writeUnsignedVarint(100_000, frame);

        assertThatThrownBy(() -> decode(frame.flip()))
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("100000 tagged fields");
    }

    private Request decode(ByteBuffer frame) {
        RequestContext context = decoder.header(frame);
        RequestDecoder.check(context, frame);
        return decoder.decode(context, frame, 0, null);
    }
}
