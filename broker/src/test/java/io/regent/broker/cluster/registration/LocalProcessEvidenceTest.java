package io.regent.broker.cluster.registration;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.metadata.Endpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalProcessEvidenceTest {
    private static final String LISTENER = "INTERNAL";
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    @TempDir
    private Path dir;

    private Path first;
    private Path second;
    private Set<String> earlier;

    @BeforeEach
    void lock() throws IOException {
        first = Files.createFile(dir.resolve("first"));
        second = Files.createFile(dir.resolve("second"));
        earlier = locks("boot", 9092, first, second);
    }

    private static Set<String> locks(String boot, int port, Path... files) {
        return new LocalProcessEvidence(LISTENER, new InetSocketAddress(LOOPBACK, port), List.of(files), boot).locks();
    }

    @Test
    void theSameAddressShowsADeathAlsoWithNewLogDirectories() throws IOException {
        assertThat(locks("boot", 9092, Files.createFile(dir.resolve("new")))).containsAnyElementsOf(earlier);
    }

    @Test
    void theSameLogDirectoriesShowADeathAlsoWithAnotherAddress() {
        assertThat(locks("boot", 9093, second, first)).containsAnyElementsOf(earlier);
    }

    @Test
    void aCloneOfTheMachineShowsNothing() {
        assertThat(locks("another boot", 9092, first, second)).doesNotContainAnyElementsOf(earlier);
    }

    @Test
    void copiesOfTheLogDirectoriesShowNothing() throws IOException {
        Set<String> locks = locks(
                "boot", 9093, Files.copy(first, dir.resolve("copy-1")), Files.copy(second, dir.resolve("copy-2")));

        assertThat(locks).doesNotContainAnyElementsOf(earlier);
    }

    @Test
    void oneOfTwoLogDirectoriesShowsNothing() {
        assertThat(locks("boot", 9093, first)).doesNotContainAnyElementsOf(earlier);
    }

    @Test
    void onlyAnotherSocketAtTheInterBrokerAddressShowsALiveProcess() throws Exception {
        try (ServerSocket own = new ServerSocket(0, 5, LOOPBACK)) {
            LocalProcessEvidence evidence =
                    new LocalProcessEvidence(LISTENER, (InetSocketAddress) own.getLocalSocketAddress(), List.of());
            assertThat(findsAnother(evidence, LISTENER, own.getLocalPort())).isFalse();

            int port;
            try (ServerSocket paused = new ServerSocket(0, 5, LOOPBACK)) {
                port = paused.getLocalPort();
                assertThat(findsAnother(evidence, LISTENER, port)).isTrue();
                assertThat(findsAnother(evidence, "CLIENTS", port)).isFalse();
            }
            assertThat(findsAnother(evidence, LISTENER, port)).isFalse();
        }
    }

    private static boolean findsAnother(LocalProcessEvidence evidence, String listener, int port) throws Exception {
        return evidence.anotherProcessListensAt(
                        List.of(new Endpoint(listener, "PLAINTEXT", LOOPBACK.getHostAddress(), port)))
                .get(20, TimeUnit.SECONDS);
    }
}
