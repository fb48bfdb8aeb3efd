package io.regent.zk.client;

import static io.regent.zk.client.EnsembleServer.State.DOWN;
import static io.regent.zk.client.EnsembleServer.State.NOT_RESPONDING;
import static io.regent.zk.client.EnsembleServer.State.SERVING;
import static io.regent.zk.client.EnsembleServer.State.UNKNOWN;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.regent.common.net.HostResolver;
import io.regent.testing.TestPorts;
import io.regent.zk.client.EnsembleServer.State;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The tests run the rounds themselves, so each round stands for 30 s. */
class EnsembleWatchTest {
    private static final String FOLLOWER = "Zxid: 0x1\nMode: follower\n";
    private static final String NO_QUORUM = "This ZooKeeper instance is not currently serving requests\n";

    /** Sends a given response to each four-letter word. */
    private static final class FakeServer implements AutoCloseable {
        private final ServerSocket socket;
        private volatile String response = FOLLOWER;

        FakeServer() throws IOException {
            socket = new ServerSocket(TestPorts.next(), 10, InetAddresses.forString("127.0.0.1"));
            Thread.ofPlatform().daemon().start(this::serve);
        }

        private void serve() {
            while (!socket.isClosed()) {
                try (Socket client = socket.accept()) {
                    var _ = client.getInputStream().readNBytes(4);
                    client.getOutputStream().write(response.getBytes(US_ASCII));
                } catch (IOException closed) {
                    // The loop ends if it was the server that closed.
                }
            }
        }

        String address() {
            return "127.0.0.1:" + socket.getLocalPort();
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }

    private final FakeServer first;
    private final FakeServer second;

    /** Reserved for this test, and closed. */
    private final String dead = "127.0.0.1:" + TestPorts.next();

    EnsembleWatchTest() throws IOException {
        first = new FakeServer();
        second = new FakeServer();
    }

    @AfterEach
    void stopServers() throws IOException {
        first.close();
        second.close();
    }

    @Test
    void aDeadServerIsDownAfterAMinute() {
        EnsembleWatch watch = watch(first.address(), dead + "/chroot");

        assertThat(afterRounds(0, watch)).containsExactly(UNKNOWN, UNKNOWN);
        assertThat(afterRounds(2, watch)).containsExactly(SERVING, NOT_RESPONDING);
        assertThat(afterRounds(1, watch)).containsExactly(SERVING, DOWN);
        assertThat(afterRounds(1, watch)).containsExactly(SERVING, DOWN);
        assertThat(watch.servers()).extracting(EnsembleServer::address).containsExactly(first.address(), dead);
    }

    @ParameterizedTest
    @ValueSource(strings = {NO_QUORUM, "Zxid: 0x1\nMode: read-only\n"})
    void aServerOutsideTheQuorumIsDownUntilItServes(String response) {
        EnsembleWatch watch = watch(first.address(), second.address());

        second.response = response;
        assertThat(afterRounds(3, watch)).containsExactly(SERVING, DOWN);
        second.response = FOLLOWER;
        assertThat(afterRounds(1, watch)).containsExactly(SERVING, SERVING);
    }

    @Test
    void noServerIsDownDuringRollingRestarts() {
        EnsembleWatch watch = watch(first.address(), second.address());

        for (FakeServer restarted : List.of(first, second, first, second)) {
            restarted.response = NO_QUORUM;
            assertThat(afterRounds(2, watch)).containsExactlyInAnyOrder(SERVING, NOT_RESPONDING);
            restarted.response = FOLLOWER;
        }
    }

    @Test
    void theTimeInWhichNoServerServesDoesNotCount() {
        EnsembleWatch watch = watch(first.address(), dead);

        first.response = NO_QUORUM;
        assertThat(afterRounds(5, watch)).containsExactly(NOT_RESPONDING, NOT_RESPONDING);
        first.response = FOLLOWER;
        assertThat(afterRounds(2, watch)).containsExactly(SERVING, NOT_RESPONDING);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "srvr is not executed because it is not in the whitelist.\n"})
    void aServerThatRefusesTheWordIsUnknown(String response) {
        second.response = response;

        assertThat(afterRounds(5, watch(first.address(), second.address()))).containsExactly(SERVING, UNKNOWN);
    }

    @Test
    void aServerWhoseHandshakeFailsIsUnknown() {
        ZkSecurity tls = ZkSecurity.of(Map.of(
                ZkTls.ENABLE, "true", "zookeeper.clientCnxnSocket", "org.apache.zookeeper.ClientCnxnSocketNetty"));

        assertThat(afterRounds(1, new EnsembleWatch(settings(first.address(), tls), HostResolver.SYSTEM)))
                .containsExactly(UNKNOWN);
    }

    @Test
    void aNameServesWhileOneOfItsAddressesDoes() {
        EnsembleWatch watch = watch(first.address(), "several:" + second.socket.getLocalPort());

        assertThat(afterRounds(3, watch)).containsExactly(SERVING, SERVING);
    }

    /** The kernel refuses TCP to a multicast address, as it refuses IPv6 on a host without it, and sends nothing. */
    @Test
    void anAddressThatThisHostCannotUseDoesNotRespond() {
        assertThat(afterRounds(3, watch(first.address(), "224.0.0.1:2181"))).containsExactly(SERVING, DOWN);
    }

    @Test
    void aNameWithoutAnAddressIsDown() {
        assertThat(afterRounds(3, watch(first.address(), "gone:2181"))).containsExactly(SERVING, DOWN);
    }

    @Test
    void aBalancerThatIsListedSeveralTimesIsOneServerAndNeverDown() {
        assertThat(afterRounds(5, watch(dead, dead, dead))).containsExactly(NOT_RESPONDING);
    }

    @Test
    void aHungServerDelaysNeitherReadersNorTheStop() throws IOException {
        try (ServerSocket hung = new ServerSocket(TestPorts.next(), 10, InetAddresses.forString("127.0.0.1"))) {
            hung.setSoTimeout(30_000);
            EnsembleWatch watch = EnsembleWatch.start(settings("127.0.0.1:" + hung.getLocalPort(), ZkSecurity.NONE));
            try (Socket query = hung.accept()) {
                assertThat(query.getInputStream().readNBytes(4))
                        .asString(US_ASCII)
                        .isEqualTo("srvr");
                long startNanos = System.nanoTime();

                assertThat(afterRounds(0, watch)).containsExactly(UNKNOWN);
                watch.close();

                assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isLessThan(Duration.ofSeconds(4));
            }
        }
    }

    private static EnsembleWatch watch(String... entries) {
        return new EnsembleWatch(settings(String.join(",", entries), ZkSecurity.NONE), new HostResolver(host -> {
            if (!host.equals("several")) {
                throw new UnknownHostException(host);
            }
            return Stream.of("127.0.0.2", "127.0.0.1")
                    .map(InetAddresses::forString)
                    .toList();
        }));
    }

    private static ZkSettings settings(String connect, ZkSecurity security) {
        return new ZkSettings(connect, 18_000, 18_000, ZkSettings.DEFAULT_MAX_IN_FLIGHT, security);
    }

    private static List<State> afterRounds(int rounds, EnsembleWatch watch) {
        for (int i = 0; i < rounds; i++) {
            watch.queryAll();
        }
        return watch.servers().stream().map(EnsembleServer::state).toList();
    }
}
