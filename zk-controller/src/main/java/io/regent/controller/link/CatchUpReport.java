package io.regent.controller.link;

import io.regent.controller.link.transport.BrokerConnection;
import io.regent.controller.link.transport.StandbyTag;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** The report that the loop awaits from one channel before the next step of a handover. Confined to its event loop. */
final class CatchUpReport {
    private CompletableFuture<Boolean> isStandbyBehind = CompletableFuture.completedFuture(false);
    private boolean checksStandby;
    private boolean isChecking;

    /** The listener is called once, with whether the broker's standby is behind or could not be checked. */
    void request(boolean withStandby, Consumer<Boolean> listener) {
        checksStandby = withStandby;
        isChecking = false;
        isStandbyBehind = new CompletableFuture<>();
        var _ = isStandbyBehind.thenAccept(listener);
    }

    /** The broker has responded to everything that was queued for it. */
    void caughtUp(BrokerConnection connection) {
        CompletableFuture<Boolean> report = isStandbyBehind;
        if (!checksStandby) {
            report.complete(false);
        } else if (!report.isDone() && !isChecking) {
            isChecking = true;
            var _ = StandbyTag.isBehind(connection)
                    .whenComplete((isBehind, failure) -> report.complete(failure != null || isBehind));
        }
    }

    /** No response can be expected, so the loop must not wait for one. */
    void giveUp() {
        isStandbyBehind.complete(checksStandby);
    }
}
