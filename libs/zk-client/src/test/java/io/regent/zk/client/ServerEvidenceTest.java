package io.regent.zk.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class ServerEvidenceTest {

    private static final InetSocketAddress OWN = InetSocketAddress.createUnresolved("own", 1);
    private static final InetSocketAddress OTHER = InetSocketAddress.createUnresolved("other", 1);
    private static final int MANY_TICKS = 30;

    private final ServerEvidence evidence = new ServerEvidence(List.of(OWN, OTHER));

    /** Lets ticks pass, in which only the given servers respond to queries, and expects no move. */
    private void assertStays(int ticks, Map<InetSocketAddress, Long> zxids) {
        for (int i = 0; i < ticks; i++) {
            pass(1, zxids);
            assertThat(evidence.reasonToLeave(OWN)).isEmpty();
        }
    }

    private void pass(int ticks, Map<InetSocketAddress, Long> zxids) {
        for (int i = 0; i < ticks; i++) {
            evidence.tick(true).stream()
                    .filter(zxids::containsKey)
                    .forEach(server -> evidence.responded(server, OptionalLong.of(zxids.get(server))));
        }
    }

    @Test
    void aSilentServerIsLeftAtTheLimitAndNotBefore() {
        assertStays(ServerEvidence.SILENT_TICKS - 1, Map.of(OTHER, 5L));
        pass(1, Map.of(OTHER, 5L));
        assertThat(evidence.reasonToLeave(OWN)).contains("does not respond");
        assertThat(evidence.silent()).containsExactly(OWN);
    }

    @Test
    void aSessionStaysWhileTheWholeEnsembleWaitsForItsDisks() {
        assertStays(MANY_TICKS, Map.of(OWN, 5L, OTHER, 5L));
    }

    @Test
    void aServerThatKeepsRespondingIsQueriedLessAndLessOften() {
        List<Integer> queried = new ArrayList<>();
        for (int tick = 1; tick <= MANY_TICKS; tick++) {
            if (evidence.tick(true).contains(OWN)) {
                queried.add(tick);
                evidence.responded(OWN, OptionalLong.empty());
            }
        }
        assertThat(queried).containsExactly(2, 5, 9, 15, 25);
    }

    @Test
    void aSessionStaysIfNoServerResponds() {
        assertStays(MANY_TICKS, Map.of());
    }

    @Test
    void aServerThatRefusesConnectionsIsNoAlternative() {
        pass(ServerEvidence.SILENT_TICKS, Map.of());
        evidence.refused(OTHER);
        assertThat(evidence.reasonToLeave(OWN)).isEmpty();
    }

    @Test
    void aSessionStaysWithAServerThatLagsButAdvances() {
        for (long zxid = 1; zxid < MANY_TICKS; zxid++) {
            assertStays(1, Map.of(OWN, zxid, OTHER, zxid + 1_000));
        }
    }

    @Test
    void aFollowerThatRespondsButHasLostItsLeaderIsLeftAtTheSecondQuery() {
        assertStays(2 * ServerEvidence.QUERY_TICKS, Map.of(OWN, 5L, OTHER, 6L));
        pass(1, Map.of(OWN, 5L, OTHER, 6L));
        assertThat(evidence.reasonToLeave(OWN)).contains("no longer applies the ensemble's transactions");
    }

    @Test
    void aNewLeaderWithoutTransactionsIsNotAhead() {
        assertStays(MANY_TICKS, Map.of(OWN, 0x100000005L, OTHER, 0x200000000L));
    }

    @Test
    void promptRefusalsDuringAnElectionCauseNoQueries() {
        for (int i = 0; i < MANY_TICKS; i++) {
            assertThat(evidence.tick(false)).isEmpty();
        }
    }

    @Test
    void aSilentServerIsQueriedOnceAtATimeUntilItResponds() {
        pass(ServerEvidence.SILENT_TICKS, Map.of(OTHER, 5L));
        assertThat(evidence.tick(false)).isEmpty();
        evidence.unreachable(OWN);
        assertThat(evidence.tick(false)).containsExactly(OWN);
        assertThat(evidence.silent()).containsExactly(OWN);
        evidence.responded(OWN, OptionalLong.empty());
        assertThat(evidence.silent()).isEmpty();
    }

    @Test
    void onlyAServerThatServesShowsAZxid() {
        assertThat(ServerStatus.zxid("Outstanding: 0\nZxid: 0x10000002a\nMode: follower\n"))
                .hasValue(0x10000002aL);
        assertThat(ServerStatus.zxid("This ZooKeeper instance is not currently serving requests\n"))
                .isEmpty();
    }
}
