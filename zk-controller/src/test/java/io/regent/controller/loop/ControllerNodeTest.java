package io.regent.controller.loop;

import static org.awaitility.Awaitility.await;

import io.regent.controller.ControllerNode;
import io.regent.controller.core.decision.TestSettings;
import io.regent.controller.port.Candidacy;
import io.regent.controller.port.NodeSettings;
import io.regent.controller.port.StoreEvent;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ControllerNodeTest {

    @Test
    void anErrorDoesNotEndTheLoopsThread() {
        FakeStore store = new FakeStore();
        store.error = new NoClassDefFoundError("io/regent/Gone");
        NodeSettings settings = new NodeSettings(
                1, Candidacy.ORDINARY, false, Map.of(), TestSettings.DEFAULTS, false, 300_000, false, false);
        try (ControllerNode node = new ControllerNode(settings, store, new FakeLink(), new FakePeers())) {
            node.start();
            store.deliver(new StoreEvent.SessionStarted());
            await("another election").atMost(Duration.ofSeconds(20)).until(() -> store.errors.get() > 1);
        }
    }
}
