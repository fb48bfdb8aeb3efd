package io.regent.controller.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.controller.core.decision.TestSettings;
import io.regent.controller.port.Candidacy;
import io.regent.controller.port.LoopPorts;
import io.regent.controller.port.NodeSettings;
import io.regent.controller.port.StoreEvent;
import io.regent.controller.status.ControllerMetrics;
import io.regent.controller.status.TermHistory;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;

/** A loop with fake ports and a fake clock, which runs on the test's thread. */
abstract class LoopFixture {

    final FakeStore store = new FakeStore();
    final FakeLink link = new FakeLink();
    final FakePeers peers = new FakePeers();
    final VirtualTimers timers = new VirtualTimers();
    final ControllerMetrics metrics = new ControllerMetrics();
    final TermHistory history = new TermHistory(0);
    ControllerLoop loop;

    void start(int nodeId, Candidacy candidacy, boolean autoRebalance, Core.Factory cores) {
        start(
                new NodeSettings(
                        nodeId,
                        candidacy,
                        false,
                        Map.of(),
                        TestSettings.DEFAULTS,
                        autoRebalance,
                        300_000,
                        false,
                        false),
                cores);
    }

    void start(NodeSettings settings, Core.Factory cores) {
        loop = new ControllerLoop(
                settings, new LoopPorts(store, link, peers, timers), metrics, history, () -> {}, cores);
        loop.start();
    }

    @AfterEach
    void removeMetrics() {
        metrics.close();
    }

    void deliver(StoreEvent... events) {
        for (StoreEvent event : events) {
            store.deliver(event);
        }
        run();
    }

    void run() {
        int turns = 0;
        while (loop.turn()) {
            assertThat(turns++).as("turns without the loop becoming idle").isLessThan(100);
        }
    }
}
