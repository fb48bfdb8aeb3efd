package io.regent.controller.election;

import io.regent.controller.election.fitness.BrokerSurvey;
import io.regent.controller.loop.port.BrokerLink;
import io.regent.controller.loop.state.CurrentPhase;
import io.regent.controller.loop.state.Inbound;
import io.regent.controller.loop.state.LoopPhase;
import io.regent.metadata.BrokerRegistration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.utils.ExponentialBackoff;

/**
 * Keeps a survey of each broker. A registration is surveyed once, and again while the result is one that can change
 * without a restart of the broker. Used by the loop only.
 */
public final class BrokerSurveys {

    /** Short, since a broker registers a moment before it accepts connections. */
    static final long FIRST_BACKOFF_MS = 100;

    /** Bounds how long a corrected ACL or password goes unnoticed, and how often a broker logs a refusal. */
    public static final long MAX_BACKOFF_MS = 10_000;

    private static final ExponentialBackoff BACKOFF = new ExponentialBackoff(FIRST_BACKOFF_MS, 2, MAX_BACKOFF_MS, 0);

    private static final class Entry {
        private Optional<BrokerSurvey> last = Optional.empty();
        /** Whether a survey is in progress or waits for its back-off. */
        private boolean pending = true;

        private long repetitions;
    }

    private final BrokerLink link;
    private final CurrentPhase phase;
    private final Consumer<Inbound> inbox;
    private final Map<BrokerRegistration, Entry> entries = new HashMap<>();

    /** @param inbox receives the results, from any thread */
    public BrokerSurveys(BrokerLink link, CurrentPhase phase, Consumer<Inbound> inbox) {
        this.link = link;
        this.phase = phase;
        this.inbox = inbox;
    }

    /**
     * Sets the brokers to survey, and forgets all others.
     *
     * @return whether a registration is new
     */
    boolean cover(Collection<BrokerRegistration> brokers) {
        entries.keySet().retainAll(Set.copyOf(brokers));
        List<BrokerRegistration> added =
                brokers.stream().filter(broker -> !entries.containsKey(broker)).toList();
        for (BrokerRegistration broker : added) {
            entries.put(broker, new Entry());
            survey(broker);
        }
        return !added.isEmpty();
    }

    private void survey(BrokerRegistration broker) {
        if (entries.containsKey(broker) && !phase.is(LoopPhase.CLOSED)) {
            var unused = link.survey(broker).thenAccept(result -> inbox.accept(new Inbound.Surveyed(result)));
        }
    }

    void surveyed(BrokerSurvey result) {
        Entry entry = entries.get(result.broker());
        if (entry == null) {
            return;
        }
        entry.last = Optional.of(result);
        entry.pending = false;
        boolean couldNotAsk = result.failure().isPresent() && !result.failedBy(BrokerSurvey.Cause.NO_LISTENER);
        if (couldNotAsk || result.clusterAction() == BrokerSurvey.Permission.DENIED) {
            repeat(result.broker());
        }
    }

    /** Surveys the broker again after its back-off, unless that is under way. */
    void repeat(BrokerRegistration broker) {
        Entry entry = entries.get(broker);
        if (entry != null && !entry.pending) {
            entry.pending = true;
            phase.afterInAnyPhase(BACKOFF.backoff(entry.repetitions++), () -> survey(broker));
        }
    }

    /** The last survey of this registration; empty if there is none yet, or it is not covered. */
    Optional<BrokerSurvey> last(BrokerRegistration broker) {
        return Optional.ofNullable(entries.get(broker)).flatMap(entry -> entry.last);
    }

    /** Whether the first survey of this registration is in progress. */
    boolean awaits(BrokerRegistration broker) {
        return entries.containsKey(broker) && last(broker).isEmpty();
    }
}
