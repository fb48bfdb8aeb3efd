package io.regent.controller.loop;

import io.regent.controller.core.decision.Term;
import io.regent.controller.core.decision.Write;
import io.regent.controller.port.CoordinationStore;
import io.regent.controller.port.Inquiry;
import io.regent.controller.port.PeerWatch;
import io.regent.controller.port.StoreEvent;
import io.regent.metadata.PlanHead;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** A store that only records the calls; the test delivers the outcomes. */
final class FakeStore implements CoordinationStore {
    List<PeerWatch.Dead> accused = List.of();

    final List<Written> commits = new ArrayList<>();
    final List<Integer> expected = new ArrayList<>();
    final List<Term> resignations = new ArrayList<>();
    final List<Term> renewals = new ArrayList<>();
    final List<Integer> removedControllers = new ArrayList<>();
    final List<Integer> deregistered = new ArrayList<>();
    final List<Integer> takenOverFrom = new ArrayList<>();
    final List<Integer> replacedControllers = new ArrayList<>();
    int elections;
    /** What this node reports as silent; empty if it is no witness. */
    Optional<Set<PeerWatch.Silent>> silent = Optional.empty();
    /** Thrown by each election. */
    volatile Error error;

    /** How often the error was thrown. */
    final AtomicInteger errors = new AtomicInteger();

    private Consumer<StoreEvent> listener;

    record Written(Term term, long ticket, List<Write> writes) {}

    @Override
    public void start(Consumer<StoreEvent> newListener) {
        listener = newListener;
    }

    void deliver(StoreEvent event) {
        listener.accept(event);
    }

    @Override
    public void runForController() {
        elections++;
        if (error != null) {
            errors.incrementAndGet();
            throw error;
        }
    }

    @Override
    public void takeOverFrom(int controllerId) {
        takenOverFrom.add(controllerId);
    }

    @Override
    public void replaceDeadController(int controllerId) {
        replacedControllers.add(controllerId);
    }

    @Override
    public void expectWrites(Term term, int writes) {
        expected.add(writes);
    }

    @Override
    public void commit(Term term, long ticket, List<Write> writes) {
        commits.add(new Written(term, ticket, writes));
    }

    @Override
    public void resign(Term term) {
        resignations.add(term);
    }

    @Override
    public void accuse(Inquiry inquiry) {
        accused = inquiry.reports();
    }

    @Override
    public void reportSilent(Set<PeerWatch.Silent> nodes) {
        silent = Optional.of(nodes);
    }

    @Override
    public void renewTerm(Term term) {
        renewals.add(term);
    }

    @Override
    public void removeDeadController(int controllerId) {
        removedControllers.add(controllerId);
    }

    @Override
    public void deregisterDeadBroker(Term term, int brokerId, long brokerEpoch) {
        deregistered.add(brokerId);
    }

    @Override
    public void close() {}

    @Override
    public void readMoves(Term term, PlanHead head) {}
}
