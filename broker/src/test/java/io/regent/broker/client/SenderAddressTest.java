package io.regent.broker.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.net.InetAddresses;
import io.regent.broker.BrokerConfig;
import io.regent.broker.client.BlockingSender.AbandonedException;
import io.regent.broker.client.BlockingSender.Interruption;
import io.regent.broker.coordination.FakePeer;
import io.regent.common.net.HostResolver;
import io.regent.common.net.SetupTimeouts;
import io.regent.testing.SilentAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.utils.Time;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Which addresses of a broker's name a sender tries, and for how long. */
class SenderAddressTest {
    private static final String FIRST = "socket.connection.setup.timeout.ms";
    private static final String MAX = "socket.connection.setup.timeout.max.ms";
    private static final int PATIENT_MS = 60_000;

    @AutoClose
    private final FakePeer peer = new FakePeer(1);

    private final Node named = new Node(1, "pod.test", peer.node().port());

    @AutoClose
    private BlockingSender sender;

    private static OutgoingSecurity with(Map<String, String> keys) {
        Map<String, String> all = new HashMap<>(keys);
        all.put("zookeeper.connect", "127.0.0.1:2181");
        return OutgoingSecurity.of(BrokerConfig.fromMap(all));
    }

    private void create(int setupTimeoutMs, HostResolver.LookUp lookUp) {
        sender = new BlockingSender(
                "test",
                with(Map.of(FIRST, Integer.toString(setupTimeoutMs))),
                PATIENT_MS,
                new SocketSettings(-1, 0, new HostResolver(lookUp)),
                Time.SYSTEM);
    }

    private static List<InetAddress> addresses(String... literals) {
        return Stream.of(literals).map(InetAddresses::forString).toList();
    }

    /** The first look-up finds this address, and all others that of the peer. */
    private static HostResolver.LookUp movingFrom(String old) {
        AtomicBoolean moved = new AtomicBoolean();
        return host -> addresses(moved.getAndSet(true) ? "127.0.0.1" : old);
    }

    private void send() throws IOException {
        assertThat(sender.send(named, new ApiVersionsRequest.Builder(), Interruption.NONE)
                        .hasResponse())
                .isTrue();
    }

    @Test
    void eachAddressIsTriedAndAFailureNamesIt() throws IOException {
        try (SilentAddress _ = new SilentAddress("127.0.0.2", named.port())) {
            create(700, host -> addresses("127.0.0.2", "127.0.0.3", "127.0.0.1"));
            assertThatThrownBy(this::send).hasMessageContainingAll("pod.test", "127.0.0.2", "within 700 ms");
            assertThatThrownBy(this::send).hasMessageContainingAll("pod.test", "127.0.0.3");
            send();
        }
    }

    @Test
    void anAttemptAtASilentAddressEndsWhenTheNameHasAnother() throws IOException {
        try (SilentAddress _ = new SilentAddress("127.0.0.2", named.port())) {
            create(PATIENT_MS, movingFrom("127.0.0.2"));
            assertThatThrownBy(this::send).hasMessageContainingAll("127.0.0.2", "has another address");
            send();
        }
    }

    @Test
    void aRequestOverASilentConnectionEndsWhenTheNameHasAnotherAddress() throws IOException {
        try (ServerSocket _ = new ServerSocket(named.port(), 10, InetAddresses.forString("127.0.0.2"))) {
            create(PATIENT_MS, movingFrom("127.0.0.2"));
            assertThatThrownBy(this::send).hasMessageContainingAll("127.0.0.2", "has another address");
            send();
        }
    }

    @Test
    void aRequestCanBeAbandonedWhileItsLookUpHangs() {
        CompletableFuture<List<InetAddress>> hanging = new CompletableFuture<>();
        create(PATIENT_MS, host -> hanging.join());
        try {
            assertThatThrownBy(() -> sender.send(named, new ApiVersionsRequest.Builder(), () -> 0))
                    .isInstanceOf(AbandonedException.class);
        } finally {
            hanging.complete(addresses("127.0.0.1"));
        }
    }

    @Test
    void kafkasSetupTimeoutsApplyWhereTheyAreSet() {
        assertThat(with(Map.of()).setupTimeouts()).isEqualTo(new SetupTimeouts(2_000, 10_000));
        assertThat(with(Map.of(FIRST, "15000")).setupTimeouts()).isEqualTo(new SetupTimeouts(15_000, 30_000));
        assertThat(with(Map.of(MAX, "3000")).setupTimeouts()).isEqualTo(new SetupTimeouts(2_000, 3_000));
        assertThat(with(Map.of(FIRST, "0", MAX, "0")).setupTimeouts()).isEqualTo(SetupTimeouts.fixed(30_000));
    }
}
