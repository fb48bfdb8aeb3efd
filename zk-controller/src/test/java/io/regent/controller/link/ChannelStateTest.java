package io.regent.controller.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.common.Invariant;
import io.regent.controller.link.ChannelState.Connecting;
import io.regent.controller.link.ChannelState.Disconnected;
import io.regent.controller.link.ChannelState.Ready;
import io.regent.controller.link.ChannelState.Replacing;
import io.regent.controller.link.transport.BrokerConnection;
import io.regent.testing.Violates;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;

/** Tries every event in every state. */
class ChannelStateTest {
    private record Transition(ChannelState from, BrokerConnection connection, ChannelState to) {}

    private final FakeTransport network = new FakeTransport();
    private final BrokerConnection a = network.new Connection();
    private final BrokerConnection b = network.new Connection();
    private final BrokerConnection c = network.new Connection();
    private final List<ChannelState> states =
            List.of(new Disconnected(), new Connecting(a), new Ready(a), new Replacing(a, b));

    @Test
    void anAttemptDropsTheEarlierAttemptButNotTheConnectionInUse() {
        assertThat(states.stream().map(state -> state.attempted(c)))
                .containsExactly(new Connecting(c), new Connecting(c), new Replacing(a, c), new Replacing(a, c));
    }

    @Test
    @Violates("latest attempt to connect becomes ready")
    void onlyTheLatestAttemptBecomesReady() {
        assertThat(legal(ChannelState::established))
                .containsExactly(
                        new Transition(new Connecting(a), a, new Ready(a)),
                        new Transition(new Replacing(a, b), b, new Ready(b)));
    }

    @Test
    @Violates("loses only a connection that it has")
    void everyLossDisconnectsExceptThatOfASuccessor() {
        assertThat(legal(ChannelState::lost))
                .containsExactly(
                        new Transition(new Connecting(a), a, new Disconnected()),
                        new Transition(new Ready(a), a, new Disconnected()),
                        new Transition(new Replacing(a, b), a, new Disconnected()),
                        new Transition(new Replacing(a, b), b, new Ready(a)));
    }

    private List<Transition> legal(BiFunction<ChannelState, BrokerConnection, ChannelState> event) {
        List<Transition> legal = new ArrayList<>();
        for (ChannelState state : states) {
            for (BrokerConnection connection : List.of(a, b, c)) {
                try {
                    legal.add(new Transition(state, connection, event.apply(state, connection)));
                } catch (Invariant.Violation expected) {
                    // An illegal transition is left out of the result.
                }
            }
        }
        return legal;
    }
}
