package io.regent.zk.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.net.InetAddresses;
import io.regent.common.net.HostResolver;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ServerRotationTest {

    private static final InetSocketAddress FIRST = new InetSocketAddress(InetAddresses.forString("127.0.0.1"), 1);

    private final ServerRotation servers =
            new ServerRotation("127.0.0.1:1,127.0.0.1:2,127.0.0.1:3/chroot", 18_000, Optional.of(FIRST));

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

    /** Servers behind the name {@code zk}, whose addresses end with the numbers that the list has at the time. */
    private static ServerRotation named(String connect, List<Integer> lastBytes) {
        return new ServerRotation(connect, 18_000, Optional.empty(), new HostResolver(host -> {
            List<InetAddress> addresses = new ArrayList<>();
            for (int last : lastBytes) {
                addresses.add(InetAddress.getByAddress(host, new byte[] {127, 0, 0, (byte) last}));
            }
            if (addresses.isEmpty() || !host.equals("zk")) {
                throw new UnknownHostException(host);
            }
            return addresses;
        }));
    }

    @Test
    void eachAddressOfANameIsAServerAndKeepsTheName() {
        ServerRotation named = named("zk:1", List.of(2, 3, 4));
        assertThat(Stream.generate(() -> ServerRotation.describe(named.next(0))).limit(3))
                .containsExactlyInAnyOrder("zk:1 (127.0.0.2)", "zk:1 (127.0.0.3)", "zk:1 (127.0.0.4)");
        assertThat(named.size()).isEqualTo(3);
        assertThat(named.mayHaveSeveral()).isTrue();
    }

    @Test
    void aNewAddressReplacesTheOldOne() {
        List<Integer> addresses = new CopyOnWriteArrayList<>(List.of(2));
        ServerRotation named = named("zk:1", addresses);
        InetSocketAddress old = named.next(0);
        assertThat(named.hasReplaced(old)).isFalse();
        addresses.set(0, 3);
        await().until(() -> ServerRotation.describe(named.next(0)).equals("zk:1 (127.0.0.3)"));
        assertThat(named.hasReplaced(old)).isTrue();
    }

    @Test
    void aNameWithoutAnAddressIsLeftOutUnlessNoneHasOne() {
        ServerRotation named = named("zk:1,missing:2", List.of(2));
        assertThat(Stream.generate(() -> named.next(0).getPort()).limit(3)).containsOnly(1);
        assertThat(named("zk:1", List.of()).next(0)).isEqualTo(InetSocketAddress.createUnresolved("zk", 1));
    }

    @Test
    void attemptsSlowDownOnceAllServersHaveFailed() {
        assertThat(Stream.of(0, 2, 3, 39, 40).map(failures -> ServerRotation.intervalMs(failures, 3)))
                .containsExactly(0L, 0L, 100L, 100L, 1_000L);
    }
}
