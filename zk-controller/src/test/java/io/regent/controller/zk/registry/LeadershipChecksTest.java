package io.regent.controller.zk.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import io.regent.metadata.znode.PartitionStateZnode;
import io.regent.zk.client.Calls;
import io.regent.zk.client.SimulatedZkEnvironment;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.ZkSession;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The checks of broker 1, which leads a partition at first. The time is virtual. */
class LeadershipChecksTest {
    private static final PartitionId PARTITION = new PartitionId("t", 0);
    private static final String PATH = PartitionStateZnode.path(PARTITION);

    @AutoClose
    private final SimulatedZkEnvironment zk = new SimulatedZkEnvironment(3);

    private final ZkHandle controller = zk.handle(zk.session("controller"));
    private final ZkSession session = zk.session("broker");
    private final LeadershipChecks checks = new LeadershipChecks(session, 1);

    @BeforeEach
    void lead() {
        zk.get(Calls.createMissing(controller, List.of(PATH)));
        elect(1);
    }

    private void elect(int leader) {
        zk.get(controller.set(
                PATH, PartitionStateZnode.encode(PartitionState.first(leader, Replicas.of(1, 2), 1)), -1));
    }

    @Test
    void aLeaderIsConfirmedOnlyUntilItIsReplaced() {
        assertThat(zk.get(checks.confirm(PARTITION))).isTrue();
        elect(2);
        assertThat(zk.get(checks.confirm(PARTITION))).isFalse();
    }

    @Test
    void manyQuestionsAtOnceAllGetTheirOwnResult() {
        List<CompletableFuture<Boolean>> led =
                Stream.generate(() -> checks.confirm(PARTITION)).limit(1_000).toList();
        CompletableFuture<Boolean> deleted = checks.confirm(new PartitionId("deleted", 0));

        assertThat(led).allMatch(zk::get);
        assertThat(zk.get(deleted)).isFalse();
    }

    @Test
    void nothingIsConfirmedWhileZooKeeperIsUnreachable() {
        zk.withoutConnection(session, () -> {
            long startMs = session.thread().nowMs();
            assertThat(zk.get(checks.confirm(PARTITION))).isFalse();
            assertThat(session.thread().nowMs() - startMs).isLessThan(2 * LeadershipChecks.TIMEOUT_MS);
        });

        zk.await(session::isConnected);
        assertThat(zk.get(checks.confirm(PARTITION))).isTrue();
    }
}
