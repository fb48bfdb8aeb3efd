package io.regent.controller.detect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import io.netty.util.concurrent.Ticker;
import io.regent.common.net.HostResolver;
import io.regent.controller.core.GivenBrokers;
import io.regent.controller.link.transport.Connector;
import io.regent.controller.port.PeerWatch;
import io.regent.controller.port.PeerWatch.Answered;
import io.regent.controller.port.PeerWatch.ConnectionState;
import io.regent.controller.port.PeerWatch.Dead;
import io.regent.controller.port.PeerWatch.Report;
import io.regent.controller.port.PeerWatch.Revived;
import io.regent.controller.port.PeerWatch.Silence;
import io.regent.controller.port.PeerWatch.Silent;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.Endpoint;
import io.regent.metadata.SilenceDay;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.RequestHeader;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The peer is a plain server socket: its kernel accepts connections, and the test decides whether it responds. */
@Tag("thorough")
class PeerHeartbeatTest {

    private static final int PATIENCE_MS = 10_000;

    private static final int ACCEPT_STEP_MS = 50;
    /** For peers that do not answer. */
    private static final long TIMEOUT_MS = 600;
    /** For peers that answer in time, which on a busy machine may take a while. */
    private static final long PATIENT_TIMEOUT_MS = 4_000;

    private final BlockingQueue<Report> reports = new LinkedBlockingQueue<>();
    /** Accepted connections without a heartbeat so far. */
    private final List<Socket> unused = new ArrayList<>();

    private final List<Socket> accepted = new ArrayList<>();

    private SocketPeerWatch watch;

    private ServerSocket server;

    @BeforeEach
    void listen() throws IOException {
        server = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
        server.setSoTimeout(PATIENCE_MS);
    }

    private void watch(String protocol, long hangMs) {
        watch(protocol, new HeartbeatTimeouts(hangMs, 0));
    }

    private void watch(String protocol, HeartbeatTimeouts timeouts) {
        watch = new SocketPeerWatch(1, new Connector("INTERNAL", HostResolver.SYSTEM), timeouts);
        watch.start(reports::add);
        watch.watch(List.of(peer(protocol)));
    }

    @AfterEach
    void close() throws IOException {
        watch.close();
        server.close();
        for (Socket connection : accepted) {
            connection.close();
        }
    }

    private Report next() throws InterruptedException {
        return reports.poll(PATIENCE_MS, TimeUnit.MILLISECONDS);
    }

    /** On a busy machine the silence may be reported before the second connection counts. */
    private void awaitHang() throws InterruptedException {
        Report first = next();
        boolean isEarly = new Silence(Set.of(new Silent(2, false))).equals(first);
        assertThat(isEarly ? next() : first).isEqualTo(new Silence(Set.of(new Silent(2, true))));
    }

    /** Watches peer 2 under this epoch, and a peer without heartbeats, so that this node does not miss most others. */
    private void watchBeside(ServerSocket healthy, long epoch) {
        watch.watch(List.of(
                peer("PLAINTEXT").withEpoch(epoch),
                GivenBrokers.broker(3, 78, new Endpoint("INTERNAL", "SSL", "127.0.0.1", healthy.getLocalPort()))));
    }

    @Test
    void theRoundTripIsTheTimeThatTheLastResponseTook() throws Exception {
        watch("PLAINTEXT", PATIENT_TIMEOUT_MS);
        Socket probed = acceptHeartbeat();
        Awaitility.await()
                .during(Duration.ofMillis(200))
                .until(() -> watch.roundTripMs(2).isEmpty());

        respond(probed);

        Awaitility.await().until(() -> watch.roundTripMs(2).orElse(0) >= 200);
    }

    @Test
    void silenceOutlastsANewRegistrationUntilThatResponds() throws Exception {
        try (ServerSocket healthy = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            watch = new SocketPeerWatch(
                    1, new Connector("INTERNAL", HostResolver.SYSTEM), new HeartbeatTimeouts(0, TIMEOUT_MS));
            watch.start(reports::add);
            watchBeside(healthy, 77);
            respond(acceptHeartbeat());
            awaitHang();

            server.close();
            listen();
            watchBeside(healthy, 99);
            Socket probed = acceptHeartbeat();
            assertThat(reports.poll(TIMEOUT_MS, TimeUnit.MILLISECONDS)).isNull();
            respond(probed);
            assertThat(next()).isEqualTo(Silence.NONE);
        }
    }

    @Test
    void aSilentPeerThatAcceptsNoConnectionsIsNotReportedToHang() throws Exception {
        try (ServerSocket healthy = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            watch = new SocketPeerWatch(
                    1, new Connector("INTERNAL", HostResolver.SYSTEM), new HeartbeatTimeouts(0, TIMEOUT_MS));
            watch.start(reports::add);
            watchBeside(healthy, 77);
            Socket watched = acceptHeartbeat();
            server.close();
            respond(watched);

            assertThat(next()).isEqualTo(new Silence(Set.of(new Silent(2, false))));
            assertThat(reports.poll(TIMEOUT_MS, TimeUnit.MILLISECONDS)).isNull();
        }
    }

    @Test
    void aNodeWithAStalledDiskAccusesNobodyUntilAWholeTimeoutAfterTheStall() throws Exception {
        try (ServerSocket healthy = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            watch = new SocketPeerWatch(
                    1, new Connector("INTERNAL", HostResolver.SYSTEM), new HeartbeatTimeouts(TIMEOUT_MS, TIMEOUT_MS));
            watch.setStalled(true);
            watch.start(reports::add);
            watchBeside(healthy, 77);
            respond(acceptHeartbeat());
            assertThat(reports.poll(3 * TIMEOUT_MS, TimeUnit.MILLISECONDS)).isNull();

            long endedNs = System.nanoTime();
            watch.setStalled(false);

            assertThat(next()).isNotNull();
            assertThat(Duration.ofNanos(System.nanoTime() - endedNs)).isGreaterThan(Duration.ofMillis(TIMEOUT_MS / 2));
        }
    }

    @Test
    void aPeerIsReachedOnlyWhileItResponds() throws Exception {
        watch("PLAINTEXT", new HeartbeatTimeouts(0, PATIENT_TIMEOUT_MS / 2));
        Socket watched = acceptHeartbeat();
        assertThat(watch.connectionState(2)).isNotEqualTo(ConnectionState.CONNECTED);
        respond(watched);
        await().until(() -> watch.connectionState(2) == ConnectionState.CONNECTED);
        await().until(() -> watch.connectionState(2) == ConnectionState.FAILED);
    }

    private Socket accept() throws IOException {
        Socket connection = server.accept();
        connection.setSoTimeout(PATIENCE_MS);
        accepted.add(connection);
        return connection;
    }

    /**
     * Accepts connections until there is a heartbeat on a new one, and reads it. The others are the permanent
     * connections, which come at times of their own.
     */
    private Socket acceptHeartbeat() throws IOException {
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(PATIENCE_MS);
        server.setSoTimeout(ACCEPT_STEP_MS);
        while (System.nanoTime() < deadlineNanos) {
            try {
                unused.add(accept());
            } catch (SocketTimeoutException e) {
                // None has come: there may be a heartbeat on an earlier one.
            }
            for (Socket connection : unused) {
                if (connection.getInputStream().available() > 0) {
                    unused.remove(connection);
                    readHeartbeat(connection);
                    return connection;
                }
            }
        }
        throw new AssertionError("no heartbeat on a new connection within " + PATIENCE_MS + " ms");
    }

    /** Reads a heartbeat, which must be a request that any broker answers. */
    private static void readHeartbeat(Socket connection) throws IOException {
        DataInputStream in = new DataInputStream(connection.getInputStream());
        byte[] bytes = new byte[in.readInt()];
        in.readFully(bytes);
        assertThat(RequestHeader.parse(ByteBuffer.wrap(bytes)).apiKey()).isEqualTo(ApiKeys.API_VERSIONS);
    }

    private static void respond(Socket connection) throws IOException {
        DataOutputStream out = new DataOutputStream(connection.getOutputStream());
        out.writeInt(4);
        out.writeInt(0);
        out.flush();
    }

    @Test
    void aProcessThatAcceptsConnectionsButAnswersNothingIsReportedDead() throws Exception {
        watch("PLAINTEXT", TIMEOUT_MS);

        assertThat(next()).isInstanceOfSatisfying(Dead.class, dead -> {
            assertThat(dead.brokerId()).isEqualTo(2);
            assertThat(dead.brokerEpoch()).isEqualTo(77);
            assertThat(dead.evidence()).contains("accepts connections", "did not respond");
        });
    }

    @Test
    void heartbeatsToAHealthyProcessUseOneConnection() throws Exception {
        watch("PLAINTEXT", PATIENT_TIMEOUT_MS);
        try (Socket connection = accept()) {
            for (int i = 0; i < 3; i++) {
                readHeartbeat(connection);
                respond(connection);
            }
        }
        assertThat(reports).isEmpty();
    }

    @Test
    void aSilentConnectionIsReplacedWhenASecondOneAnswers() throws Exception {
        watch("PLAINTEXT", PATIENT_TIMEOUT_MS);
        Socket silent = acceptHeartbeat();
        respond(acceptHeartbeat());
        respond(acceptHeartbeat());

        assertThat(silent.getInputStream().read()).isEqualTo(-1);
        assertThat(reports).isEmpty();
    }

    @Test
    void aHungProcessThatAnswersAgainIsReportedAlive() throws Exception {
        watch("PLAINTEXT", TIMEOUT_MS);
        assertThat(next()).isInstanceOf(Dead.class);
        try (Socket connection = accept()) {
            readHeartbeat(connection);
            respond(connection);

            assertThat(next()).isEqualTo(new Revived(2, 77));
            readHeartbeat(connection);
        }
    }

    /** A broker with a stalled disk keeps its session, so nothing else would ever replace it. */
    @Test
    void aPeerIsReportedHoweverOftenItHangs() throws Exception {
        try (ServerSocket healthy = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            watch = new SocketPeerWatch(
                    1, new Connector("INTERNAL", HostResolver.SYSTEM), new HeartbeatTimeouts(TIMEOUT_MS, TIMEOUT_MS));
            watch.start(reports::add);
            watchBeside(healthy, 77);
            respond(acceptHeartbeat());
            for (int round = 0; round < 6; round++) {
                await().until(() -> reports.stream().anyMatch(Dead.class::isInstance)
                        && reports.contains(new Silence(Set.of(new Silent(2, true)))));
                reports.clear();
                await().until(() -> {
                    respondToAll();
                    return reports.contains(Silence.NONE);
                });
            }
        }
    }

    private void respondToAll() {
        try {
            for (Socket connection : accepted) {
                if (connection.getInputStream().available() > 0) {
                    readHeartbeat(connection);
                    respond(connection);
                }
            }
            accept();
        } catch (IOException e) {
            // The watch has given up that connection, or has opened no further one.
        }
    }

    @Test
    void aHungProcessThatDiesIsReportedDeadByItsSockets() throws Exception {
        watch("PLAINTEXT", TIMEOUT_MS);
        assertThat(next()).isInstanceOf(Dead.class);
        try (Socket first = accept();
                Socket second = accept()) {
            assertThat(first.isConnected() && second.isConnected()).isTrue();
            server.close();
        }
        assertThat(next())
                .isInstanceOfSatisfying(
                        Dead.class, dead -> assertThat(dead.evidence()).contains("refused"));
    }

    @Test
    void aPeerThatStopsAnsweringIsReportedSilentUntilItAnswersAgain() throws Exception {
        try (ServerSocket healthy = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            watch = new SocketPeerWatch(
                    1, new Connector("INTERNAL", HostResolver.SYSTEM), new HeartbeatTimeouts(0, TIMEOUT_MS));
            watch.start(reports::add);
            watch.watch(List.of(
                    peer("PLAINTEXT"),
                    GivenBrokers.broker(
                            3, 78, new Endpoint("INTERNAL", "SASL_PLAINTEXT", "127.0.0.1", healthy.getLocalPort()))));
            Socket watched = acceptHeartbeat();
            respond(watched);
            awaitHang();

            // This connection stays open, while the watch replaces its second one again and again.
            readHeartbeat(watched);
            respond(watched);
            assertThat(next()).isEqualTo(new Silence(Set.of()));
        }
    }

    /** Its own network has failed. A pause of its own gives the peers more time, which must not make them seem few. */
    @Test
    void aNodeThatGetsNoAnswersFromMostPeersReportsNoneSilent() throws Exception {
        watch("PLAINTEXT", new HeartbeatTimeouts(0, TIMEOUT_MS));
        respond(acceptHeartbeat());
        assertThat(reports.poll(3 * TIMEOUT_MS, TimeUnit.MILLISECONDS)).isNull();

        watch.executeOnNetworkThread(() -> Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(TIMEOUT_MS)));
        assertThat(reports.poll(2 * TIMEOUT_MS, TimeUnit.MILLISECONDS)).isNull();
    }

    @Test
    void aWatchThatOnlyMeasuresReportsNothingAndLeavesOutItsOwnPause() throws Exception {
        watch = new SocketPeerWatch(1, new Connector("INTERNAL", HostResolver.SYSTEM), new HeartbeatTimeouts(2_000, 0));
        PeerWatch measuring = watch.measuringOnly();
        measuring.start(reports::add);
        measuring.watch(List.of(peer("PLAINTEXT")));
        Socket watched = acceptHeartbeat();
        respond(watched);
        readHeartbeat(watched);
        long resumedMs = CompletableFuture.supplyAsync(
                        () -> {
                            var _ = watch.meter().take();
                            Uninterruptibles.sleepUninterruptibly(Duration.ofSeconds(1));
                            return TimeUnit.NANOSECONDS.toMillis(
                                    Ticker.systemTicker().nanoTime());
                        },
                        watch::executeOnNetworkThread)
                .get(PATIENCE_MS, TimeUnit.MILLISECONDS);

        SilenceDay.Peer measured = Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(
                        () -> watch.meter().take().peers().getOrDefault(2, new SilenceDay.Peer(0, 0)),
                        peer -> peer.longestMs() > 2_300);

        assertThat(measured.longestMs())
                .isLessThanOrEqualTo(
                        TimeUnit.NANOSECONDS.toMillis(Ticker.systemTicker().nanoTime()) - resumedMs);
        assertThat(reports).isEmpty();
    }

    @Test
    void onlyAHeartbeatSentAfterARollCallAnswersIt() throws Exception {
        watch("PLAINTEXT", 2L * PATIENCE_MS);
        Socket watched = acceptHeartbeat();
        watch.callRoll(1);
        CompletableFuture.runAsync(() -> {}, watch::executeOnNetworkThread).get(PATIENCE_MS, TimeUnit.MILLISECONDS);

        respond(watched);
        readHeartbeat(watched);
        assertThat(reports).isEmpty();
        respond(watched);

        assertThat(next()).isEqualTo(new Answered(2, 77, 1));
    }

    @Test
    void aRollCallNeedsNoRegularHeartbeatsAndReachesLaterRegistrations() throws Exception {
        watch("PLAINTEXT", 0);
        watch.callRoll(1);
        respond(acceptHeartbeat());
        assertThat(next()).isEqualTo(new Answered(2, 77, 1));

        watch.watch(List.of(peer("PLAINTEXT").withEpoch(99)));
        respond(acceptHeartbeat());

        assertThat(next()).isEqualTo(new Answered(2, 99, 1));
    }

    @Test
    void noHeartbeatsAreSentToAListenerWithAuthentication() throws Exception {
        watch("SASL_PLAINTEXT", TIMEOUT_MS);
        try (Socket connection = accept()) {
            connection.setSoTimeout((int) (2 * TIMEOUT_MS));
            assertThatThrownBy(() -> connection.getInputStream().read()).isInstanceOf(SocketTimeoutException.class);
        }
    }

    private BrokerRegistration peer(String protocol) {
        return GivenBrokers.broker(2, 77, new Endpoint("INTERNAL", protocol, "127.0.0.1", server.getLocalPort()));
    }
}
