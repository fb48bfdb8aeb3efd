package io.regent.controller.loop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.controller.core.GivenBrokers;
import io.regent.controller.core.decision.Term;
import io.regent.controller.core.event.ControllerRequests;
import io.regent.controller.core.event.ControllerResponse;
import io.regent.controller.core.event.Event;
import io.regent.controller.core.event.StoredHistory;
import io.regent.controller.election.Candidate;
import io.regent.controller.port.Candidacy;
import io.regent.controller.port.LinkEvent;
import io.regent.controller.port.NodeSettings;
import io.regent.controller.port.StoreEvent;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionSet;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ControllerLoopTest extends LoopFixture {

    private static final int NODE = 2;
    private static final Term FIRST = new Term(NODE, 5, 5);
    private static final Term SECOND = new Term(NODE, 6, 6);
    private static final ControllerRequests.Shutdown REQUEST =
            new ControllerRequests.Shutdown(1, ControllerRequests.ANY_EPOCH);

    private final List<ScriptedCore> cores = new ArrayList<>();
    private final List<CompletableFuture<ControllerResponse>> responses = new ArrayList<>();

    @BeforeEach
    void start() {
        start(NODE, Candidacy.ORDINARY, true, term -> {
            cores.add(new ScriptedCore());
            return cores.get(cores.size() - 1);
        });
    }

    private void pass(long ms) {
        timers.pass(ms);
        run();
    }

    private void becomeActive(Term term) {
        deliver(
                new StoreEvent.Elected(term),
                new StoreEvent.Loaded(
                        term,
                        ClusterImage.of(List.of(broker(1)), List.of(), Set.of()),
                        new TreeMap<>(),
                        List.of(),
                        StoredHistory.NONE));
    }

    private void becomeController() {
        deliver(new StoreEvent.SessionStarted());
        becomeActive(FIRST);
    }

    private CompletableFuture<ControllerResponse> submit() {
        CompletableFuture<ControllerResponse> answer = loop.submit(REQUEST);
        responses.add(answer);
        run();
        return answer;
    }

    private void submit(int times) {
        for (int i = 0; i < times; i++) {
            responses.add(loop.submit(REQUEST));
        }
        run();
    }

    private static BrokerRegistration broker(int id) {
        return GivenBrokers.broker(id, 100 + id);
    }

    private ScriptedCore core() {
        return cores.get(cores.size() - 1);
    }

    @Test
    void aNewSessionRunsForControllerAndTheWinnerIsActive() {
        assertThat(store.elections).isZero();
        deliver(new StoreEvent.SessionStarted());
        assertThat(store.elections).isEqualTo(1);
        assertThat(loop.status().active()).isFalse();

        becomeActive(FIRST);

        assertThat(loop.status().active()).isTrue();
        assertThat(loop.status().controllerId()).hasValue(NODE);
        assertThat(loop.status().knownEpoch()).isEqualTo(5);
        assertThat(link.brokers).containsExactly(1);
        assertThat(core().steps).singleElement().isInstanceOf(Event.ClusterLoaded.class);
    }

    @Test
    void aNodeThatIsNotElectedFollowsUntilTheControllerIsGone() {
        deliver(new StoreEvent.SessionStarted(), new StoreEvent.ElectionLost(OptionalInt.of(1)));
        assertThat(loop.status().controllerId()).hasValue(1);
        pass(60_000);
        assertThat(store.elections).isEqualTo(1);

        deliver(new StoreEvent.ControllerObserved(false, OptionalInt.empty(), false));
        assertThat(store.elections).isEqualTo(2);
        assertThat(loop.status().controllerId()).isEmpty();
    }

    @Test
    void aRequestToANodeThatIsNotTheControllerFailsAtOnce() {
        deliver(new StoreEvent.SessionStarted(), new StoreEvent.ElectionLost(OptionalInt.of(1)));
        assertThatThrownBy(submit()::get).hasCauseInstanceOf(NotControllerException.class);
    }

    @Test
    void aResponseWaitsUntilEveryCommitOfItsDecisionIsDurable() {
        becomeController();
        CompletableFuture<ControllerResponse> answer = submit();
        assertThat(store.commits).extracting(FakeStore.Written::term).containsOnly(FIRST);
        assertThat(store.commits).hasSize(2);
        assertThat(link.announced).isEmpty();

        deliver(new StoreEvent.Committed(FIRST, store.commits.get(0).ticket()));
        assertThat(link.announced).hasSize(1);
        assertThat(answer).isNotDone();

        deliver(new StoreEvent.Committed(FIRST, store.commits.get(1).ticket()));
        assertThat(link.announced).hasSize(2);
        assertThat(answer).isCompletedWithValueMatching(ControllerResponse.ShutdownProgress.class::isInstance);
    }

    @Test
    void aRefusedCommitEndsTheTermAndFailsWaitingRequests() {
        becomeController();
        CompletableFuture<ControllerResponse> first = submit();
        CompletableFuture<ControllerResponse> second = submit();

        deliver(new StoreEvent.CommitFailed(FIRST, store.commits.get(0).ticket(), "the term is fenced"));

        assertThat(store.resignations).containsExactly(FIRST);
        assertThat(link.endedTerms).isEqualTo(1);
        assertThat(link.announced).isEmpty();
        assertThatThrownBy(first::get)
                .hasCauseInstanceOf(NotControllerException.class)
                .hasMessageContaining("fenced");
        assertThatThrownBy(second::get).hasCauseInstanceOf(NotControllerException.class);
        assertThat(loop.status().active()).isFalse();
    }

    @Test
    void aNodeThatAKRaftControllerReplacesNeverRunsAgain() {
        becomeController();
        deliver(new StoreEvent.KRaftControllerObserved(3000));
        assertThat(loop.replacedByKRaft()).isCompletedWithValue(3000);
        assertThat(loop.status().active()).isFalse();

        int elections = store.elections;
        deliver(new StoreEvent.ControllerObserved(false, OptionalInt.empty(), false), new StoreEvent.SessionStarted());
        pass(60_000);
        assertThat(store.elections).isEqualTo(elections);
    }

    // KAFKA-4447, KAFKA-12315
    @Test
    void eventsOfAnEndedTermDoNotReachTheNextOne() {
        becomeController();
        CompletableFuture<ControllerResponse> old = submit();
        long oldTicket = store.commits.get(1).ticket();
        deliver(new StoreEvent.ControllerObserved(true, OptionalInt.of(1), false));
        pass(Candidate.FIRST_BACKOFF_MS);
        becomeActive(SECOND);
        CompletableFuture<ControllerResponse> answer = submit();

        link.deliver(new LinkEvent.ResponseReceived(
                FIRST.epoch(),
                new Event.LeaderAndIsrResponseReceived(
                        1, 101, PartitionSet.EMPTY, PartitionSet.EMPTY, PartitionSet.EMPTY)));
        link.deliver(new LinkEvent.StaleControllerEpoch(FIRST.epoch(), 1));
        deliver(new StoreEvent.Committed(FIRST, oldTicket), new StoreEvent.CommitFailed(FIRST, oldTicket, "late"));

        assertThat(old).isCompletedExceptionally();
        assertThat(core().steps)
                .noneMatch(Event.LeaderAndIsrResponseReceived.class::isInstance)
                .hasSize(2);
        assertThat(loop.status().active()).as("still active").isTrue();
        assertThat(answer).isNotDone();
    }

    // KAFKA-6082, KAFKA-1096: the process was paused for longer than its session, and another node became the
    // controller.
    @Test
    void aControllerThatWasPausedPastItsSessionWritesNothingMore() {
        becomeController();
        submit(1);
        int written = store.commits.size();
        CompletableFuture<ControllerResponse> responses = loop.submit(REQUEST);
        store.deliver(new StoreEvent.SessionExpired());
        CompletableFuture<ControllerResponse> askedLater = loop.submit(REQUEST);
        run();

        // The first request was processed in the same turn as the expiry, which ends the term before any decision.
        assertThat(store.commits).hasSize(written);
        assertThat(link.announced).isEmpty();
        assertThatThrownBy(responses::get).hasCauseInstanceOf(NotControllerException.class);
        assertThatThrownBy(askedLater::get).hasCauseInstanceOf(NotControllerException.class);
        assertThat(store.elections).isEqualTo(1);

        deliver(new StoreEvent.SessionStarted());
        assertThat(store.elections).isEqualTo(2);
    }

    // KAFKA-4229, KAFKA-4360
    @Test
    void aNodeIsElectedAgainAfterEachSessionExpiry() {
        for (int life = 1; life <= 20; life++) {
            Term term = new Term(NODE, life, life);
            deliver(new StoreEvent.SessionStarted());
            becomeActive(term);
            assertThat(loop.status().active()).isTrue();
            timers.pass(NodeSettings.FIRST_REBALANCE_MS);
            deliver(new StoreEvent.SessionExpired());
            assertThat(loop.status().active()).isFalse();
        }
        assertThat(store.elections).isEqualTo(20);
    }

    @Test
    void theDelayBeforeTheNextElectionGrowsWithEachFailure() {
        deliver(new StoreEvent.SessionStarted());
        long longest = 0;
        for (int i = 0; i < 12; i++) {
            int before = store.elections;
            deliver(new StoreEvent.ElectionFailed("trouble"));
            assertThat(store.elections).isEqualTo(before);
            long waited = 0;
            while (store.elections == before) {
                pass(Candidate.FIRST_BACKOFF_MS);
                waited += Candidate.FIRST_BACKOFF_MS;
            }
            assertThat(waited).isGreaterThanOrEqualTo(longest).isLessThanOrEqualTo(Candidate.MAX_BACKOFF_MS);
            longest = waited;
        }
        assertThat(longest).isEqualTo(Candidate.MAX_BACKOFF_MS);
    }

    @Test
    void aCoreThatThrowsEndsTheTerm() {
        becomeController();
        core().throwing = true;
        CompletableFuture<ControllerResponse> answer = submit();
        assertThat(store.resignations).containsExactly(FIRST);
        assertThat(answer).isCompletedExceptionally();
        pass(Candidate.FIRST_BACKOFF_MS);
        becomeActive(SECOND);
        assertThat(loop.status().active()).isTrue();
    }

    @Test
    void aTurnThatThrowsEndsTheTerm() {
        becomeController();
        loop.failed(new NoClassDefFoundError("io/regent/Gone"));
        assertThat(store.resignations).containsExactly(FIRST);
        assertThat(loop.status().active()).isFalse();
        pass(Candidate.FIRST_BACKOFF_MS);
        becomeActive(SECOND);
        assertThat(loop.status().active()).isTrue();
    }

    @Test
    void aBrokerWithAHigherControllerEpochDoesNotEndATermThatZooKeeperConfirms() {
        becomeController();
        for (int refusals = 0; refusals < 3; refusals++) {
            link.deliver(new LinkEvent.StaleControllerEpoch(FIRST.epoch(), 3));
            run();
        }
        assertThat(store.commits).as("ZooKeeper is responses once").hasSize(1);
        FakeStore.Written question = store.commits.getFirst();
        assertThat(question.writes()).isEmpty();
        deliver(new StoreEvent.Committed(FIRST, question.ticket()));
        assertThat(store.resignations).isEmpty();
        assertThat(loop.status().active()).isTrue();
    }

    @Test
    void anEpochThatMostBrokersRefuseIsRaisedWithoutGivingUpTheController() {
        becomeController();
        deliver(new StoreEvent.BrokersObserved(List.of(broker(1), broker(2), broker(3))));
        refuse(1);
        assertThat(store.renewals).isEmpty();
        refuse(2);
        assertThat(store.renewals).containsExactly(FIRST);
        assertThat(store.resignations).isEmpty();
    }

    /** A broker knows of a higher epoch, and ZooKeeper does not. */
    private void refuse(int brokerId) {
        link.deliver(new LinkEvent.StaleControllerEpoch(FIRST.epoch(), brokerId));
        run();
        deliver(new StoreEvent.Committed(FIRST, store.commits.getLast().ticket()));
        pass(1);
    }

    @Test
    void aBrokerWithAHigherControllerEpochEndsATermThatZooKeeperRejects() {
        becomeController();
        link.deliver(new LinkEvent.StaleControllerEpoch(FIRST.epoch(), 3));
        run();
        deliver(new StoreEvent.CommitFailed(FIRST, store.commits.getFirst().ticket(), "the epoch is another"));
        assertThat(store.resignations).containsExactly(FIRST);
    }

    @Test
    void aDeletedControllerZnodeEndsTheTerm() {
        becomeController();
        deliver(new StoreEvent.ControllerObserved(true, OptionalInt.of(NODE), true));
        assertThat(store.resignations).isEmpty();
        deliver(new StoreEvent.ControllerObserved(false, OptionalInt.empty(), false));
        assertThat(store.resignations).containsExactly(FIRST);
    }

    @Test
    void anotherControllerEpochEndsTheTerm() {
        becomeController();
        deliver(new StoreEvent.EpochObserved(5));
        assertThat(store.resignations).isEmpty();
        deliver(new StoreEvent.EpochObserved(9));
        assertThat(store.resignations).containsExactly(FIRST);
        assertThat(loop.status().knownEpoch()).isEqualTo(9);
    }

    // KAFKA-13407
    @Test
    void aFollowerRunsForControllerWhenItsOwnSessionHoldsTheControllerZnode() {
        deliver(new StoreEvent.SessionStarted(), new StoreEvent.ElectionLost(OptionalInt.of(1)));
        deliver(new StoreEvent.ControllerObserved(true, OptionalInt.of(NODE), true));
        assertThat(store.elections).isEqualTo(2);
    }

    @Test
    void aControllerZnodeFromAnEarlierSessionOfTheNodeIsRetriedWithDelays() {
        deliver(new StoreEvent.SessionStarted(), new StoreEvent.ElectionLost(OptionalInt.of(NODE)));
        assertThat(store.elections).isEqualTo(1);
        pass(Candidate.FIRST_BACKOFF_MS);
        assertThat(store.elections).isEqualTo(2);
        deliver(new StoreEvent.ElectionLost(OptionalInt.of(NODE)));
        deliver(new StoreEvent.ControllerObserved(false, OptionalInt.empty(), false));
        assertThat(store.elections).as("gone: there is nothing to wait for").isEqualTo(3);
    }

    @Test
    void aRepairedControllerEpochEndsTheDelayBeforeTheNextElection() {
        deliver(new StoreEvent.SessionStarted());
        for (int i = 0; i < 10; i++) {
            deliver(new StoreEvent.ElectionFailed("znode /controller_epoch is unreadable"));
            pass(Candidate.MAX_BACKOFF_MS);
        }
        deliver(new StoreEvent.ElectionFailed("znode /controller_epoch is unreadable"));
        int before = store.elections;
        deliver(new StoreEvent.EpochObserved(17));
        assertThat(store.elections).isEqualTo(before + 1);
    }

    @Test
    void aNewerObservationReplacesAWaitingOne() {
        becomeController();
        deliver(
                new StoreEvent.BrokersObserved(List.of(broker(1), broker(2))),
                new StoreEvent.BrokersObserved(List.of(broker(1), broker(2), broker(3))));
        assertThat(core().steps)
                .filteredOn(Event.BrokersObserved.class::isInstance)
                .containsExactly(new Event.BrokersObserved(List.of(broker(1), broker(2), broker(3))));
        assertThat(link.brokers).containsExactly(1, 2, 3);
    }

    @Test
    void requestsDuringLoadingAreDecidedAfterwards() {
        deliver(new StoreEvent.SessionStarted(), new StoreEvent.Elected(FIRST));
        submit(1);
        assertThat(core().steps).isEmpty();
        deliver(new StoreEvent.Loaded(FIRST, ClusterImage.EMPTY, new TreeMap<>(), List.of(), StoredHistory.NONE));
        assertThat(core().steps).hasSize(2).element(0).isInstanceOf(Event.ClusterLoaded.class);
    }

    @Test
    void noFurtherEventIsDecidedWhileTooManyCommitsWait() {
        becomeController();
        submit(CommitQueue.MAX_WAITING);
        assertThat(store.commits).hasSizeLessThanOrEqualTo(CommitQueue.MAX_WAITING + 2);
        for (int i = 0; i < store.commits.size(); i++) {
            deliver(new StoreEvent.Committed(FIRST, store.commits.get(i).ticket()));
        }
        assertThat(store.commits).hasSize(2 * CommitQueue.MAX_WAITING);
        assertThat(responses).allMatch(CompletableFuture::isDone);
    }

    @Test
    void decisionsOnTopicsReadFromZooKeeperAreWrittenAfterAllEarlierCommits() {
        becomeController();
        submit(1);
        assertThat(store.commits).hasSize(2);

        deliver(new StoreEvent.Observed(new Event.TopicsObserved(List.of())));
        deliver(new StoreEvent.Committed(FIRST, store.commits.get(0).ticket()));
        assertThat(store.commits).hasSize(2);

        deliver(new StoreEvent.Committed(FIRST, store.commits.get(1).ticket()));
        assertThat(store.commits).hasSize(4);
    }

    @Test
    void aSecondChangeOfAPartitionIsWrittenWhenTheFirstIsDurable() {
        becomeController();
        core().touched = Set.of(new PartitionId("orders", 0), new PartitionId("orders", 1));
        submit(1);
        core().touched = Set.of(new PartitionId("orders", 2));
        submit(1);
        assertThat(store.commits).as("both changes").hasSize(4);

        core().touched = Set.of(new PartitionId("orders", 1));
        submit(1);
        durable(0, 3);
        assertThat(store.commits).as("with the second change on its way").hasSize(4);
        durable(3, 4);
        assertThat(store.commits).hasSize(6);

        durable(4, 6);
        assertThat(responses).allMatch(CompletableFuture::isDone);
        submit(1);
        assertThat(store.commits)
                .as("what changes it when nothing is on its way")
                .hasSize(8);
    }

    @Test
    void theStoreGetsAHintBeforeManyWrites() {
        becomeController();
        core().touched = partitions(ActiveTerm.MANY_PARTITIONS - 1);
        submit(1);
        assertThat(store.expected).isEmpty();

        core().touched = partitions(ActiveTerm.MANY_PARTITIONS);
        submit(1);
        assertThat(store.expected).containsExactly(ActiveTerm.MANY_PARTITIONS);
    }

    private static Set<PartitionId> partitions(int count) {
        return IntStream.range(0, count)
                .mapToObj(number -> new PartitionId("orders", number))
                .collect(Collectors.toSet());
    }

    private void durable(int from, int to) {
        for (int i = from; i < to; i++) {
            deliver(new StoreEvent.Committed(FIRST, store.commits.get(i).ticket()));
        }
    }

    @Test
    void tooManyWaitingRequestsAreRefused() {
        deliver(new StoreEvent.SessionStarted(), new StoreEvent.Elected(FIRST));
        submit(ActiveTerm.MAX_WAITING_REQUESTS);
        CompletableFuture<ControllerResponse> oneMore = submit();
        assertThatThrownBy(oneMore::get)
                .hasCauseInstanceOf(NotControllerException.class)
                .hasMessageContaining("retry later");
    }

    @Test
    void leadersAreRebalancedSoonAfterTheElectionAndThenAtTheInterval() {
        becomeController();
        pass(NodeSettings.FIRST_REBALANCE_MS);
        pass(300_000);
        assertThat(core().steps)
                .filteredOn(Event.RebalanceDue.class::isInstance)
                .hasSize(2);
    }

    @Test
    void aClosedLoopResignsAndNeverRunsForControllerAgain() {
        becomeController();
        CompletableFuture<ControllerResponse> pending = submit();
        CompletableFuture<Void> closed = loop.close();
        run();
        assertThat(closed).isCompleted();
        assertThatThrownBy(pending::get).hasCauseInstanceOf(NotControllerException.class);
        assertThat(store.resignations).containsExactly(FIRST);
        deliver(new StoreEvent.SessionExpired(), new StoreEvent.SessionStarted());
        pass(60_000);
        assertThat(store.elections).isEqualTo(1);
        assertThatThrownBy(submit()::get).hasCauseInstanceOf(NotControllerException.class);
    }
}
