package io.regent.controller.core.cluster;

import static io.regent.metadata.Feature.GROUP;
import static io.regent.metadata.Feature.STREAMS;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.controller.core.decision.Decision;
import io.regent.controller.core.decision.DecisionBuilder;
import io.regent.controller.core.decision.Term;
import io.regent.controller.core.event.ControllerRequests;
import io.regent.controller.core.event.ControllerRequests.FeatureUpdate;
import io.regent.controller.core.event.ControllerResponse;
import io.regent.controller.core.event.Outcome;
import io.regent.metadata.Assignment;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.Feature;
import io.regent.metadata.FinalizedFeatures;
import io.regent.metadata.LeaderRecovery;
import io.regent.metadata.PartitionState;
import io.regent.metadata.ProtocolLevel;
import io.regent.metadata.RegistrationTag;
import io.regent.metadata.Replicas;
import io.regent.metadata.RetirementReport;
import io.regent.metadata.TopicId;
import io.regent.metadata.TopicImage;
import io.regent.metadata.ZnodeCopy;
import io.regent.metadata.znode.FeatureZnode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Brokers 1 and 2 have the only partition of the offsets, which broker 1 leads. */
class FeatureUpdatesTest {
    private static final Term TERM = new Term(1, 1, 1);
    private static final FeatureUpdate ON = new FeatureUpdate("group.version", 1, false);
    private static final FeatureUpdate OFF = new FeatureUpdate("group.version", 0, true);
    private static final int LEADER_EPOCH = 1;

    private ClusterImage image = cluster(node(1, true), node(2, true));

    private static BrokerRegistration node(int id, boolean supports) {
        return new BrokerRegistration(
                id, id, List.of(), Optional.empty(), -1, supports ? Feature.supported() : Map.of(), 0, 5);
    }

    private static ClusterImage cluster(BrokerRegistration... brokers) {
        Replicas replicas = Replicas.of(1, 2);
        PartitionState state = PartitionState.first(2, replicas, 1).elect(1, replicas, LeaderRecovery.RECOVERED, 1);
        TopicImage offsets = TopicImage.of(
                "__consumer_offsets",
                new TopicId(7, 7),
                Map.of(),
                0,
                new Assignment[] {Assignment.of(replicas)},
                new PartitionState[] {state});
        return ClusterImage.of(List.of(brokers), List.of(offsets), Set.of())
                .edit()
                .setProtocol(ProtocolLevel.NEWEST)
                .setFeatures(ZnodeCopy.of(ProtocolLevel.NEWEST.features(), 0))
                .image();
    }

    private Outcome update(FeatureUpdate... updates) {
        return request(new ControllerRequests.UpdateFeatures(List.of(updates), false, List.of(), Map.of()));
    }

    private Outcome request(ControllerRequests.UpdateFeatures request) {
        return ((ControllerResponse.FeaturesUpdated) apply(new FeatureUpdates(TERM).requested(image, request)))
                .features()
                .get(GROUP.key());
    }

    private Outcome finish(Map<Integer, RetirementReport> reports) {
        return ((ControllerResponse.DisablingProgress) apply(new FeatureUpdates(TERM)
                        .finish(image, new ControllerRequests.FinishDisabling(new TreeMap<>(reports)))))
                .obstacle();
    }

    private ControllerResponse apply(Decision decision) {
        image = decision.delta().after();
        return decision.response().orElseThrow();
    }

    private RetirementReport report(Map<Integer, Integer> retired, String... groups) {
        return new RetirementReport(image.features().version(), new TreeMap<>(retired), List.of(groups));
    }

    private Map<Integer, RetirementReport> completeReports() {
        return Map.of(1, report(Map.of(0, LEADER_EPOCH)), 2, report(Map.of()));
    }

    private FinalizedFeatures features() {
        return image.features().content().orElseThrow();
    }

    @Test
    void anEnabledFeatureStaysInTheFirstFormatAtEveryProtocolLevel() {
        assertThat(update(ON)).isEqualTo(Outcome.OK);
        for (ProtocolLevel level : ProtocolLevel.values()) {
            DecisionBuilder builder = new DecisionBuilder(image, TERM);
            Features.setUp(builder, image.features(), level);
            image = builder.build().delta().after();
            assertThat(FeatureZnode.encode(features()))
                    .asString()
                    .isEqualTo(
                            "{'features':{'group.version':{'max_version_level':1,'min_version_level':1}},'version':1,'status':1}"
                                    .replace('\'', '"'));
        }
    }

    @Test
    void aRefusalNamesEveryNodeThatMayLackTheFeature() {
        image = cluster(node(1, true), node(3, false), node(4, false).withTag(new RegistrationTag(0)));
        assertThat(request(new ControllerRequests.UpdateFeatures(
                                List.of(ON), false, List.of(node(8, true), node(9, false)), Map.of()))
                        .message())
                .contains(
                        "broker 2 is offline",
                        "broker 3 runs Apache Kafka",
                        "broker 4 does not support it",
                        "controller 9 has an inter.broker.protocol.version below 2.8")
                .doesNotContain("broker 1", "controller 8");
        assertThat(features().active()).isEmpty();
    }

    @Test
    void dryRunsAndRefusedRequestsChangeNothing() {
        assertThat(request(new ControllerRequests.UpdateFeatures(List.of(ON), true, List.of(), Map.of())))
                .isEqualTo(Outcome.OK);
        assertThat(update(ON, new FeatureUpdate("share.version", 1, false)).message())
                .contains("'share.version' is not supported");
        assertThat(update(new FeatureUpdate(GROUP.key(), 2, false)).message()).contains("not 2");
        image = image.edit().setProtocol(ProtocolLevel.V2_7).image();
        assertThat(update(ON).message()).contains("topic ids");
        assertThat(image.features().version()).isZero();
    }

    @Test
    void anUpgradeDisablesNothing() {
        update(ON);
        assertThat(update(new FeatureUpdate(GROUP.key(), 0, false)).isOk()).isFalse();
        assertThat(features().disabling()).isEmpty();
    }

    @Test
    void disablingWaitsForEveryBrokerAndForTheCurrentLeaderEpoch() throws Exception {
        update(ON);
        update(OFF);
        assertThat(FeatureZnode.decode(FeatureZnode.encode(features())).disabling())
                .containsExactly(GROUP);
        assertThat(finish(Map.of(1, report(Map.of(0, LEADER_EPOCH)))).message()).contains("waits for broker 2.");
        assertThat(finish(Map.of(1, report(Map.of(0, LEADER_EPOCH - 1)), 2, report(Map.of(0, LEADER_EPOCH))))
                        .message())
                .contains("__consumer_offsets-0");
        assertThat(features().active()).containsExactly(GROUP);

        assertThat(finish(completeReports())).isEqualTo(Outcome.OK);
        assertThat(features()).isEqualTo(ProtocolLevel.NEWEST.features());
    }

    @Test
    void reportsOfACancelledAttemptDoNotCountForTheNext() {
        update(ON, new FeatureUpdate(STREAMS.key(), 1, false));
        update(OFF);
        Map<Integer, RetirementReport> old = completeReports();
        update(ON);
        assertThat(features().disabling()).isEmpty();
        update(OFF);

        assertThat(finish(old).isOk()).isFalse();
        finish(completeReports());
        assertThat(features().active()).containsExactly(STREAMS);
    }

    @Test
    void aReportedMemberCancelsTheDisabling() {
        update(ON);
        FinalizedFeatures enabled = features();
        update(OFF);
        assertThat(finish(Map.of(1, report(Map.of(), "billing"))).message()).contains("billing");
        assertThat(features()).isEqualTo(enabled);
    }
}
