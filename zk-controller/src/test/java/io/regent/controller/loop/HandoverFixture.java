package io.regent.controller.loop;

import io.regent.controller.core.Controller;
import io.regent.controller.core.GivenBrokers;
import io.regent.controller.core.decision.ControllerSettings;
import io.regent.controller.core.decision.Term;
import io.regent.controller.core.decision.TestSettings;
import io.regent.controller.core.event.ControllerRequests;
import io.regent.controller.core.event.ControllerResponse;
import io.regent.controller.core.event.ErrorCode;
import io.regent.controller.core.event.Event;
import io.regent.controller.core.event.Outcome;
import io.regent.controller.core.event.StoredHistory;
import io.regent.controller.port.Candidacy;
import io.regent.controller.port.LinkEvent;
import io.regent.controller.port.StoreEvent;
import io.regent.metadata.Assignment;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.LeaderRecovery;
import io.regent.metadata.PartitionState;
import io.regent.metadata.ProtocolLevel;
import io.regent.metadata.RegistrationTag;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicId;
import io.regent.metadata.TopicImage;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** A loop with the real core. All partitions have the replicas 1, 2 and 3, and broker 2 leads them. */
abstract class HandoverFixture extends LoopFixture {
    static final Term TERM = new Term(1, 7, 7);
    static final int STEP = ControllerSettings.DEFAULT_HANDOVER_STEP;
    static final String OFFSETS = "__consumer_offsets";

    private int durableCommits;
    ProtocolLevel protocol = ProtocolLevel.NEWEST;
    boolean isZooKeeperStalled;
    boolean areRegents;
    Set<Integer> behind = Set.of();
    Set<Integer> hung = Set.of();

    void given(Map<String, Integer> partitionCounts) {
        link.reportsCatchUps = true;
        start(
                1,
                Candidacy.ORDINARY,
                false,
                term -> Core.of(new Controller(TestSettings.DEFAULTS, term, OptionalInt.empty()), Set::of));
        List<TopicImage> topics = new ArrayList<>();
        partitionCounts.forEach((name, count) -> {
            Assignment[] assignments = new Assignment[count];
            PartitionState[] states = new PartitionState[count];
            Arrays.fill(assignments, Assignment.of(Replicas.of(1, 2, 3)));
            Arrays.fill(states, new PartitionState(2, 0, Replicas.of(1, 2, 3), LeaderRecovery.RECOVERED, 6, 0));
            topics.add(TopicImage.of(name, new TopicId(7, topics.size()), Map.of(), 0, assignments, states));
        });
        deliver(
                new StoreEvent.SessionStarted(),
                new StoreEvent.Elected(TERM),
                new StoreEvent.Loaded(
                        TERM,
                        ClusterImage.of(brokers(), topics, Set.of()),
                        new TreeMap<>(),
                        List.of(),
                        StoredHistory.NONE));
        pass(0);
        deliver(new StoreEvent.Observed(new Event.ProtocolObserved(protocol)));
        pass(0);
    }

    List<BrokerRegistration> brokers() {
        return IntStream.rangeClosed(1, 3)
                .mapToObj(id -> GivenBrokers.broker(id, 100 + id))
                .map(broker -> areRegents ? broker.withTag(new RegistrationTag(1)) : broker)
                .toList();
    }

    CompletableFuture<ControllerResponse> stop(int brokerId) {
        return submit(new ControllerRequests.Shutdown(brokerId, ControllerRequests.ANY_EPOCH));
    }

    CompletableFuture<ControllerResponse> elect(int timeoutMs) {
        return submit(new ControllerRequests.ElectLeaders(
                ControllerRequests.ElectionType.PREFERRED, Optional.empty(), timeoutMs));
    }

    CompletableFuture<ControllerResponse> submit(Event.Request request) {
        CompletableFuture<ControllerResponse> response = loop.submit(request);
        pass(0);
        return response;
    }

    static int remaining(CompletableFuture<ControllerResponse> response) {
        return ((ControllerResponse.ShutdownProgress) response.resultNow())
                .remaining()
                .size();
    }

    static List<ErrorCode> errors(CompletableFuture<ControllerResponse> response) {
        return ((ControllerResponse.LeadersElected) response.resultNow())
                .partitions().values().stream().map(Outcome::error).distinct().toList();
    }

    long ledBy(int brokerId) {
        return loop.status().image().topics().stream()
                .flatMap(topic -> IntStream.range(0, topic.partitionCount()).mapToObj(topic::state))
                .filter(state -> state.leader() == brokerId)
                .count();
    }

    void respondFor(long ms, long intervalMs) {
        for (long passed = 0; passed < ms; passed += intervalMs) {
            brokersRespond();
            pass(intervalMs);
        }
    }

    void brokersRespond() {
        link.awaited.forEach((id, checksStandby) -> {
            if (!hung.contains(id)) {
                link.deliver(new LinkEvent.CaughtUp(TERM.epoch(), id, checksStandby && behind.contains(id)));
            }
        });
        link.awaited.clear();
        pass(0);
    }

    void pass(long ms) {
        timers.pass(ms);
        run();
        while (!isZooKeeperStalled && durableCommits < store.commits.size()) {
            deliver(new StoreEvent.Committed(
                    TERM, store.commits.get(durableCommits++).ticket()));
        }
        timers.pass(0);
        run();
    }
}
