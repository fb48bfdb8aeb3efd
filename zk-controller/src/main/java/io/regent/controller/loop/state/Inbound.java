package io.regent.controller.loop.state;

import io.regent.controller.core.event.ControllerResponse;
import io.regent.controller.core.event.Event;
import io.regent.controller.election.fitness.BrokerSurvey;
import io.regent.controller.loop.port.LinkEvent;
import io.regent.controller.loop.port.PeerWatch;
import io.regent.controller.loop.port.StoreEvent;
import java.util.concurrent.CompletableFuture;

/** A message in the inbox of a {@code ControllerLoop}. Immutable. */
public sealed interface Inbound {

    record FromStore(StoreEvent event) implements Inbound {}

    record FromLink(LinkEvent event) implements Inbound {}

    /** The future completes with the controller's response. */
    record FromClient(Event.Request request, CompletableFuture<ControllerResponse> response) implements Inbound {}

    record FromPeerWatch(PeerWatch.Report report) implements Inbound {}

    record Surveyed(BrokerSurvey survey) implements Inbound {}

    /**
     * The task runs only if the loop is still in the phase in which the timer was set, or if it was set for any phase.
     */
    record TimerFired(int phaseNumber, Runnable task) implements Inbound {}

    /** The node is shutting down. */
    record Close(CompletableFuture<Void> done) implements Inbound {}
}
