package io.regent.broker.log.manager;

import static io.regent.broker.log.manager.DiskCondition.TICKS_PER_TIMEOUT;
import static io.regent.broker.log.manager.DiskCondition.TICKS_TO_RETURN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.broker.log.PendingWrites;
import io.regent.broker.log.manager.DiskCondition.Phase;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A write lasts for the ticks that happen inside it. */
class DiskConditionTest {
    private final PendingWrites writes = new PendingWrites();
    private final Set<Phase> seen = EnumSet.noneOf(Phase.class);
    private DiskCondition condition = DiskCondition.WORKING;
    private boolean replaced;

    private void tick(int ticks) {
        for (int i = 0; i < ticks; i++) {
            condition = condition.next(writes.tick(), replaced);
            seen.add(condition.phase());
        }
    }

    private void write(int ticks) {
        writes.run(() -> tick(ticks));
    }

    @Test
    void anIdleDiskAndOneThatIsSlowButAdvancesWork() {
        tick(1_000);
        for (int i = 0; i < 100; i++) {
            write(TICKS_PER_TIMEOUT);
        }

        assertThat(seen).containsExactly(Phase.WORKING);
    }

    @Test
    void writesThatFailQuicklyAreNoStall() {
        for (int i = 0; i < 200; i++) {
            assertThatThrownBy(() -> writes.run(() -> {
                        tick(1);
                        throw new IllegalStateException();
                    }))
                    .isInstanceOf(IllegalStateException.class);
        }

        assertThat(seen).containsExactly(Phase.WORKING);
    }

    @Test
    void aStallThatEndsBeforeTheVerdictIsOverAtOnce() {
        write(TICKS_PER_TIMEOUT + 1);
        assertThat(condition.phase()).isEqualTo(Phase.STALLED);

        tick(1);
        assertThat(condition).isEqualTo(DiskCondition.WORKING);
    }

    @Test
    void oneWriteMayTakeTenTimeoutsWhileOthersAdvance() {
        writes.run(() -> {
            for (int i = 0; i < 10 * TICKS_PER_TIMEOUT; i++) {
                write(1);
            }
            assertThat(seen).containsExactly(Phase.WORKING);

            write(1);
            assertThat(condition.phase()).isEqualTo(Phase.STALLED);
        });
    }

    @Test
    void aVerdictForAnotherReasonStartsNoRecovery() {
        replaced = true;
        write(2);

        assertThat(seen).containsExactly(Phase.WORKING);
    }

    @Test
    void aReplacedBrokerReturnsOnlyAfterTheDiskHasBeenQuickWithoutABreak() {
        replaced = true;
        write(2 * TICKS_TO_RETURN);
        tick(TICKS_TO_RETURN - TICKS_PER_TIMEOUT);
        write(TICKS_PER_TIMEOUT);

        tick(TICKS_TO_RETURN - 1);
        assertThat(condition.phase()).isEqualTo(Phase.RECOVERING);
        tick(1);
        assertThat(condition).isEqualTo(DiskCondition.WORKING);
    }
}
