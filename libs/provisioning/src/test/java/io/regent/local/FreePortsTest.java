package io.regent.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import org.junit.jupiter.api.Test;

class FreePortsTest {
    @Test
    void aPortThatSomebodyListensOnIsNotFree() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThat(FreePorts.isFree(socket.getLocalPort())).isFalse();
        }
    }

    @Test
    void freePortsAreDistinctAndOutsideTheEphemeralRange() throws IOException {
        List<Integer> ports = FreePorts.free(10);
        assertThat(ports).hasSize(10).doesNotHaveDuplicates().allMatch(port -> port < 32_768);
    }

    @Test
    void aPickedPortIsFreeForItsNodeAndCannotBeReservedAgain() throws IOException {
        int port = FreePorts.free(1).getFirst();

        assertThat(FreePorts.isFree(port)).isTrue();
        assertThatThrownBy(() -> new DatagramSocket(port, InetAddress.getLoopbackAddress()).close())
                .isInstanceOf(BindException.class);
    }

    @Test
    void aPortOnWhichNobodyListensIsNotGivenAgainUntilItsClusterEnds() {
        try (FreePorts one = new FreePorts();
                FreePorts other = new FreePorts()) {
            int port = one.next();

            assertThat(one.reserve(port)).isFalse();
            assertThat(other.reserve(port)).isFalse();

            one.close();
            assertThat(other.reserve(port)).isTrue();
        }
    }
}
