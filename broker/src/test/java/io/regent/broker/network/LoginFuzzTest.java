package io.regent.broker.network;

import static io.regent.broker.network.SaslRequests.authenticate;
import static io.regent.broker.network.SaslRequests.handshake;
import static io.regent.broker.network.SaslRequests.plainToken;
import static io.regent.broker.network.SecuredServer.PASSWORD;
import static io.regent.broker.network.SecuredServer.jaasKey;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.kafka.common.security.auth.SecurityProtocol.SASL_PLAINTEXT;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.regent.broker.BrokerConfig;
import io.regent.broker.network.decode.FrameAssembler;
import io.regent.broker.network.decode.LoginFrames;
import io.regent.broker.security.sasl.ListenerValues;
import io.regent.broker.security.sasl.SaslServers;
import io.regent.broker.security.sasl.ServerExchange;
import io.regent.testing.Seeds;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.network.InvalidReceiveException;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.utils.ByteUtils;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.security.CredentialProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Mutates the bytes of valid logins, and passes them in random pieces through the frame assembler, the checks and
 * Kafka's authenticator. {@code bin/fuzz} runs it for minutes. Each input depends only on its seed.
 */
@Tag("thorough")
class LoginFuzzTest {
    private static final int INPUTS = 5_000;
    private static final int MAX_FRAME_BYTES = 524_288;

    // What one input may allocate, garbage included. Exceptions with their stack traces take most of the fixed part.
    private static final long FIXED_BYTES = 256 * 1024;
    private static final long BYTES_PER_BYTE = 32;

    private static final int[] EXTREMES = {
        0, 1, -1, 0x7f, 0x80, 0x7fff, 0x8000, MAX_FRAME_BYTES, Integer.MAX_VALUE, Integer.MIN_VALUE
    };
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private enum Outcome {
        INCOMPLETE,
        REFUSED_BY_REGENT,
        REFUSED_BY_KAFKA,
        LOGGED_IN
    }

    private final List<List<byte[]>> logins = List.of(
            List.of(
                    frame(new ApiVersionsRequest.Builder().build()),
                    frame(handshake("PLAIN", 1)),
                    frame(authenticate(plainToken("alice"), 2))),
            List.of(
                    frame(new ApiVersionsRequest.Builder().build((short) 0)),
                    frame(handshake("PLAIN", 0)),
                    plainToken("alice").getBytes(UTF_8)),
            List.of(
                    frame(handshake("SCRAM-SHA-256", 1)),
                    frame(authenticate("n,,n=alice,r=nonce,tokenauth=false", 1)),
                    frame(authenticate("c=biws,r=nonce,p=AAAA", 2))),
            List.of(
                    frame(handshake("OAUTHBEARER", 1)),
                    frame(authenticate("n,,\1auth=Bearer eyJhbGciOiJub25lIn0.eyJzdWIiOiJhIn0.\1\1", 2)),
                    frame(authenticate("\1", 0))),
            List.of(
                    new byte[] {0x60, 2, 6, 9},
                    frame(MetadataRequest.Builder.allTopics().build())));

    private static byte[] frame(AbstractRequest request) {
        return Utils.toArray(
                request.serializeWithHeader(new RequestHeader(request.apiKey(), request.version(), "client", 1)));
    }

    private static SaslServers servers() {
        BrokerConfig config = BrokerConfig.fromMap(Map.of(
                "zookeeper.connect",
                "127.0.0.1:2181",
                "sasl.enabled.mechanisms",
                "PLAIN,SCRAM-SHA-256,OAUTHBEARER",
                jaasKey("PLAIN"),
                PlainLoginModule.class.getName() + " required user_alice=\"" + PASSWORD + "\";",
                jaasKey("SCRAM-SHA-256"),
                ScramLoginModule.class.getName() + " required;",
                jaasKey("OAUTHBEARER"),
                OAuthBearerLoginModule.class.getName() + " required;"));
        ListenerName listener = new ListenerName("SECURED");
        CredentialProvider credentials = RequestServer.newCredentials();
        credentials
                .credentialCache
                .cache("SCRAM-SHA-256", ScramCredential.class)
                .put("alice", new ScramCredential(new byte[16], new byte[32], new byte[32], 4096));
        ApiVersionsResponse versions =
                RequestHandler.versionsOf(ApiKeys.zkBrokerApis()).get();
        return new SaslServers(
                listener,
                SASL_PLAINTEXT,
                ListenerValues.of(config, listener),
                credentials,
                version -> versions,
                context -> KafkaPrincipal.ANONYMOUS);
    }

    @Test
    void noInputCrashesAParserOrAllocatesBeyondTheLimit() {
        long firstSeed = Seeds.first(1);
        long endNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(Long.getLong("fuzz.seconds", 0));
        Map<Outcome, Long> outcomes = new EnumMap<>(Outcome.class);
        try (SaslServers servers = servers()) {
            for (long seed = firstSeed;
                    seed < firstSeed + Seeds.count(INPUTS) || System.nanoTime() - endNs < 0;
                    seed++) {
                try {
                    outcomes.merge(runWithinLimit(servers, seed), 1L, Long::sum);
                } catch (RuntimeException | Error e) {
                    throw new AssertionError("Seed " + seed + " fails: " + e, e);
                }
            }
        }
        System.out.println("From seed " + firstSeed + ": " + outcomes);
        assertThat(outcomes).containsOnlyKeys(Outcome.values());
    }

    private Outcome runWithinLimit(SaslServers servers, long seed) {
        byte[] input = input(new Random(seed));
        long limit = FIXED_BYTES + BYTES_PER_BYTE * input.length;
        for (int attempt = 1; ; attempt++) {
            long before = THREADS.getCurrentThreadAllocatedBytes();
            Outcome outcome = run(servers, input, new Random(seed));
            long allocated = THREADS.getCurrentThreadAllocatedBytes() - before;
            // The first attempt may have loaded classes.
            if (allocated <= limit || attempt == 2) {
                assertThat(allocated).as("allocated for %d bytes", input.length).isLessThanOrEqualTo(limit);
                return outcome;
            }
        }
    }

    private static Outcome run(SaslServers servers, byte[] input, Random random) {
        InetAddress host = InetAddress.getLoopbackAddress();
        FrameAssembler assembler = FrameAssembler.ofLogin(MAX_FRAME_BYTES);
        LoginFrames frames = new LoginFrames();
        ByteBuf stream = Unpooled.wrappedBuffer(input);
        try (ServerExchange exchange = servers.open("fuzzed", host, new InetSocketAddress(host, 1), Optional.empty())) {
            while (stream.isReadable() && !exchange.isReady()) {
                ByteBuf piece = stream.slice(stream.readerIndex(), 1 + random.nextInt(stream.readableBytes()));
                ByteBuffer frame = assembler.next(piece);
                stream.skipBytes(piece.readerIndex());
                assertThat(assembler.bufferedBytes()).isLessThanOrEqualTo(2 * stream.readerIndex());
                if (frame != null) {
                    frames.check(frame);
                    if (!isAccepted(exchange, frame)) {
                        return Outcome.REFUSED_BY_KAFKA;
                    }
                }
            }
            return exchange.isReady() ? Outcome.LOGGED_IN : Outcome.INCOMPLETE;
        } catch (InvalidReceiveException | InvalidRequestException expected) {
            return Outcome.REFUSED_BY_REGENT;
        } finally {
            assembler.discard();
        }
    }

    /** Any failure of Kafka's authenticator refuses the login; only its allocations matter here. */
    private static boolean isAccepted(ServerExchange exchange, ByteBuffer frame) {
        try {
            exchange.receive(ByteBuffer.allocate(Integer.BYTES + frame.remaining())
                    .putInt(frame.remaining())
                    .put(frame)
                    .flip());
            return true;
        } catch (IOException | RuntimeException | StackOverflowError refused) {
            return false;
        }
    }

    /** Mostly mutates inside frames, since a wrong size ends the input early. */
    private byte[] input(Random random) {
        List<byte[]> frames = new ArrayList<>(pick(logins, random));
        for (int changes = 1 + random.nextInt(3); changes > 0; changes--) {
            int index = random.nextInt(frames.size());
            if (random.nextInt(8) == 0) {
                frames.add(index, pick(pick(logins, random), random));
            } else {
                frames.set(index, mutate(frames.get(index), random));
            }
        }
        ByteArrayOutputStream stream = new ByteArrayOutputStream();
        for (byte[] frame : frames) {
            stream.writeBytes(
                    ByteBuffer.allocate(Integer.BYTES).putInt(frame.length).array());
            stream.writeBytes(frame);
        }
        return random.nextInt(8) == 0 ? mutate(stream.toByteArray(), random) : stream.toByteArray();
    }

    /** Replaces up to four bytes, often the last, where the tagged fields are. */
    private static byte[] mutate(byte[] bytes, Random random) {
        int from = random.nextInt(4) == 0 ? Math.max(0, bytes.length - 1) : random.nextInt(bytes.length + 1);
        byte[] patch = patch(random);
        int to = Math.min(bytes.length, from + (random.nextBoolean() ? Math.min(patch.length, 4) : random.nextInt(5)));
        return ByteBuffer.allocate(from + patch.length + bytes.length - to)
                .put(bytes, 0, from)
                .put(patch)
                .put(bytes, to, bytes.length - to)
                .array();
    }

    private static byte[] patch(Random random) {
        int extreme = EXTREMES[random.nextInt(EXTREMES.length)];
        int count = random.nextInt(1 << random.nextInt(17));
        ByteBuffer patch = ByteBuffer.allocate(8 + 4 * count);
        switch (random.nextInt(8)) {
            case 0 -> patch.putInt(extreme);
            case 1 -> patch.putShort((short) extreme);
            case 2 -> ByteUtils.writeUnsignedVarint(extreme, patch);
            case 3 -> patch.put((byte) random.nextInt(5));
            case 4 ->
                patch.put(Byte.toString((byte) random.nextInt(10)).repeat(count).getBytes(UTF_8));
            case 5 -> {
                // Empty tagged fields, which cost the most for their size.
                ByteUtils.writeUnsignedVarint(count, patch);
                for (int tag = 0; tag < count; tag++) {
                    ByteUtils.writeUnsignedVarint(tag, patch);
                    patch.put((byte) 0);
                }
            }
            default -> patch.put((byte) random.nextInt());
        }
        return Utils.toArray(patch.flip());
    }

    private static <T> T pick(List<T> choices, Random random) {
        return choices.get(random.nextInt(choices.size()));
    }
}
