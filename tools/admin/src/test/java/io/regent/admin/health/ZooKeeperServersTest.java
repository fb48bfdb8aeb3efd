package io.regent.admin.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import com.google.common.base.Splitter;
import io.regent.admin.health.ZooKeeperServers.Members;
import io.regent.broker.health.DownServers;
import io.regent.common.HealthFinding;
import io.regent.zk.client.ServerRole;
import io.regent.zk.client.ZkSecurity;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ZooKeeperServersTest {
    private static final HealthFinding REPORTED = DownServers.warning(2, 3, "zk2:2181");

    /** @param voters 0 if the servers refuse {@code conf} */
    private static ZooKeeperServers servers(String roles, int voters, int observers) {
        Map<String, ServerRole> found = new LinkedHashMap<>();
        Splitter.on(' ')
                .split(roles)
                .forEach(role -> found.put("zk" + (found.size() + 1) + ":2181", ServerRole.valueOf(role)));
        return new ZooKeeperServers(
                found, Optional.of(new Members(voters, observers)).filter(known -> voters > 0), List.of());
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
        all serve              | LEADER FOLLOWER FOLLOWER                         | 3 | 0 | 0 | 0 | false | false
        one is dead            | LEADER UNREACHABLE FOLLOWER                      | 3 | 0 | 1 | 1 | true  | false
        the same without conf  | LEADER UNREACHABLE FOLLOWER                      | 0 | 0 | 1 | 1 | true  | false
        one is starting        | LEADER NOT_SERVING FOLLOWER                      | 3 | 0 | 1 | 1 | true  | false
        a proxy has no server  | LEADER DISCONNECTS FOLLOWER                      | 3 | 0 | 1 | 1 | true  | false
        an election            | NOT_SERVING UNREACHABLE NOT_SERVING              | 0 | 0 | 3 | 3 | true  | false
        one of four is dead    | LEADER UNREACHABLE FOLLOWER FOLLOWER             | 4 | 0 | 1 | 1 | true  | false
        one of five is dead    | LEADER UNREACHABLE FOLLOWER FOLLOWER FOLLOWER    | 5 | 0 | 1 | 1 | false | false
        two of five are dead   | LEADER UNREACHABLE UNREACHABLE FOLLOWER FOLLOWER | 5 | 0 | 2 | 2 | true  | false
        observers do not vote  | LEADER UNREACHABLE FOLLOWER OBSERVER OBSERVER    | 0 | 0 | 1 | 1 | true  | false
        an observer is dead    | LEADER FOLLOWER FOLLOWER UNREACHABLE             | 3 | 1 | 1 | 1 | false | false
        one was removed        | LEADER FOLLOWER FOLLOWER UNREACHABLE             | 3 | 0 | 1 | 0 | false | false
        a single server        | STANDALONE                                       | 1 | 0 | 0 | 0 | false | false
        a load balancer        | FOLLOWER                                         | 3 | 0 | 0 | 0 | false | true
        one refuses srvr       | LEADER UNKNOWN FOLLOWER                          | 3 | 0 | 0 | 0 | false | true
        a firewall hides all   | UNREACHABLE UNREACHABLE UNREACHABLE              | 0 | 0 | 0 | 0 | false | true
        all expect TLS         | DISCONNECTS DISCONNECTS DISCONNECTS              | 0 | 0 | 0 | 0 | false | true
        """)
    void onlyAMemberThatIsDownDelaysAWaitOrRisksTheQuorum(
            String day,
            String roles,
            int voters,
            int observers,
            int warnings,
            int missing,
            boolean atRisk,
            boolean hasGap) {
        ZooKeeperServers servers = servers(roles, voters, observers);

        assertThat(servers.warnings()).hasSize(warnings);
        assertThat(servers.missing()).hasSize(missing);
        assertThat(servers.isQuorumAtRisk()).isEqualTo(atRisk);
        assertThat(servers.gap().isPresent()).isEqualTo(hasGap);
    }

    @Test
    void theBrokersWarningsCountOnlyIfNotAllServersCouldBeAsked() {
        List<HealthFinding> reported = List.of(REPORTED, new HealthFinding.Kind("sample", "{}").of("other"));

        assertThat(servers("LEADER FOLLOWER FOLLOWER", 3, 0)
                        .withReported(reported)
                        .warnings())
                .isEmpty();
        assertThat(ZooKeeperServers.NONE.withReported(reported).missing()).containsExactly(REPORTED);
        assertThat(servers("FOLLOWER", 3, 0).withReported(reported).isQuorumAtRisk())
                .isTrue();
    }

    @Test
    void theBrokersAreNotAskedForTheirListIfAllServersAreKnown() {
        ZooKeeperServers single = servers("STANDALONE", 1, 0);

        assertThat(single.orThoseOf(() -> fail("asked"), ZkSecurity.NONE, Duration.ofSeconds(1)))
                .isEqualTo(single);
    }

    @Test
    void theMembersAreReadFromTheResponseToConf() {
        assertThat(Members.parse("""
                serverId=1
                membership:
                server.1=a:2888:3888:participant
                server.2=b:2888:3888:participant;0.0.0.0:2181
                server.3=c:2888:3888:observer
                version=0""")).contains(new Members(2, 1));
        assertThat(Members.parse("conf is not executed because it is not in the whitelist.\n"))
                .isEmpty();
    }
}
