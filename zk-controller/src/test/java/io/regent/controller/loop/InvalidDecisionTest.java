package io.regent.controller.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.controller.core.GivenBrokers;
import io.regent.controller.core.decision.Announcements;
import io.regent.controller.core.decision.Commit;
import io.regent.controller.core.decision.Decision;
import io.regent.controller.core.decision.Term;
import io.regent.controller.core.event.ControllerRequests;
import io.regent.controller.core.event.ControllerResponse;
import io.regent.controller.core.event.Event;
import io.regent.controller.core.event.StoredHistory;
import io.regent.controller.election.Candidate;
import io.regent.controller.port.Candidacy;
import io.regent.controller.port.StoreEvent;
import io.regent.metadata.Assignment;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.ImageEditor;
import io.regent.metadata.LeaderRecovery;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicId;
import io.regent.metadata.TopicImage;
import io.regent.testing.Violates;
import java.time.Duration;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a node does when its core decides what must never be. */
class InvalidDecisionTest extends LoopFixture {

    private static final int NODE = 2;
    private static final Term FIRST = new Term(NODE, 5, 5);
    private static final Term SECOND = new Term(NODE, 6, 6);
    private static final PartitionId BAD = new PartitionId("orders", 0);
    private static final PartitionId GOOD = new PartitionId("orders", 1);
    private static final TopicId ID = new TopicId(1, 1);
    private static final Event.Request REQUEST = new ControllerRequests.Shutdown(1, ControllerRequests.ANY_EPOCH);

    /** Elects broker 1 for each partition on each request; but for one of them, it forgets to put it into the ISR. */
    private static final class FaultyCore implements Core {
        private final ScriptedCore sound = new ScriptedCore();

        @Override
        public Decision step(ClusterImage now, Event event) {
            Decision decision = sound.step(now, event);
            if (!(event instanceof Event.Request)) {
                return decision;
            }
            ImageEditor editor = now.edit();
            elect(editor, BAD, Replicas.of(2));
            elect(editor, GOOD, Replicas.of(1));
            return new Decision(editor.delta(), List.of(), decision.response(), false, decision.followUps());
        }

        private static void elect(ImageEditor editor, PartitionId partition, Replicas isr) {
            if (editor.state(partition).exists()) {
                editor.setState(partition, editor.state(partition).elect(1, isr, LeaderRecovery.RECOVERED, 5));
            }
        }

        @Override
        public Iterator<Commit> commits(Decision decision) {
            return sound.commits(decision);
        }

        @Override
        public Announcements storedAnnouncement(Decision first) {
            return sound.storedAnnouncement(first);
        }

        @Override
        public Announcements controllerAnnouncement(Collection<BrokerRegistration> live) {
            return sound.controllerAnnouncement(live);
        }
    }

    @BeforeEach
    void start() {
        start(NODE, Candidacy.ORDINARY, false, term -> new FaultyCore());
        deliver(new StoreEvent.SessionStarted());
    }

    private void becomeController(Term term, TopicId topicId) {
        Assignment assignment = Assignment.of(Replicas.of(1, 2));
        PartitionState state = PartitionState.first(2, Replicas.of(1, 2), 4);
        TopicImage topic = TopicImage.of(
                "orders", topicId, Map.of(), 0, new Assignment[] {assignment, assignment}, new PartitionState[] {
                    state, state
                });
        ClusterImage loaded = ClusterImage.of(List.of(GivenBrokers.broker(1, 101)), List.of(topic), Set.of());
        deliver(
                new StoreEvent.Elected(term),
                new StoreEvent.Loaded(term, loaded, new TreeMap<>(), List.of(), StoredHistory.NONE));
    }

    private CompletableFuture<ControllerResponse> request() {
        CompletableFuture<ControllerResponse> response = loop.submit(REQUEST);
        run();
        return response;
    }

    private void decideInvalidly() {
        becomeController(FIRST, ID);
        var _ = request();
        timers.pass(Candidate.FIRST_BACKOFF_MS);
        run();
    }

    @Test
    @Violates("leader 1 is not in the ISR")
    void theTermEndsBeforeAnythingOfTheDecisionIsWrittenOrSent() {
        becomeController(FIRST, ID);
        CompletableFuture<ControllerResponse> response = request();

        assertThat(store.resignations).containsExactly(FIRST);
        assertThat(store.commits).isEmpty();
        assertThat(link.announced).isEmpty();
        assertThat(metrics.invalidDecisions()).isEqualTo(1);
        assertThat(response)
                .as("a client that were sent to another controller would repeat its request there")
                .isCompletedExceptionally()
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withCauseInstanceOf(InvalidDecisionException.class)
                .withMessageContaining("partition orders-0: leader 1 is not in the ISR [2]")
                .withMessageContaining("Shutdown[");
    }

    @Test
    @Violates("leader 1 is not in the ISR")
    void theNextTermLeavesThePartitionAsItIsAndDecidesOnAllOthers() {
        decideInvalidly();
        becomeController(SECOND, ID);
        CompletableFuture<ControllerResponse> response = request();
        store.commits.stream().toList().forEach(each -> deliver(new StoreEvent.Committed(SECOND, each.ticket())));

        assertThat(response).isCompleted();
        assertThat(loop.status().active()).isTrue();
        assertThat(loop.status().image().state(GOOD).leader()).isEqualTo(1);
        assertThat(loop.status().image().state(BAD)).isEqualTo(PartitionState.UNREADABLE);
        assertThat(metrics.invalidDecisions()).isEqualTo(1);
    }

    @Test
    @Violates("leader 1 is not in the ISR")
    void thePartitionIsManagedAgainInANewTermAfterAWhile() {
        decideInvalidly();
        becomeController(SECOND, ID);

        timers.pass(AbandonedPartitions.RETRY_MS);
        run();

        assertThat(store.renewals).containsExactly(SECOND);
        becomeController(new Term(NODE, 7, 7), ID);
        assertThat(loop.status().image().state(BAD).leader()).isEqualTo(2);
    }

    @Test
    @Violates("leader 1 is not in the ISR")
    void aNewTopicOfTheSameNameIsDecidedOn() {
        decideInvalidly();
        becomeController(SECOND, new TopicId(1, 2));
        assertThat(loop.status().image().state(BAD).leader()).isEqualTo(2);
    }
}
