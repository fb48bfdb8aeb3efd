package io.regent.controller.election;

import static io.regent.controller.port.GivenSurveys.denying;
import static io.regent.controller.port.GivenSurveys.kafka23;
import static io.regent.controller.port.GivenSurveys.kafka24;
import static io.regent.controller.port.GivenSurveys.kafka28;
import static io.regent.controller.port.GivenSurveys.kafka30;
import static io.regent.controller.port.GivenSurveys.kafka39;
import static io.regent.controller.port.GivenSurveys.with;
import static io.regent.controller.port.GivenSurveys.withoutSettings;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.controller.core.GivenBrokers;
import io.regent.controller.port.BrokerSurvey;
import io.regent.controller.port.BrokerSurvey.Cause;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.Endpoint;
import io.regent.metadata.Finding;
import io.regent.metadata.Finding.Level;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FitnessTest {
    private static final Endpoint DATA = GivenBrokers.plaintext(9092);
    private static final Endpoint CONTROL = new Endpoint("CONTROL", "SSL", "127.0.0.1", 9093);
    private static final Fitness.Node CONTROLLER = controller(DATA);
    private static final Fitness.Node BROKER = new Fitness.Node(9, true, false, List.of(DATA), Optional.empty());

    private static Fitness.Node controller(Endpoint... listeners) {
        return new Fitness.Node(9, false, true, List.of(listeners), Optional.of("User:kafka"));
    }

    private static BrokerRegistration broker(int id) {
        return GivenBrokers.broker(id, 100 + id, DATA, CONTROL);
    }

    private static Finding only(Fitness.Node node, BrokerSurvey... surveys) {
        List<Finding> findings = Fitness.of(node, List.of(surveys));
        assertThat(findings).hasSize(1);
        return findings.getFirst();
    }

    private static void assertDisqualified(Finding finding, String code, Integer... brokers) {
        assertThat(finding.code()).isEqualTo(code);
        assertThat(finding.level()).isEqualTo(Level.ERROR);
        assertThat(finding.nodes()).containsExactly(brokers);
        assertThat(disqualifies(finding, 100)).isTrue();
    }

    /** Asserts that the finding is an error about one broker, which disqualifies only if there is no other. */
    private static void assertMismatch(Finding finding, String code, int broker) {
        assertThat(finding.code()).isEqualTo(code);
        assertThat(finding.level()).isEqualTo(Level.ERROR);
        assertThat(finding.nodes()).containsExactly(broker);
        assertThat(disqualifies(finding, 1)).isTrue();
        assertThat(disqualifies(finding, 2)).isFalse();
    }

    private static boolean disqualifies(Finding finding, int brokers) {
        return Fitness.disqualification(9, List.of(finding), brokers).isPresent();
    }

    @Test
    void aControllerServesEveryReleaseFromTwoPointFour() {
        assertThat(Fitness.of(CONTROLLER, List.of(kafka24(broker(1)), kafka28(broker(2)), kafka39(broker(3)))))
                .isEmpty();
    }

    @Test
    void olderReleasesAreNamedInOneFinding() {
        Finding finding = only(CONTROLLER, kafka23(broker(3)), kafka39(broker(2)), kafka23(broker(1)));
        assertDisqualified(finding, "broker-too-old", 1, 3);
        assertThat(finding.message()).contains("brokers 1, 3");
    }

    @ParameterizedTest
    @CsvSource({"2.3", "2.3-IV1", "0.10.2-IV0", "1.1.1"})
    void anOldProtocolVersionDisqualifies(String version) {
        assertDisqualified(
                only(CONTROLLER, with(kafka39(broker(1)), BrokerSurvey.PROTOCOL_VERSION, version)),
                "protocol-too-old",
                1);
    }

    @Test
    void theBrokerRoleNeedsReleaseAndProtocolOfThreePointZero() {
        Finding finding = only(
                BROKER,
                kafka28(broker(1)),
                with(kafka39(broker(2)), BrokerSurvey.PROTOCOL_VERSION, "2.8"),
                kafka30(broker(3)));
        assertThat(finding.code()).isEqualTo("too-old-for-broker-role");
        assertThat(finding.nodes()).containsExactly(1, 2);
        assertThat(Fitness.of(BROKER, List.of(withoutSettings(kafka28(broker(1))))))
                .extracting(Finding::code)
                .containsExactly("too-old-for-broker-role", "settings-unknown");
    }

    @Test
    void aDeniedClusterActionIsAnErrorThatNamesThePrincipal() {
        Finding finding = only(CONTROLLER, denying(broker(1)), kafka39(broker(2)));
        assertMismatch(finding, "not-authorized", 1);
        assertThat(finding.remedy()).contains("User:kafka");
    }

    @Test
    void aRefusalByItsOwnBrokerDisqualifiesANode() {
        assertDisqualified(only(CONTROLLER, denying(broker(9))), "not-authorized", 9);
        assertDisqualified(only(CONTROLLER, BrokerSurvey.failed(broker(9), Cause.LOGIN, "wrong")), "login-failed", 9);
    }

    @Test
    void mismatchesOfDifferentKindsAddUpAndEachBrokerCountsOnce() {
        BrokerSurvey twoMismatches = with(denying(broker(1)), BrokerSurvey.INTER_BROKER_LISTENER, "CONTROL");
        BrokerSurvey rejecting = BrokerSurvey.failed(broker(2), Cause.TLS, "expired");

        assertThat(Fitness.disqualification(9, Fitness.of(CONTROLLER, List.of(twoMismatches)), 3))
                .isEmpty();
        assertThat(Fitness.disqualification(9, Fitness.of(CONTROLLER, List.of(twoMismatches, rejecting)), 3))
                .isPresent();
    }

    @Test
    void rightsThatABrokerDoesNotRevealAreUnknownAndDoNotDisqualify() {
        BrokerSurvey known = kafka39(broker(1));

        Finding finding = only(
                CONTROLLER,
                new BrokerSurvey(
                        known.broker(),
                        known.failure(),
                        known.apis(),
                        BrokerSurvey.Permission.UNKNOWN,
                        known.settings()));

        assertThat(finding.code()).isEqualTo("rights-unknown");
        assertThat(finding.level()).isEqualTo(Level.UNKNOWN);
        assertThat(disqualifies(finding, 1)).isFalse();
    }

    @Test
    void aMigrationToKRaftDisqualifies() {
        assertDisqualified(
                only(
                        CONTROLLER,
                        with(kafka39(broker(1)), BrokerSurvey.MIGRATION, "true"),
                        with(kafka39(broker(2)), BrokerSurvey.MIGRATION, "false")),
                "kraft-migration",
                1);
    }

    @Test
    void theNodeNeedsTheControlPlaneListenerWithItsSecurityProtocol() {
        BrokerSurvey survey = with(kafka39(broker(1)), BrokerSurvey.CONTROL_PLANE_LISTENER, "control");
        assertMismatch(only(CONTROLLER, survey), "listener-missing", 1);
        assertThat(only(controller(DATA, new Endpoint("CONTROL", "PLAINTEXT", "host", 1)), survey)
                        .message())
                .contains("CONTROL with security protocol SSL");
        assertThat(Fitness.of(controller(DATA, CONTROL), List.of(survey))).isEmpty();
    }

    @Test
    void theNodeNeedsTheInterBrokerListenerOfEachBroker() {
        assertMismatch(
                only(
                        CONTROLLER,
                        kafka39(broker(1)),
                        with(kafka39(broker(2)), BrokerSurvey.INTER_BROKER_LISTENER, "CONTROL")),
                "listener-missing",
                2);
    }

    @Test
    void refusedSettingsAreUnknownAndNoError() {
        Finding finding = only(CONTROLLER, withoutSettings(kafka39(broker(1))));
        assertThat(finding.code()).isEqualTo("settings-unknown");
        assertThat(finding.message()).contains("a dead follower stays in the ISR");
        assertThat(finding.remedy()).contains("User:kafka", "DESCRIBE_CONFIGS on the cluster");
        assertThat(finding.level()).isEqualTo(Level.UNKNOWN);
        assertThat(disqualifies(finding, 1)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"TLS, tls-failed", "LOGIN, login-failed", "NO_LISTENER, broker-listener-missing"})
    void aRefusedConnectionIsAnErrorThatDisqualifiesOnlyWithMostBrokers(Cause cause, String code) {
        Finding finding = only(CONTROLLER, BrokerSurvey.failed(broker(1), cause, "the detail"));
        assertMismatch(finding, code, 1);
        assertThat(finding.message()).contains("the detail");
    }

    @Test
    void unreachableBrokersAreAnErrorOnlyIfTheyAreMost() {
        BrokerSurvey unreachable = BrokerSurvey.failed(broker(1), Cause.UNREACHABLE, "refused");
        assertThat(only(CONTROLLER, unreachable, kafka39(broker(2))).level()).isEqualTo(Level.UNKNOWN);
        assertThat(only(CONTROLLER, unreachable).level()).isEqualTo(Level.ERROR);
    }
}
