package io.regent.controller.election;

import io.regent.controller.core.decision.Term;
import io.regent.controller.port.StoreEvent;
import io.regent.metadata.BrokerRegistration;

/** What follows from a step of {@link Election}. {@code CoordinationStore} explains the calls to ZooKeeper. */
public sealed interface ElectionEffect {
    /** A transaction that tries to create {@code /controller} and to raise the controller epoch. */
    sealed interface Race extends ElectionEffect {}

    record RunForController() implements Race {}

    record ReplaceDeadController(int controllerId) implements Race {}

    record TakeOverFrom(int controllerId) implements Race {}

    record RenewTerm(Term ended) implements Race {}

    record RemoveDeadController(int controllerId) implements ElectionEffect {}

    record Resign(Term term) implements ElectionEffect {}

    /** The brokers are notified of the new controller, and client requests wait. */
    record BeginTerm(Term term) implements ElectionEffect {}

    /** The core starts to decide. */
    record ActivateTerm(StoreEvent.Loaded loaded) implements ElectionEffect {}

    /** The controller has passed its periodic check, and the term reviews the brokers that it avoids. */
    record ContinueTerm() implements ElectionEffect {}

    /** The image and all unfinished work are dropped. */
    record EndTerm(String reason) implements ElectionEffect {}

    record Survey(BrokerRegistration broker) implements ElectionEffect {}

    record SetTimer(long delayMs, ElectionEvent event) implements ElectionEffect {}
}
