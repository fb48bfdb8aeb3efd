package io.regent.admin.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.admin.health.ZooKeeperServers;
import io.regent.admin.operations.BrokerQueries;
import io.regent.admin.operations.ClusterSpace;
import io.regent.broker.health.DownServers;
import io.regent.controller.core.leadership.RestartCheck;
import io.regent.zk.client.ServerRole;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class StopVerdictTest {
    private static final String DOWN = DownServers.warning(2, 3, "host2:2181").sentence();

    private static StopVerdict verdict(Map<String, ServerRole> roles) {
        return new StopVerdict(
                new TreeSet<>(Set.of(1)),
                Set.of(),
                new RestartCheck(List.of(), List.of()),
                new ClusterSpace(new BrokerQueries.Responses<>(new TreeMap<>(), new TreeMap<>())),
                Optional.empty(),
                List.of(),
                new ZooKeeperServers(
                        new TreeMap<>(roles), Optional.of(new ZooKeeperServers.Members(roles.size(), 0)), List.of()),
                false);
    }

    @Test
    void theHostOfASingleZooKeeperServerMayStop() {
        StopVerdict verdict =
                verdict(Map.of("host1:2181", ServerRole.STANDALONE)).withHosts();

        assertThat(verdict.isSafe()).isTrue();
        assertThat(verdict.lines()).anyMatch(line -> line.contains("too few servers to spare one"));
    }

    @Test
    void withoutAZooKeeperServerToSpareABrokerMayStopButNotItsHost() {
        StopVerdict verdict = verdict(Map.of(
                "host1:2181",
                ServerRole.LEADER,
                "host2:2181",
                ServerRole.UNREACHABLE,
                "host3:2181",
                ServerRole.FOLLOWER));

        assertThat(verdict.withHosts().document()).containsEntry("safe", false);
        assertThat(verdict.withHosts().lines())
                .containsExactly(
                        "Stopping broker 1 puts no partition at risk, but stopping a host is not safe.",
                        "ZooKeeper's quorum has no server to spare.",
                        "Warning: " + DOWN + ".");
        assertThat(verdict.document()).containsEntry("safe", true).containsEntry("warnings", List.of(DOWN));
    }
}
