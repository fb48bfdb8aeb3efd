package io.regent.controller.zk.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.controller.port.PeerWatch;
import io.regent.controller.port.SilenceReports;
import io.regent.metadata.znode.SilenceZnodes;
import io.regent.zk.client.WatchedZnode;
import io.regent.zk.client.ZkFixture;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.ZkSession;
import io.regent.zk.client.ZooKeeperSession;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.zookeeper.AddWatchMode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("thorough")
class SilenceReporterTest {

    private static final PeerWatch.Silent BROKER_2 = new PeerWatch.Silent(2, false);

    private ZkFixture zk;

    @BeforeEach
    void start() throws Exception {
        zk = new ZkFixture().withRoots();
    }

    @AfterEach
    void stop() throws Exception {
        zk.close();
    }

    /** A node that reports as it is told, and reads the reports of all. */
    private static final class Witness implements ZkSession.Listener {
        private final ZooKeeperSession session;
        private final SilenceReporter reporter;
        private final WatchedZnode<List<String>> children;

        Witness(ZooKeeperSession session, int id) {
            this.session = session;
            this.reporter = new SilenceReporter(session, id);
            this.children = new WatchedZnode<>(
                    SilenceZnodes.PARENT,
                    AddWatchMode.PERSISTENT,
                    session,
                    List.of(),
                    handle -> handle.children(SilenceZnodes.PARENT),
                    reporter::observed);
            session.addListener(this);
            session.thread().execute(() -> session.handle().ifPresent(this::began));
        }

        @Override
        public void began(ZkHandle handle) {
            children.watch(handle);
        }

        void report(PeerWatch.Silent... silent) {
            session.thread().execute(() -> reporter.report(List.of(silent)));
        }
    }

    private SilenceReports reports() throws Exception {
        return zk.exists(SilenceZnodes.PARENT)
                ? SilenceReporter.reports(zk.admin.getChildren(SilenceZnodes.PARENT, false))
                : SilenceReports.NONE;
    }

    private void awaitReports(Map<Integer, Set<PeerWatch.Silent>> byWitness) {
        await().untilAsserted(() -> assertThat(reports()).isEqualTo(new SilenceReports(byWitness)));
    }

    @Test
    void reportsOfSeveralNodesStandSideBySideAndAreWithdrawn() throws Exception {
        Witness one = new Witness(zk.session("1"), 1);
        Witness three = new Witness(zk.session("3"), 3);
        one.report(BROKER_2);
        three.report(BROKER_2, new PeerWatch.Silent(4, true));
        awaitReports(Map.of(1, Set.of(BROKER_2), 3, Set.of(BROKER_2, new PeerWatch.Silent(4, true))));
        assertThat(zk.admin.getChildren(SilenceZnodes.PARENT, false)).containsOnly("1", "3", "v2-1-2", "v2-3-2-4h");

        three.report();
        awaitReports(Map.of(1, Set.of(BROKER_2), 3, Set.of()));
    }

    @Test
    void anObserverHasNoVoteAmongTheWitnesses() throws Exception {
        Witness one = new Witness(zk.session("1"), 1);
        one.reporter.onlyObserve();
        one.report(BROKER_2);
        await().until(() -> zk.exists(SilenceZnodes.PARENT + "/observer-v2-1-2"));
        assertThat(reports()).isEqualTo(SilenceReports.NONE);

        one.report();
        await().until(() -> zk.admin.getChildren(SilenceZnodes.PARENT, false).equals(List.of("observer-1")));
    }

    @Test
    void reportsAreMadeAgainInANewSession() throws Exception {
        ZooKeeperSession session = zk.session("1");
        new Witness(session, 1).report(BROKER_2);
        awaitReports(Map.of(1, Set.of(BROKER_2)));
        long before = zk.stat(SilenceZnodes.witnessPath(1)).getEphemeralOwner();

        zk.expire(session);

        await().ignoreExceptions()
                .untilAsserted(
                        () -> assertThat(zk.stat(SilenceZnodes.witnessPath(1)).getEphemeralOwner())
                                .isNotEqualTo(before));
        awaitReports(Map.of(1, Set.of(BROKER_2)));
    }

    @Test
    void whatAnEarlierProcessOfTheNodeReportedIsWithdrawn() throws Exception {
        new Witness(zk.session("killed"), 1).report(BROKER_2);
        awaitReports(Map.of(1, Set.of(BROKER_2)));

        new Witness(zk.session("restarted"), 1).report();

        awaitReports(Map.of(1, Set.of()));
    }

    @Test
    void aRestartedWitnessDoesNotRelyOnTheSessionOfItsEarlierProcess() throws Exception {
        new Witness(zk.session("killed"), 1).report();
        awaitReports(Map.of(1, Set.of()));
        long earlier = zk.stat(SilenceZnodes.witnessPath(1)).getEphemeralOwner();

        new Witness(zk.session("restarted"), 1).report(BROKER_2);

        await().untilAsserted(
                        () -> assertThat(zk.stat(SilenceZnodes.witnessPath(1)).getEphemeralOwner())
                                .isNotEqualTo(earlier));
    }

    @Test
    void onlyTheReportsOfWitnessesCount() {
        assertThat(SilenceReporter.reports(List.of("1", "v2-1-2-4", "3", "v2-3-2h", "v2-9-2")))
                .isEqualTo(new SilenceReports(Map.of(
                        1,
                        Set.of(BROKER_2, new PeerWatch.Silent(4, false)),
                        3,
                        Set.of(new PeerWatch.Silent(2, true)))));
    }

    /** Those nodes know witnesses and reports by these two patterns. */
    @Test
    void nodesThatKnowOnlyTheFirstFormatSeeTheWitnessAndIgnoreItsReport() throws Exception {
        new Witness(zk.session("1"), 1).report(BROKER_2);
        awaitReports(Map.of(1, Set.of(BROKER_2)));

        assertThat(zk.admin.getChildren(SilenceZnodes.PARENT, false))
                .noneMatch(name -> name.matches("\\d{1,9}-\\d{1,9}-\\d{1,18}"))
                .filteredOn(name -> name.matches("\\d{1,9}"))
                .containsExactly("1");
    }

    @Test
    void otherChildrenAreIgnored() {
        assertThat(SilenceReporter.reports(List.of("x", "1-2", "1-2-3-4", "99999999999", "", "v2", "v2-1-x", "v3-1-2")))
                .isEqualTo(SilenceReports.NONE);
    }
}
