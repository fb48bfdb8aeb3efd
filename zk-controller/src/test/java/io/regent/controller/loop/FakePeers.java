package io.regent.controller.loop;

import io.regent.controller.port.PeerWatch;
import io.regent.metadata.BrokerRegistration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** A watch that answers roll calls, and otherwise reports only what the test makes it report. */
final class FakePeers implements PeerWatch {

    final Map<Integer, ConnectionState> connectionStates = new HashMap<>();
    List<Integer> watched = List.of();
    boolean answersAtOnce = true;
    boolean decidesAlone;
    long rollCall;
    private List<BrokerRegistration> registrations = List.of();
    private Consumer<Report> listener;

    @Override
    public void start(Consumer<Report> newListener) {
        listener = newListener;
    }

    void die(int brokerId, long brokerEpoch) {
        listener.accept(new Dead(brokerId, brokerEpoch, Sign.CLOSED_CONNECTIONS, "the test says so"));
    }

    void hang(int brokerId, long brokerEpoch) {
        listener.accept(new Dead(brokerId, brokerEpoch, Sign.MISSED_HEARTBEATS, "the test says so"));
    }

    void revive(int brokerId, long brokerEpoch) {
        listener.accept(new Revived(brokerId, brokerEpoch));
    }

    void silence(Set<Silent> nodes) {
        listener.accept(new Silence(nodes));
    }

    @Override
    public boolean reportsSilence() {
        return true;
    }

    @Override
    public boolean decidesAlone() {
        return decidesAlone;
    }

    @Override
    public void watch(Collection<BrokerRegistration> peers) {
        watched = peers.stream().map(BrokerRegistration::id).toList();
        registrations = List.copyOf(peers);
        callRoll(rollCall);
    }

    @Override
    public void callRoll(long number) {
        rollCall = number;
        if (answersAtOnce && number > 0) {
            registrations.forEach(peer -> answer(peer.id(), peer.epoch(), number));
        }
    }

    void answer(int brokerId, long brokerEpoch, long number) {
        listener.accept(new Answered(brokerId, brokerEpoch, number));
    }

    /** Connected, unless the test has set another state. */
    @Override
    public ConnectionState connectionState(int brokerId) {
        return connectionStates.getOrDefault(brokerId, ConnectionState.CONNECTED);
    }

    @Override
    public void close() {}
}
