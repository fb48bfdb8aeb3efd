package io.regent.controller.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.controller.core.decision.BrokerQuery;
import io.regent.controller.core.decision.Decision;
import io.regent.controller.core.event.ControllerResponse;
import io.regent.controller.core.event.Event;
import io.regent.controller.core.leadership.PendingElections;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/** What the loop keeps for a term: the queries that were sent, the timers that run, and a response that waits. */
final class Outstanding {

    private final List<BrokerQuery> queries = new ArrayList<>();
    private final Deque<Long> timers = new ArrayDeque<>();
    private Optional<PendingElections> elections = Optional.empty();

    /** Takes the follow-ups of a decision, and returns the response that is sent after it, if any. */
    Optional<ControllerResponse> add(Decision decision) {
        queries.addAll(decision.followUps().queries());
        decision.followUps().timeoutTick().ifPresent(timers::add);
        Optional<PendingElections> begun = PendingElections.of(decision);
        if (begun.isPresent()) {
            elections = begun;
        } else if (decision.response().isPresent()) {
            return decision.response();
        }
        Optional<ControllerResponse> response = elections.flatMap(pending -> pending.responseIn(decision.image()));
        if (response.isPresent()) {
            elections = Optional.empty();
        }
        return response;
    }

    /** The queries that were not taken yet, the oldest first. Removing one from the list takes it. */
    List<BrokerQuery> queries() {
        return queries;
    }

    boolean hasTimer() {
        return !timers.isEmpty();
    }

    /** The oldest timer fires. */
    Event timeout() {
        assertThat(timers).as("running timers").isNotEmpty();
        return new Event.ComparisonsTimedOut(timers.remove());
    }
}
