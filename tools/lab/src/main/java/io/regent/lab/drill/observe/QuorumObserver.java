package io.regent.lab.drill.observe;

import io.regent.admin.connect.ActiveController;
import io.regent.admin.connect.BrokerProbe;
import io.regent.lab.drill.system.BrokerAddress;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.common.utils.Utils;

/**
 * Asks the voters of a KRaft quorum themselves which one leads. A broker would forward the request to the leader that
 * it knows, and would not respond for 30 seconds if that leader hangs: KRaft would look slower than it is.
 *
 * <p>One thread.
 */
final class QuorumObserver implements AutoCloseable {
    private static final int TIMEOUT_MS = 1_000;

    private final List<BrokerAddress> voters;
    private final Map<BrokerAddress, BrokerProbe> connections = new HashMap<>();

    QuorumObserver(List<BrokerAddress> voters) {
        this.voters = voters;
    }

    boolean knowsVoters() {
        return !voters.isEmpty();
    }

    /** Of the voters that say they lead, the one with the highest epoch. */
    ActiveController leader(Predicate<BrokerAddress> mayBeAsked) {
        return voters.stream()
                .filter(mayBeAsked)
                .map(this::ask)
                .max(Comparator.comparingInt(ActiveController::epoch))
                .orElse(ActiveController.NONE);
    }

    private ActiveController ask(BrokerAddress voter) {
        try {
            if (!connections.containsKey(voter)) {
                connections.put(voter, BrokerProbe.connect(voter.host(), voter.port(), TIMEOUT_MS));
            }
            return connections.get(voter).controller();
        } catch (IOException e) {
            disconnect(voter);
            return ActiveController.NONE;
        }
    }

    private void disconnect(BrokerAddress voter) {
        Utils.closeQuietly(connections.remove(voter), "the connection to a voter");
    }

    @Override
    public void close() {
        voters.forEach(this::disconnect);
    }
}
