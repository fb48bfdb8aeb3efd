package io.regent.admin.check;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.regent.common.net.HostResolver;
import io.regent.testing.TestPorts;
import io.regent.zk.client.ZkSecurity;
import java.net.UnknownHostException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ServerReportTest {
    /** Reserved for this test, and closed. */
    private final int port = TestPorts.next();

    private List<ServerReport> reportsOf(String... addresses) {
        return ServerReport.readAll(
                "zk:" + port,
                ZkSecurity.NONE,
                new HostResolver(host ->
                        Stream.of(addresses).map(InetAddresses::forString).toList()));
    }

    @Test
    void eachAddressOfANameIsAServer() {
        assertThat(reportsOf("127.0.0.1", "127.0.0.2"))
                .extracting(ServerReport::name)
                .containsExactly("zk:" + port + " (127.0.0.1)", "zk:" + port + " (127.0.0.2)");
    }

    @Test
    void aHostWithBothIpVersionsIsOneServer() {
        assertThat(reportsOf("127.0.0.1", "::1")).extracting(ServerReport::name).containsExactly("zk:" + port);
    }

    @Test
    void aNameWithoutAddressesIsAServerThatFails() {
        HostResolver unknown = new HostResolver(host -> {
            throw new UnknownHostException(host);
        });

        assertThat(ServerReport.readAll("zk:" + port, ZkSecurity.NONE, unknown))
                .singleElement()
                .satisfies(report -> assertThat(report.failure().orElseThrow()).contains("UnknownHostException"));
    }
}
