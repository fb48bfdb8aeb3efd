package io.regent.it.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.admin.health.ZooKeeperServers;
import io.regent.testing.TestPorts;
import io.regent.zk.client.ServerRole;
import io.regent.zk.client.ZkSecurity;
import java.time.Duration;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.curator.test.InstanceSpec;
import org.apache.curator.test.TestingCluster;
import org.apache.zookeeper.server.command.FourLetterCommands;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the commands learn from three servers that allow only {@code srvr}, as ZooKeeper does by default. */
@Tag("thorough")
class ZooKeeperRolesIT {
    private static final String WHITELIST = "zookeeper.4lw.commands.whitelist";
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final String formerWhitelist = Objects.requireNonNullElse(System.getProperty(WHITELIST), "srvr");

    @BeforeEach
    void allowOnlySrvr() {
        allow("srvr");
    }

    @AfterEach
    void restoreWhitelist() {
        allow(formerWhitelist);
    }

    private static void allow(String words) {
        System.setProperty(WHITELIST, words);
        FourLetterCommands.resetWhiteList();
    }

    private static InstanceSpec server() {
        return new InstanceSpec(null, TestPorts.next(), TestPorts.next(), TestPorts.next(), true, -1);
    }

    private static ZooKeeperServers awaitServing(String connect, int count) {
        return await().atMost(TIMEOUT)
                .until(
                        () -> ZooKeeperServers.ask(connect, ZkSecurity.NONE, TIMEOUT),
                        found -> found.members().isPresent()
                                && found.roles().values().stream()
                                                .filter(ServerRole::serves)
                                                .count()
                                        == count);
    }

    @Test
    void aRetiredAddressClosesNoGateButADeadMemberDoes() throws Exception {
        try (TestingCluster ensemble = new TestingCluster(
                Stream.generate(ZooKeeperRolesIT::server).limit(3).toList())) {
            ensemble.start();
            String connect = ensemble.getConnectString() + ",127.0.0.1:" + TestPorts.next();

            ZooKeeperServers whole = awaitServing(connect, 3);
            assertThat(whole.missing()).isEmpty();
            assertThat(whole.isQuorumAtRisk()).isFalse();

            ensemble.killServer(ensemble.getInstances().iterator().next());

            ZooKeeperServers weakened = awaitServing(connect, 2);
            assertThat(weakened.missing()).isNotEmpty();
            assertThat(weakened.isQuorumAtRisk()).isTrue();
        }
    }
}
