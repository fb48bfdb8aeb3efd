package io.regent.broker.api.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.api.controller.LocalController;
import io.regent.controller.core.event.ControllerRequests.CreateTopics;
import io.regent.controller.core.event.ControllerRequests.NewTopic;
import io.regent.controller.core.event.ControllerResponse;
import io.regent.controller.core.event.ControllerResponse.CreatedTopic;
import io.regent.controller.core.event.ControllerResponse.TopicsCreated;
import io.regent.controller.core.event.ErrorCode;
import io.regent.controller.core.event.Event;
import io.regent.controller.core.event.Outcome;
import io.regent.metadata.TopicId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class CreationAfterDeletionTest {
    private static final CreateTopics REQUEST = new CreateTopics(List.of(topic("old"), topic("new")), false);

    private static NewTopic topic(String name) {
        return new NewTopic(
                name, 1, (short) 1, new TreeMap<>(), Map.of(), Outcome.OK, AutoTopicCreation.randomChoices());
    }

    /** Refuses the topic "old" for a number of requests. */
    private static final class DeletingController implements LocalController {
        final List<List<String>> requests = new CopyOnWriteArrayList<>();
        private final int refusals;

        DeletingController(int refusals) {
            this.refusals = refusals;
        }

        @Override
        public CompletableFuture<ControllerResponse> request(Event.Request request) {
            List<String> names = ((CreateTopics) request)
                    .topics().stream().map(NewTopic::name).toList();
            requests.add(names);
            return CompletableFuture.completedFuture(
                    new TopicsCreated(names.stream().map(this::result).toList()));
        }

        private CreatedTopic result(String name) {
            Outcome outcome = name.equals("old") && requests.size() <= refusals
                    ? Outcome.refused(ErrorCode.TOPIC_DELETION_PENDING, "marked")
                    : Outcome.OK;
            return new CreatedTopic(name, outcome, TopicId.NONE, List.of(), Map.of());
        }

        @Override
        public boolean isActive() {
            return true;
        }

        @Override
        public OptionalInt controllerId() {
            return OptionalInt.of(1);
        }

        @Override
        public boolean mayHaveJustDied(int brokerId) {
            return false;
        }
    }

    private static List<String> results(LocalController controller, Duration timeout) throws Exception {
        return new CreationAfterDeletion(controller, System.nanoTime() + timeout.toNanos())
                .create(REQUEST).get(1, TimeUnit.MINUTES).topics().stream()
                        .map(topic -> topic.name() + " " + topic.outcome().error())
                        .toList();
    }

    @Test
    void onlyTheTopicThatIsBeingDeletedIsRequestedAgain() throws Exception {
        DeletingController controller = new DeletingController(2);

        assertThat(results(controller, Duration.ofMinutes(1))).containsExactly("old NONE", "new NONE");
        assertThat(controller.requests).containsExactly(List.of("old", "new"), List.of("old"), List.of("old"));
    }

    @Test
    void theRefusalStandsAtTheTimeout() throws Exception {
        assertThat(results(new DeletingController(Integer.MAX_VALUE), Duration.ofMillis(50)))
                .containsExactly("old TOPIC_DELETION_PENDING", "new NONE");
    }
}
