package io.regent.broker.api.topic;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.broker.api.controller.LocalController;
import io.regent.controller.core.event.ControllerResponse;
import io.regent.controller.core.event.Event;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.NotControllerException;
import org.junit.jupiter.api.Test;

class CreateTopicsHandlerTest {

    private static final LocalController FOLLOWER = new LocalController() {
        @Override
        public boolean isActive() {
            return false;
        }

        @Override
        public OptionalInt controllerId() {
            return OptionalInt.of(2);
        }

        @Override
        public boolean mayHaveJustDied(int brokerId) {
            return false;
        }

        @Override
        public CompletableFuture<ControllerResponse> request(Event.Request request) {
            throw new AssertionError("not the active controller");
        }
    };

    /** NOT_CONTROLLER comes before any check of the request, so that clients look for the controller. */
    @Test
    void aBrokerThatIsNotTheControllerRefusesToCreateTopics() {
        CreateTopicsHandler handler = new CreateTopicsHandler(FOLLOWER, null, null, null);
        assertThatThrownBy(() -> handler.handle(null)).isInstanceOf(NotControllerException.class);
    }
}
