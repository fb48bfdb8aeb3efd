package io.regent.broker.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.broker.network.ConnectionState.Dispatch;
import io.regent.broker.network.ConnectionState.Phase;
import io.regent.common.Invariant;
import io.regent.testing.Violates;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConnectionStateTest {
    private static final int MAX_EVENTS = 5;
    private static final List<Dispatch> WAITS = List.of(Dispatch.PARKED, Dispatch.HOLDING_HEARTBEAT);
    private static final String THROTTLE = "throttle";

    @Test
    void whatAConnectionMayDoFollowsFromItsEventsInAnyOrder() {
        walk(ConnectionState.NEW, List.of(), MAX_EVENTS);
    }

    /** @param causes the phases that were asked for, and the waits and throttles that have not ended */
    private static void walk(ConnectionState state, List<Object> causes, int eventsLeft) {
        check(state, causes);
        if (eventsLeft == 0) {
            return;
        }
        for (Phase phase : List.of(Phase.DRAINING, Phase.REFUSING, Phase.CLOSING)) {
            walk(state.advanceTo(phase), with(causes, phase), eventsLeft - 1);
        }
        for (Dispatch wait : WAITS) {
            if (causes.contains(wait)) {
                walk(state.endWait(wait), without(causes, wait), eventsLeft - 1);
            } else if (state.mayDispatch()) {
                walk(state.beginWait(wait), with(causes, wait), eventsLeft - 1);
            }
        }
        walk(state.beginThrottle(), with(causes, THROTTLE), eventsLeft - 1);
        if (causes.contains(THROTTLE)) {
            walk(state.endThrottle(), without(causes, THROTTLE), eventsLeft - 1);
        }
    }

    private static void check(ConnectionState state, List<Object> causes) {
        boolean closed = causes.contains(Phase.CLOSING);
        boolean refused = causes.contains(Phase.REFUSING);
        boolean ended = refused || causes.contains(Phase.DRAINING);
        boolean runs = !closed && !causes.contains(THROTTLE);
        String name = state + " after " + causes;

        assertThat(state.isClosing()).as(name).isEqualTo(closed);
        assertThat(state.isFinishing()).as(name).isEqualTo(ended && !closed);
        assertThat(state.acceptsBytes()).as(name).isEqualTo(!refused && !closed);
        assertThat(state.mayRead()).as(name).isEqualTo(runs && !ended);
        assertThat(state.mayDecode(true)).as(name).isEqualTo(runs && !refused);
        assertThat(state.mayDecode(false)).as(name).isEqualTo(runs && !refused && !causes.contains(Dispatch.PARKED));
        assertThat(state.mayDispatch())
                .as(name)
                .isEqualTo(runs && WAITS.stream().noneMatch(causes::contains));
    }

    @Test
    @Violates({"one dispatch at a time", "resumed only by", "ends once"})
    void aSecondWaitAndTheEndOfAPauseThatNeverBeganAreViolations() {
        ConnectionState parked = ConnectionState.NEW.beginWait(Dispatch.PARKED);

        assertThatThrownBy(() -> parked.beginWait(Dispatch.PARKED)).isInstanceOf(Invariant.Violation.class);
        assertThatThrownBy(() -> parked.endWait(Dispatch.HOLDING_HEARTBEAT)).isInstanceOf(Invariant.Violation.class);
        assertThatThrownBy(parked::endThrottle).isInstanceOf(Invariant.Violation.class);
    }

    private static List<Object> with(List<Object> causes, Object cause) {
        List<Object> more = new ArrayList<>(causes);
        more.add(cause);
        return more;
    }

    private static List<Object> without(List<Object> causes, Object cause) {
        List<Object> fewer = new ArrayList<>(causes);
        fewer.remove(cause);
        return fewer;
    }
}
