package io.regent.zk.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ServersTest {

    private static final InetSocketAddress FIRST = InetSocketAddress.createUnresolved("127.0.0.1", 1);

    private final Servers servers =
            new Servers("127.0.0.1:1,127.0.0.1:2,127.0.0.1:3/chroot", 18_000, Optional.of(FIRST));

    private List<Integer> nextPorts(int attempts) {
        return Stream.generate(() -> servers.next(0).getPort()).limit(attempts).toList();
    }

    @Test
    void theAvoidedServerIsTriedLast() {
        assertThat(nextPorts(3)).doesNotHaveDuplicates().endsWith(1);
    }

    @Test
    void theFailedServerIsTriedLast() {
        int failed = servers.next(0).getPort();
        servers.onConnected();
        assertThat(nextPorts(3)).doesNotHaveDuplicates().endsWith(failed);
    }

    @Test
    void silentServersAreLeftOutUnlessAllAreSilent() {
        servers.skip(Set.of(FIRST));
        assertThat(nextPorts(3)).containsOnly(2, 3);
        servers.skip(Set.copyOf(servers.all()));
        assertThat(nextPorts(3)).containsOnly(1, 2, 3);
    }

    @Test
    void theClientReturnsToAnOldServerOnce() {
        int old = servers.next(0).getPort();
        servers.onConnected();
        servers.foundOld();
        assertThat(nextPorts(1)).containsExactly(old);
        assertThat(servers.isOld()).isTrue();
        assertThat(nextPorts(1)).doesNotContain(old);
        assertThat(servers.isOld()).isFalse();
    }

    @Test
    void attemptsSlowDownOnceAllServersHaveFailed() {
        assertThat(Stream.of(0, 2, 3, 39, 40).map(failures -> Servers.intervalMs(failures, 3)))
                .containsExactly(0L, 0L, 100L, 100L, 1_000L);
    }
}
