package io.regent.broker.network;

import static io.regent.common.HealthFinding.sentences;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ConnectionShedderTest {
    private static final long LATER_NS = TimeUnit.SECONDS.toNanos(1);

    private final List<Integer> closed = new ArrayList<>();
    private final Map<Integer, PeerActivity> activities = new HashMap<>();
    private Executor thread = Runnable::run;
    private int opened;
    private int files = 200;
    private int maxConnections = Integer.MAX_VALUE;
    private final ConnectionShedder shedder =
            new ConnectionShedder(new DescriptorBudget(() -> 1_000, () -> (long) files + opened), () -> maxConnections);

    private void connect(int count, PeerKind kind) {
        for (int i = 0; i < count; i++) {
            int number = opened;
            assertThat(shedder.makeRoom(0)).isTrue();
            shedder.add(new ConnectionShedder.Peer(
                    InetAddress.getLoopbackAddress(),
                    0,
                    () -> kind,
                    () -> activities.getOrDefault(number, PeerActivity.IDLE),
                    () -> number,
                    thread,
                    () -> closed.add(number)));
            opened++;
        }
    }

    private void connectApplications(int count, PeerActivity activity) {
        for (int i = 0; i < count; i++) {
            activities.put(opened, activity);
            connect(1, PeerKind.APPLICATION);
        }
    }

    @Test
    void theWarningComesBeforeAnyConnectionIsClosed() {
        connect(479, PeerKind.APPLICATION);
        assertThat(sentences(shedder.warnings("broker 1"))).isEmpty();
        connect(1, PeerKind.APPLICATION);
        assertThat(sentences(shedder.warnings("broker 1")))
                .singleElement()
                .asString()
                .contains("480 of the 600");
        assertThat(closed).isEmpty();
    }

    @Test
    void aNewApplicationGivesWayAndOldOnesNodesAndCommandsStay() {
        connect(500, PeerKind.APPLICATION);
        connect(36, PeerKind.NODE);
        connect(4, PeerKind.COMMAND);
        connect(61, PeerKind.APPLICATION);
        assertThat(closed).containsExactly(540);
    }

    @Test
    void aSilentConnectionGetsTimeToShowThatItIsANode() {
        connect(600, PeerKind.UNKNOWN);
        assertThat(shedder.makeRoom(0)).isFalse();
        assertThat(shedder.makeRoom(LATER_NS)).isTrue();
    }

    @Test
    void growingLogsTakeDescriptorsBack() {
        connect(600, PeerKind.APPLICATION);
        files += 100;
        shedder.trim(LATER_NS);
        assertThat(closed).hasSize(75);
    }

    @Test
    void maxConnectionsReplacesTheBudget() {
        maxConnections = 700;
        connect(700, PeerKind.APPLICATION);
        assertThat(closed).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"WAITING", "FETCHING"})
    void aRequestThatIsUnderWayIsSparedHoweverLongItTakes(PeerActivity activity) {
        connect(536, PeerKind.APPLICATION);
        connectApplications(64, activity);
        assertThat(shedder.makeRoom(TimeUnit.HOURS.toNanos(1))).isTrue();
        assertThat(closed).containsExactly(472);
    }

    @Test
    void aRequestIsNotClosedInPlaceOfConnectionsThatMayBeLoggingIn() {
        connect(599, PeerKind.UNKNOWN);
        connectApplications(1, PeerActivity.WAITING);
        assertThat(shedder.makeRoom(0)).isFalse();
        assertThat(closed).isEmpty();
    }

    @Test
    void aRequestThatArrivesJustBeforeTheCloseIsSparedAndAnotherConnectionIsClosed() {
        List<Runnable> tasks = new ArrayList<>();
        thread = tasks::add;
        connect(601, PeerKind.APPLICATION);
        activities.put(536, PeerActivity.WAITING);
        tasks.removeFirst().run();
        assertThat(closed).isEmpty();

        shedder.trim(LATER_NS);
        tasks.forEach(Runnable::run);
        assertThat(closed).containsExactly(537);
    }

    @Test
    void leakedLongPollsGiveWayToAnOlderRequestOfAnotherKind() {
        connectApplications(472, PeerActivity.FETCHING);
        connectApplications(1, PeerActivity.WAITING);
        connectApplications(128, PeerActivity.FETCHING);
        assertThat(closed).containsExactly(473);
    }

    @ParameterizedTest
    @EnumSource(names = {"WAITING", "FETCHING"})
    void endlessRequestsKeepOutNeitherNewConnectionsNorGrowingLogs(PeerActivity activity) {
        connectApplications(600, activity);
        connect(1, PeerKind.COMMAND);
        connect(1, PeerKind.APPLICATION);
        connect(2, PeerKind.UNKNOWN);
        assertThat(closed).hasSize(4);

        files += 100;
        shedder.trim(LATER_NS);
        assertThat(closed).hasSize(4 + 75).allMatch(number -> number < 600);
    }
}
