package io.regent.controller.zk.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.controller.core.event.ControllerRequests;
import io.regent.controller.core.event.ControllerRequests.ElectionType;
import io.regent.controller.loop.NotControllerException;
import io.regent.zk.client.ZkFixture;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A whole node with its own threads: that of its session, and that of the controller. */
@Tag("thorough")
class ExpiryUnderLoadTest {

    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final int EXPIRIES = 5;

    @AutoClose
    private ZkFixture zk;

    private volatile boolean stopped;

    /** The two threads must not wait for each other, or the node could never be the controller again. */
    @Test
    void sessionsThatExpireDuringLeaderElectionsAreFollowedByNewTerms() throws Exception {
        zk = new ZkFixture().withRoots();
        TestNode node = TestNode.start(zk, 1);
        awaitActive(node);
        node.createTopic("balanced", 20, 1);
        CompletableFuture<Integer> elections = CompletableFuture.supplyAsync(() -> electWithoutEnd(node));

        for (int i = 0; i < EXPIRIES; i++) {
            int epoch = node.controller().knownControllerEpoch();
            zk.expire(node.session());
            await().atMost(PATIENCE).until(() -> node.controller().knownControllerEpoch() > epoch);
            awaitActive(node);
        }

        stopped = true;
        assertThat(elections.get()).as("elections that were answered").isPositive();
    }

    private static void awaitActive(TestNode node) {
        await().atMost(PATIENCE).until(node.controller()::isActive);
    }

    private int electWithoutEnd(TestNode node) {
        int answered = 0;
        while (!stopped) {
            try {
                node.ask(new ControllerRequests.ElectLeaders(
                        ElectionType.PREFERRED, Optional.empty(), /* timeoutMs= */ 60_000));
                answered++;
            } catch (ExecutionException e) {
                assertThat(e).as("between two terms").hasCauseInstanceOf(NotControllerException.class);
            } catch (Exception e) {
                throw new IllegalStateException("an election was never answered", e);
            }
        }
        return answered;
    }
}
