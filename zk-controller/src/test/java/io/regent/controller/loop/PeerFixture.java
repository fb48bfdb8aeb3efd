package io.regent.controller.loop;

import io.regent.controller.core.GivenBrokers;
import io.regent.controller.core.decision.Term;
import io.regent.controller.core.event.Event;
import io.regent.controller.core.event.StoredHistory;
import io.regent.controller.membership.DeathReports;
import io.regent.controller.port.Candidacy;
import io.regent.controller.port.StoreEvent;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterImage;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;

/** The loop of node 1 in a cluster of several brokers. */
abstract class PeerFixture extends LoopFixture {

    private static final int NODE = 1;
    static final Term TERM = new Term(NODE, 5, 9);

    final ScriptedCore core = new ScriptedCore();
    private final int[] registered;

    PeerFixture(int... registered) {
        this.registered = registered;
    }

    @BeforeEach
    void start() {
        start(NODE, Candidacy.ORDINARY, false, term -> core);
        deliver(new StoreEvent.SessionStarted(), observed(registered));
    }

    void becomeActive() {
        deliver(
                new StoreEvent.Elected(TERM),
                new StoreEvent.Loaded(
                        TERM,
                        ClusterImage.of(brokers(registered), List.of(), Set.of()),
                        new TreeMap<>(),
                        List.of(),
                        StoredHistory.NONE));
    }

    /** The live brokers of the core's last event about them. */
    List<Integer> live() {
        return lastObserved().brokers().stream().map(BrokerRegistration::id).toList();
    }

    /** The suspected brokers of that event. */
    Set<Integer> suspected() {
        return lastObserved().suspected();
    }

    Event.BrokersObserved lastObserved() {
        return core.steps.reversed().stream()
                .filter(Event.BrokersObserved.class::isInstance)
                .map(Event.BrokersObserved.class::cast)
                .findFirst()
                .orElseThrow();
    }

    /** In small steps, since the loop sets its next timer only when it runs. */
    void pass(long ms) {
        for (long left = ms; left > 0; left -= DeathReports.RECHECK_MS) {
            timers.pass(Math.min(left, DeathReports.RECHECK_MS));
            run();
        }
    }

    StoreEvent.BrokersObserved observed(int... ids) {
        return new StoreEvent.BrokersObserved(brokers(ids));
    }

    List<BrokerRegistration> brokers(int... ids) {
        return Arrays.stream(ids).mapToObj(id -> broker(id, epochOf(id))).toList();
    }

    static long epochOf(int id) {
        return 100L + id;
    }

    /** Without a mark, as a broker of Apache Kafka registers. */
    BrokerRegistration broker(int id, long epoch) {
        return GivenBrokers.broker(id, epoch);
    }
}
