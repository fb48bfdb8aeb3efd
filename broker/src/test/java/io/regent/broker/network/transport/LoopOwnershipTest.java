package io.regent.broker.network.transport;

import com.google.common.base.Verify;
import com.google.common.util.concurrent.Uninterruptibles;
import java.util.concurrent.TimeUnit;
import org.jetbrains.lincheck.Lincheck;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Lincheck explores the interleavings of a loop's thread and its stand-in. It also reports one in which they wait
 * forever.
 */
@Tag("thorough")
class LoopOwnershipTest {
    private static final int INTERLEAVINGS = 300;

    /**
     * Lincheck switches threads only at objects that it knows to be shared, and it does not see what a lambda captures.
     */
    private static volatile TwoJobs shared;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void exactlyOneThreadOwnsTheLoopInEachTurnAndTheLoopIsGivenBack(boolean announced) {
        Lincheck.runConcurrentTest(INTERLEAVINGS, () -> {
            shared = new TwoJobs();
            shared.run(announced);
        });
    }

    /** The first job may announce that it blocks. The stand-in looks once, and finds any running job slow. */
    private static final class TwoJobs {
        private final LoopOwnership ownership = new LoopOwnership();
        private volatile boolean violated;

        void run(boolean announced) {
            ownership.acquire();
            Thread standIn = new Thread(this::watch);
            ownership.beginJob();
            if (announced) {
                ownership.handOver(ownership.state());
            }
            standIn.start();
            ownership.endJob(() -> {});
            turn();
            ownership.beginJob();
            ownership.endJob(() -> {});
            turn();
            Uninterruptibles.joinUninterruptibly(standIn);
            turn();
            Verify.verify(!violated, "a thread ran a turn without owning the loop");
        }

        private void watch() {
            long seen = ownership.state();
            if (seen == LoopOwnership.HANDED_OVER || ownership.handOver(seen)) {
                ownership.standIn(this::turn);
            }
        }

        private void turn() {
            if (!ownership.isOwner(Thread.currentThread())) {
                violated = true;
            }
        }
    }
}
