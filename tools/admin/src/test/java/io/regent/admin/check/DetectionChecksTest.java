package io.regent.admin.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.metadata.Finding;
import io.regent.metadata.Finding.Level;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DetectionChecksTest {

    private static final String SESSION = "ZooKeeper session";

    private final GivenObservation given = new GivenObservation()
            .with("regent.node.roles", "controller")
            .with("regent.controller.preferred", "true")
            .kafka(1, Map.of("zookeeper.session.timeout.ms", "6000"));

    private Finding finding(String what, int node) {
        return DetectionChecks.of(given.build()).stream()
                .filter(each ->
                        each.code().equals("detection-" + what) && each.nodes().contains(node))
                .findFirst()
                .orElseThrow();
    }

    private Finding ofController(String death) {
        return finding("controller-" + death, GivenObservation.NODE);
    }

    @Test
    void oneOfTwoNodesThatMayDecideAloneNeedsNoAccusation() {
        given.with("regent.failure.heartbeat.timeout.ms", "1000");

        assertThat(finding("broker-killed", 1).message()).contains("closed connections", " 10 ms");
    }

    @Test
    void oneOfTwoNodesWaitsForTheSessionOfTheOtherUnlessThatCanObject() {
        assertThat(finding("broker-killed", 1).message()).contains(SESSION);

        given.regent(1, Map.of());
        assertThat(finding("broker-killed", 1).message()).contains("closed connections", "860 ms");
    }

    @Test
    void aSingleNodeNoticesOnlyKilledBrokers() {
        given.kafka(2, Map.of());
        given.with("regent.failure.unsafe.failover.enable", "true");

        assertThat(finding("broker-killed", 1).message()).contains("closed connections", " 10 ms");
        assertThat(finding("broker-hang", 1).message()).contains(SESSION, "6000 ms");
        assertThat(finding("broker-hang", 1).remedy()).contains("Add a Regent node", "heartbeat.timeout.ms");
        assertThat(ofController("killed").message()).contains(SESSION, "18000 ms");
        assertThat(ofController("lost").remedy()).contains("Add 2 Regent nodes");
    }

    @Test
    void twoNodesVoteOnBrokersButNeedAThirdForEachOther() {
        given.controller(101);
        given.with("regent.failure.unsafe.failover.enable", "true");

        assertThat(finding("broker-hang", 1).message()).contains("vote", "2500 ms");
        assertThat(ofController("killed").message()).contains("closed connections");
        assertThat(ofController("lost").message()).contains(SESSION);
        assertThat(ofController("lost").remedy()).contains("Add a Regent node").doesNotContain("heartbeat");
    }

    @Test
    void threeNodesNoticeAllButTheSilenceOfAKafkaBroker() {
        given.controller(101).regent(2, Map.of());

        assertThat(List.of(
                        ofController("hang"),
                        ofController("lost"),
                        finding("broker-hang", 2),
                        finding("broker-lost", 2)))
                .allMatch(each ->
                        each.message().contains("2500 ms") && each.remedy().isEmpty());
        assertThat(finding("broker-lost", 1).message()).contains(SESSION);
        assertThat(finding("broker-hang", 1).message()).contains(SESSION);
        assertThat(finding("broker-hang", 1).remedy()).contains("unsafe.failover.enable");

        given.with("regent.failure.unsafe.failover.enable", "true");
        assertThat(finding("broker-lost", 1).message()).contains("vote");
    }

    @Test
    void oneNodeNoticesAHangWithTheHeartbeatTimeout() {
        given.with("regent.failure.heartbeat.timeout.ms", "1000");
        assertThat(finding("broker-hang", 1).message()).contains(SESSION);

        given.with("regent.failure.unsafe.failover.enable", "true");
        assertThat(finding("broker-hang", 1).message()).contains("heartbeats", "1250 ms");
        assertThat(ofController("hang").message()).contains(SESSION);
    }

    @Test
    void aBrokerThatDoesNotReportSilenceIsNoWitness() {
        given.controller(101).regent(2, Map.of("regent.failure.silence.timeout.ms", "0"));

        assertThat(ofController("lost").message()).contains(SESSION);
    }

    @ParameterizedTest
    @CsvSource({
        "regent.failure.detection, session",
        "regent.failure.detection, observe",
        "regent.failure.silence.timeout.ms, 0"
    })
    void aKeyThatSwitchesDetectionOffIsNamed(String key, String value) {
        given.controller(101).controller(102).with(key, value);

        assertThat(ofController("lost").message()).contains(SESSION);
        assertThat(ofController("lost").remedy()).contains(key);
    }

    @Test
    void kafkasControllerStaysAndWaitsForSessionsUnlessThisNodeIsPreferred() {
        given.with("regent.controller.preferred", "false").kafka(2, Map.of());

        assertThat(finding("controller-killed", 1).message()).contains("closed connections");
        assertThat(finding("broker-killed", 2).remedy()).contains("regent.controller.preferred");
    }

    @Test
    void aSessionTimeoutThatWasNotDescribedIsUnknown() {
        given.unreachableKafka(2);

        assertThat(finding("broker-lost", 2).level()).isEqualTo(Level.UNKNOWN);
        assertThat(finding("broker-lost", 1).level()).isEqualTo(Level.INFO);
    }
}
