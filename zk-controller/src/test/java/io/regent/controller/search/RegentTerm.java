package io.regent.controller.search;

import io.regent.controller.core.Controller;
import io.regent.controller.core.decision.BrokerQuery;
import io.regent.controller.core.decision.ControllerSettings;
import io.regent.controller.core.decision.Decision;
import io.regent.controller.core.decision.DecisionCheck;
import io.regent.controller.core.decision.FollowUps;
import io.regent.controller.core.decision.Term;
import io.regent.controller.core.decision.TestSettings;
import io.regent.controller.core.event.Event;
import io.regent.controller.core.event.StoredHistory;
import io.regent.metadata.Assignment;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.EpochFloors;
import io.regent.metadata.KnownBrokers;
import io.regent.metadata.LogEnd;
import io.regent.metadata.MinIsrOverrides;
import io.regent.metadata.Operations;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.ProtocolLevel;
import io.regent.metadata.TopicId;
import io.regent.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;

/**
 * A term of Regent's real controller, with what its loop keeps beside the image. Immutable.
 *
 * @param queries those that no broker has responded to yet
 * @param timeoutTick that of the last timer that is running
 */
record RegentTerm(Controller controller, ClusterImage image, List<BrokerQuery> queries, OptionalLong timeoutTick) {

    static final PartitionId PARTITION = new PartitionId("orders", 0);
    static final TopicId TOPIC_ID = new TopicId(1, 1);

    private static final List<Map<String, String>> MIN_ISR_CONFIGS =
            List.of(Map.of(MinIsrOverrides.KEY, "1"), Map.of(MinIsrOverrides.KEY, "2"));

    /** @param topicConfig see {@link #topicConfig} */
    static RegentTerm begin(
            Setup setup,
            Term term,
            Event.BrokersObserved brokers,
            PartitionState state,
            Map<String, String> topicConfig,
            KnownBrokers known) {
        TopicImage topic = TopicImage.of(
                PARTITION.topic(),
                TOPIC_ID,
                topicConfig,
                0,
                new Assignment[] {Assignment.of(setup.replicas())},
                new PartitionState[] {state});
        ClusterImage loaded = ClusterImage.of(brokers.brokers(), List.of(topic), Set.of())
                .edit()
                .setSuspected(brokers.suspected(), brokers.suspectedRegistrations())
                .setRollCall(brokers.rollCall())
                .setUnreachable(brokers.unreachable())
                .image();
        ControllerSettings settings = TestSettings.of(setup.unclean(), ProtocolLevel.NEWEST);
        return new RegentTerm(
                        new Controller(settings, term, OptionalInt.empty()),
                        ClusterImage.EMPTY,
                        List.of(),
                        OptionalLong.empty())
                .step(new Event.ClusterLoaded(
                        loaded,
                        new TreeMap<>(),
                        new StoredHistory(known, Operations.NONE, EpochFloors.NONE, true),
                        Optional.of(ProtocolLevel.NEWEST)));
    }

    /** Without rights a minimum of 2 is a static setting of the brokers, so that the controller cannot know it. */
    static Map<String, String> topicConfig(Setup setup, int minIsr) {
        return !setup.hasRights() && minIsr == 2 ? Map.of() : MIN_ISR_CONFIGS.get(minIsr - 1);
    }

    RegentTerm step(Event event) {
        Decision decision = controller.step(image, event);
        Map<PartitionId, String> violations = DecisionCheck.violations(decision);
        if (!violations.isEmpty()) {
            throw new IllegalStateException("the controller has made an invalid decision: " + violations);
        }
        List<BrokerQuery> open = new ArrayList<>(queries);
        open.addAll(decision.followUps().queries());
        open.removeIf(query -> !decision.image().isLive(query.brokerId(), query.brokerEpoch()));
        OptionalLong started = decision.followUps().timeoutTick();
        RegentTerm next =
                new RegentTerm(controller, decision.image(), open, started.isPresent() ? started : timeoutTick);
        return continuation(decision.followUps()).map(next::step).orElse(next);
    }

    /** Returns the event with which the loop continues a handover after its waits, which take no time here. */
    private static Optional<Event> continuation(FollowUps after) {
        return after.proposed()
                .<Event>map(step -> new Event.ProposalsAnswered(after.handover().orElseThrow(), step, List.of(), true))
                .or(() -> after.handover()
                        .filter(rest -> rest.size() > 0)
                        .map(rest -> new Event.HandoverStepDue(rest, 0, Set.of(), Set.of())));
    }

    RegentTerm responded(BrokerQuery query, Event response) {
        List<BrokerQuery> open = new ArrayList<>(queries);
        open.remove(query);
        return new RegentTerm(controller, image, open, timeoutTick).step(response);
    }

    RegentTerm timersFired() {
        return timeoutTick.isEmpty()
                ? this
                : new RegentTerm(controller, image, queries, OptionalLong.empty())
                        .step(new Event.ComparisonsTimedOut(timeoutTick.getAsLong()));
    }

    /** Whether the image has the node's present registration, or none like the node. */
    boolean knowsRegistration(Node node) {
        long known = image.registration(node.id).map(BrokerRegistration::epoch).orElse(Node.NO_SESSION);
        return known == (node.isRegistered() ? node.epoch : Node.NO_SESSION);
    }

    Map<String, String> topicConfig() {
        return image.topic(PARTITION.topic()).orElseThrow().config();
    }

    /** Adds what a new term would not find in ZooKeeper. */
    void addTo(Fingerprint print, List<Node> nodes) {
        print.add(topicConfig().hashCode());
        image.comparisons().of(PARTITION).ifPresent(running -> {
            print.add(timeoutTick.isPresent()).add(image.comparisons().ticks().hasExpired(running.sinceTick()));
            running.probes()
                    .forEach(probe -> print.add(probe.brokerId())
                            .add(probe.end().map(LogEnd::offset).orElse(-1L)));
        });
        int queried = 0;
        for (BrokerQuery query : queries) {
            queried |= 1 << (2 * query.brokerId() + (query instanceof BrokerQuery.Settings ? 1 : 0));
        }
        for (Node node : nodes) {
            print.add((queried >> (2 * node.id)) & 3);
            print.add(image.isLive(node.id))
                    .add(knowsRegistration(node))
                    .add(image.isReplicaOnline(node.id, PARTITION))
                    .add(image.offlineReplicas(node.id).contains(PARTITION))
                    .add(image.unreachable().contains(node.id))
                    .add(image.isSuspected(node.id));
        }
    }
}
