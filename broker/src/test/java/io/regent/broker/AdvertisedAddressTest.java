package io.regent.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import io.regent.broker.cluster.registration.AdvertisedAddressCheck;
import io.regent.testing.TestPorts;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A broker says so if the address that it advertises to other brokers does not lead to it. */
@Tag("thorough")
class AdvertisedAddressTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    Path dir;

    @Test
    void eachWrongAddressIsLoggedOnceAndAnAddressForClientsNever() throws Exception {
        try (CapturedLog log = new CapturedLog(AdvertisedAddressCheck.class.getName(), Level.WARN);
                TestCluster other = new TestCluster(dir.resolve("other"));
                TestCluster cluster = new TestCluster(dir);
                ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            BrokerServer first = cluster.start(
                    1,
                    Map.of(
                            "listeners", "PLAINTEXT://127.0.0.1:0,OUTSIDE://127.0.0.1:0",
                            "advertised.listeners", "PLAINTEXT://127.0.0.1:0,OUTSIDE://127.0.0.1:" + TestPorts.next(),
                            "listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,OUTSIDE:PLAINTEXT"));
            cluster.start(2, advertising("127.0.0.1:" + silent.getLocalPort()));
            cluster.start(3, advertising("127.0.0.1:" + TestPorts.next()));
            // The start refuses the same spelling of that address.
            cluster.start(4, advertising(TestCluster.address(first).replace("127.0.0.1", "localhost")));
            cluster.start(5, advertising(TestCluster.address(other.start(9))));

            await().atMost(TIMEOUT)
                    .until(() -> Thread.getAllStackTraces().keySet().stream()
                            .noneMatch(thread -> thread.getName().equals("advertised-address-check")));
            assertThat(log.lines().stream().sorted())
                    .allMatch(line -> line.contains("advertised.listeners"))
                    .satisfiesExactly(
                            line -> assertThat(line)
                                    .startsWith("Broker 2 cannot reach itself")
                                    .contains("no response within"),
                            line -> assertThat(line).startsWith("Broker 3 cannot reach itself"),
                            line -> assertThat(line).contains("another broker of this cluster"),
                            line -> assertThat(line).contains("a broker of another cluster"));
        }
    }

    private static Map<String, String> advertising(String address) {
        return Map.of(
                "advertised.listeners", "PLAINTEXT://" + address,
                "regent.node.roles", "broker",
                "controlled.shutdown.enable", "false");
    }
}
