package io.regent.controller.loop;

import io.regent.controller.core.decision.Announcements;
import io.regent.controller.core.decision.BrokerQuery;
import io.regent.controller.core.decision.Term;
import io.regent.controller.port.BrokerLink;
import io.regent.controller.port.BrokerSurvey;
import io.regent.controller.port.HandoverQuestion;
import io.regent.controller.port.LinkEvent;
import io.regent.metadata.BrokerDisks;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.PartitionId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/** A link that records the announcements. */
final class FakeLink implements BrokerLink {

    final List<Announcements> announced = new ArrayList<>();
    final List<BrokerQuery> queries = new ArrayList<>();
    List<Integer> brokers = List.of();
    /** The brokers without a usable listener. */
    Set<Integer> withoutListener = Set.of();

    /** The connected brokers. */
    Set<Integer> connected = Set.of();

    Set<Integer> unreached = Set.of();

    /** How surveys end. */
    Function<BrokerRegistration, CompletableFuture<BrokerSurvey>> surveyor = BrokerLink.super::survey;

    final List<Integer> surveyed = new ArrayList<>();
    Set<Integer> refusing = Set.of();

    int endedTerms;
    final Map<Integer, BrokerDisks> disks = new HashMap<>();
    int diskQueries;
    CompletableFuture<Void> disksAnswered = CompletableFuture.completedFuture(null);
    boolean reportsCatchUps;

    /** The brokers whose report is awaited, and whether each is asked about its standby. */
    final Map<Integer, Boolean> awaited = new HashMap<>();

    record Asked(int brokerId, long id, HandoverQuestion question) {}

    final List<Asked> asked = new ArrayList<>();
    boolean asksLeaders;

    private Consumer<LinkEvent> listener;

    @Override
    public boolean mayAskLeader(BrokerRegistration broker) {
        return asksLeaders;
    }

    @Override
    public void askLeader(Term term, int brokerId, long questionId, HandoverQuestion question) {
        asked.add(new Asked(brokerId, questionId, question));
    }

    @Override
    public void start(Consumer<LinkEvent> newListener) {
        listener = newListener;
    }

    void deliver(LinkEvent event) {
        listener.accept(event);
    }

    @Override
    public void setLiveBrokers(Term term, Collection<BrokerRegistration> live) {
        brokers = live.stream().map(BrokerRegistration::id).toList();
    }

    @Override
    public boolean hasUsableListener(BrokerRegistration broker) {
        return !withoutListener.contains(broker.id());
    }

    @Override
    public boolean isConnected(int brokerId) {
        return connected.contains(brokerId);
    }

    @Override
    public Set<Integer> unreachedBrokers() {
        return unreached;
    }

    @Override
    public void announce(Term term, Announcements announcements) {
        announced.add(announcements);
    }

    @Override
    public boolean reportWhenCaughtUp(Term term, int brokerId, boolean checksStandby) {
        awaited.put(brokerId, checksStandby);
        return reportsCatchUps;
    }

    @Override
    public void endTerm() {
        endedTerms++;
    }

    @Override
    public void close() {}

    @Override
    public void setSuspectedBrokers(Term term, Collection<BrokerRegistration> suspected) {}

    @Override
    public void query(Term term, BrokerQuery query) {
        queries.add(query);
    }

    @Override
    public CompletableFuture<BrokerSurvey> survey(BrokerRegistration broker) {
        surveyed.add(broker.id());
        return surveyor.apply(broker);
    }

    @Override
    public CompletableFuture<BrokerDisks> disks(BrokerRegistration broker, Optional<List<PartitionId>> partitions) {
        diskQueries++;
        return disksAnswered.thenApply(done -> disks.getOrDefault(broker.id(), new BrokerDisks(Map.of(), List.of())));
    }

    @Override
    public Set<Integer> refusingBrokers() {
        return refusing;
    }
}
