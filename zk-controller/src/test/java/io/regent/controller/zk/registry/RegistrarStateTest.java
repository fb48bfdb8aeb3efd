package io.regent.controller.zk.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.common.Invariant;
import io.regent.controller.zk.registry.RegistrarState.Registered;
import io.regent.controller.zk.registry.RegistrarState.Registering;
import io.regent.controller.zk.registry.RegistrarState.Stopped;
import io.regent.controller.zk.registry.RegistrarState.Unregistered;
import io.regent.controller.zk.registry.RegistrarState.Verifying;
import io.regent.testing.Violates;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class RegistrarStateTest {
    private static final List<UnaryOperator<RegistrarState>> RESULTS =
            List.of(RegistrarState::foundMissing, RegistrarState::checkSucceeded, RegistrarState::checkFailed);

    private final Set<RegistrarState> reached = new HashSet<>();

    @Test
    void everyStateKeepsTheLastFindingAndTheOpenRequests() {
        walk(new Unregistered(), false, 0);

        assertThat(reached)
                .containsExactlyInAnyOrder(
                        new Unregistered(),
                        new Registering(false),
                        new Registering(true),
                        new Registered(),
                        new Verifying(false),
                        new Verifying(true));
    }

    /** Takes every legal transition. {@code requests} counts the requests since the last check ended. */
    private void walk(RegistrarState state, boolean wasFound, int requests) {
        assertThat(state.isRegistered()).as("%s is registered", state).isEqualTo(wasFound);
        assertThat(state.isIdle()).as("%s is idle", state).isEqualTo(requests == 0);
        assertThat(state.mustRepeat()).as("%s must repeat", state).isEqualTo(requests > 1);
        if (!reached.add(state)) {
            return;
        }
        walk(state.sessionChanged(), false, 0);
        walk(state.checkRequested(), wasFound, requests + 1);
        if (requests > 0) {
            walk(state.foundMissing(), false, requests);
            walk(state.checkSucceeded(), true, 0);
            walk(state.checkFailed(), wasFound, 0);
        }
    }

    @Test
    void aStoppedRegistrarStaysStopped() {
        RegistrarState stopped = new Stopped();

        assertThat(List.of(stopped.sessionChanged(), stopped.checkRequested())).containsOnly(stopped);
        assertThat(RESULTS.stream().map(result -> result.apply(stopped))).containsOnly(stopped);
        assertThat(stopped.isIdle()).isFalse();
    }

    @Test
    @Violates("only while it is running")
    void aResultBetweenChecksIsAViolation() {
        for (RegistrarState idle : List.of(new Unregistered(), new Registered())) {
            for (UnaryOperator<RegistrarState> result : RESULTS) {
                assertThatThrownBy(() -> reached.add(result.apply(idle))).isInstanceOf(Invariant.Violation.class);
            }
        }
    }
}
