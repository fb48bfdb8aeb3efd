package io.regent.zk.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.KeeperException.Code;
import org.junit.jupiter.api.Test;

class CallsTest {
    @Test
    void aPipelineFailsIfALaterCallThrows() {
        var results =
                Calls.pipeline(List.of("1", "x"), 1, text -> CompletableFuture.completedFuture(Integer.valueOf(text)));

        assertThat(results).isCompletedExceptionally();
    }

    @Test
    void anExceptionInAStageOfACallReachesTheCallerAsAFailure() {
        List<Object> outcomes = new ArrayList<>();

        Calls.<Integer>then(
                CompletableFuture.completedFuture("x").thenApply(Integer::valueOf),
                outcomes::add,
                failure -> outcomes.add(failure.code()));

        assertThat(outcomes).containsExactly(Code.SYSTEMERROR);
    }
}
