package io.regent.controller.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.controller.core.Controller;
import io.regent.controller.core.GivenBrokers;
import io.regent.controller.core.decision.Announcements;
import io.regent.controller.core.decision.Commit;
import io.regent.controller.core.decision.Decision;
import io.regent.controller.core.decision.Term;
import io.regent.controller.core.decision.TestSettings;
import io.regent.controller.core.event.ControllerRequests;
import io.regent.controller.core.event.ControllerResponse;
import io.regent.controller.core.event.Event;
import io.regent.controller.core.event.StoredHistory;
import io.regent.controller.port.Candidacy;
import io.regent.controller.port.StoreEvent;
import io.regent.metadata.Assignment;
import io.regent.metadata.BrokerDisks;
import io.regent.metadata.BrokerMarks;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.LeaderRecovery;
import io.regent.metadata.Move;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.PlanHead;
import io.regent.metadata.PlanStatus;
import io.regent.metadata.ProtocolLevel;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicId;
import io.regent.metadata.TopicImage;
import java.io.IOException;
import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Plans and handovers over time, with the real core. */
class PlanPacerTest extends LoopFixture {

    private static final Term TERM = new Term(1, 7, 7);
    private static final PartitionId MOVED = new PartitionId("orders", 0);
    private static final long BYTES = 1_000_000;

    private ClusterImage image;
    private int events;
    private int acknowledged;

    @BeforeEach
    void becomeController() {
        start(
                1,
                Candidacy.ORDINARY,
                false,
                term -> observed(Core.of(new Controller(TestSettings.DEFAULTS, term, OptionalInt.empty()), Set::of)));
        int partitions = 300;
        Assignment[] assignments = new Assignment[partitions];
        PartitionState[] states = new PartitionState[partitions];
        Arrays.fill(assignments, Assignment.of(Replicas.of(1, 2)));
        Arrays.fill(states, new PartitionState(1, 0, Replicas.of(1, 2), LeaderRecovery.RECOVERED, 6, 0));
        ClusterImage loaded = ClusterImage.of(
                IntStream.rangeClosed(1, 3)
                        .mapToObj(id -> GivenBrokers.broker(id, 100 + id))
                        .toList(),
                List.of(TopicImage.of("orders", new TopicId(7, 7), Map.of(), 0, assignments, states)),
                Set.of());
        deliver(new StoreEvent.SessionStarted());
        deliver(
                new StoreEvent.Elected(TERM),
                new StoreEvent.Loaded(TERM, loaded, new TreeMap<>(), List.of(), StoredHistory.NONE));
        deliver(new StoreEvent.Observed(new Event.ProtocolObserved(ProtocolLevel.NEWEST)));
        pass(1_000);
    }

    @Test
    void nothingHappensWithoutAPlanOrAMark() {
        int before = events;

        pass(10_000);

        assertThat(events).isEqualTo(before);
        assertThat(link.diskQueries).isZero();
    }

    @Test
    void aHandoverGoesOnInPortionsAndThenRests() {
        deliver(new StoreEvent.Observed(new Event.MarksObserved(BrokerMarks.NONE.withMaintenance(Set.of(1), 0))));
        assertThat(image.state(new PartitionId("orders", 299)).leader()).isEqualTo(1);

        pass(2_000);
        assertThat(image.state(new PartitionId("orders", 299)).leader()).isEqualTo(2);

        int before = events;
        pass(2_000);
        assertThat(events).isEqualTo(before);
    }

    @Test
    void theRateIsMeasuredAndACopyThatStopsIsReported() {
        applyPlan();
        for (int second = 1; second <= 30; second++) {
            link.disks.put(3, new BrokerDisks(Map.of(MOVED, second * 10_000L), List.of()));
            pass(1_000);
        }
        assertThat(status().transfer().bytesPerSecond()).isBetween(9_000L, 11_000L);
        assertThat(status().transfer().secondsLeft().orElseThrow()).isBetween(60L, 85L);
        assertThat(status().running().getFirst().obstacle()).isEmpty();

        pass(PlanMonitor.STALL_MS + 3_000);
        assertThat(status().transfer().bytesPerSecond()).isZero();
        assertThat(status().running().getFirst().obstacle().orElseThrow()).contains("does not gain");
    }

    @Test
    void noMoveBeginsForAWhileAfterALeaderHasShrunkAnIsr() {
        applyPlan();
        PartitionState state = image.state(new PartitionId("orders", 1));
        CompletableFuture<ControllerResponse> shrunk = loop.submit(new ControllerRequests.AlterPartition(
                1,
                101,
                List.of(new ControllerRequests.PartitionChange(
                        ControllerRequests.TopicRef.of("orders"),
                        1,
                        state.leaderEpoch(),
                        state.version(),
                        Replicas.of(1),
                        LeaderRecovery.RECOVERED,
                        Map.of())),
                false));

        pass(PlanMonitor.HOLD_MS - 1_000);
        assertThat(shrunk).isCompleted();
        assertThat(status().runningCount()).isZero();
        assertThat(status().waiting().getFirst().reason()).contains("orders-1");

        pass(2_000);
        assertThat(status().runningCount()).isEqualTo(1);
    }

    @Test
    void aReplicaIsRemovedOnlyAfterTheFirstQueryForDamageHasEnded() {
        link.disksAnswered = new CompletableFuture<>();
        applyPlan(Replicas.of(1));
        pass(2_000);
        assertThat(image.assignment(MOVED).target()).isEqualTo(Replicas.of(1, 2));

        link.disksAnswered.completeExceptionally(new IOException("denied"));
        pass(500);
        assertThat(image.assignment(MOVED).target()).isEqualTo(Replicas.of(1));
    }

    private void applyPlan() {
        applyPlan(Replicas.of(1, 2, 3));
    }

    private void applyPlan(Replicas target) {
        deliver(new StoreEvent.Observed(new Event.PlanObserved(Optional.of(new PlanHead(
                "p",
                PlanHead.Origin.OPERATOR,
                0,
                1,
                new TreeSet<>(),
                PlanHead.Command.RUN,
                OptionalLong.of(BYTES),
                5)))));
        pass(50);
        deliver(new StoreEvent.MovesRead(
                TERM, "p", List.of(new Move(MOVED, TopicId.NONE, Replicas.of(1, 2), target, BYTES))));
    }

    private PlanStatus status() {
        return image.operations().progress().status();
    }

    /** Meanwhile each commit becomes durable at once. */
    private void pass(long ms) {
        for (long passed = 0; passed < ms; passed += 50) {
            timers.pass(50);
            run();
            while (acknowledged < store.commits.size()) {
                deliver(new StoreEvent.Committed(
                        TERM, store.commits.get(acknowledged++).ticket()));
            }
        }
    }

    private Core observed(Core core) {
        return new Core() {
            @Override
            public Decision step(ClusterImage now, Event event) {
                Decision decision = core.step(now, event);
                image = decision.image();
                events++;
                return decision;
            }

            @Override
            public Iterator<Commit> commits(Decision decision) {
                return core.commits(decision);
            }

            @Override
            public Announcements storedAnnouncement(Decision first) {
                return core.storedAnnouncement(first);
            }

            @Override
            public Announcements controllerAnnouncement(Collection<BrokerRegistration> live) {
                return core.controllerAnnouncement(live);
            }
        };
    }
}
