package io.regent.admin.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.admin.check.HostLossChecks.Detection;
import io.regent.metadata.Finding;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class HostLossChecksTest {
    private static final List<Detection> BY_VOTE = DetectionChecks.ofLostHosts(
            new GivenObservation().regent(1, Map.of()).regent(2, Map.of()).build());

    private static ServerReport member(EnsembleTimes times) {
        return new ServerReport("zk1:2181", "Mode: follower", Optional.of(times), Optional.empty());
    }

    /** The finding for an ensemble of two such servers. */
    private static Finding finding(List<Detection> detections, ServerReport server) {
        return finding(detections, server, server);
    }

    private static Finding finding(List<Detection> detections, ServerReport one, ServerReport other) {
        List<Finding> findings = HostLossChecks.of(List.of(one, other), detections);
        assertThat(findings).hasSize(1);
        return findings.getFirst();
    }

    @Test
    void theSlowestServerDecidesTheWaitAndKeepsItsSessionLimits() {
        Finding finding = finding(
                BY_VOTE, member(EnsembleTimes.RECOMMENDED), member(new EnsembleTimes(3_000, 20, 5, 6_000, 60_000)));

        assertThat(finding.message()).contains("stop writes for about 16.0 s", "another host for about 2.5 s");
        assertThat(finding.remedy())
                .contains("tickTime=200, initLimit=300, syncLimit=25, minSessionTimeout=6000, maxSessionTimeout=60000")
                .contains("then about 6.0 s, and disk syncs must stay below 2.5 s");
    }

    @Test
    void theRecommendedTimesNeedNoChange() {
        assertThat(finding(BY_VOTE, member(EnsembleTimes.RECOMMENDED)).remedy()).isEmpty();
    }

    @Test
    void shortTimesAreReportedWithTheirPriceOnSlowDisks() {
        Finding finding = finding(BY_VOTE, member(new EnsembleTimes(200, 100, 8, 4_000, 40_000)));

        assertThat(finding.message()).contains("Disk syncs of 0.8 s cause elections", "stop writes for about 2.6 s");
        assertThat(finding.remedy()).contains("Unless each server has a fast disk", "syncLimit=25");
    }

    @Test
    void aSingleAddressOfAnEnsembleGetsAWarningAndNoPromise() {
        assertThat(HostLossChecks.of(List.of(member(EnsembleTimes.RECOMMENDED)), BY_VOTE))
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.level()).isEqualTo(Finding.Level.WARNING);
                    assertThat(finding.message())
                            .contains("only one address for it, zk1:2181", "With tickTime=200 and syncLimit=25")
                            .doesNotContain("stop writes for about");
                });
    }

    @Test
    void theSessionOfAKafkaBrokerTimesOutOnlyAfterTheElection() {
        List<Detection> mixed = DetectionChecks.ofLostHosts(new GivenObservation()
                .regent(1, Map.of())
                .regent(2, Map.of())
                .kafka(3, Map.of())
                .build());

        assertThat(finding(mixed, member(EnsembleTimes.USUAL)).message())
                .contains("stop writes for about 29.0 s", "another host for about 18.0 s");
    }

    @Test
    void anUnknownSessionTimeoutLeavesOnlyALowerBound() {
        List<Detection> unknown = DetectionChecks.ofLostHosts(
                new GivenObservation().regent(1, Map.of()).unreachableKafka(2).build());

        assertThat(finding(unknown, member(EnsembleTimes.USUAL)).message()).endsWith("for at least 10.0 s.");
    }

    @Test
    void timesThatAServerDoesNotReportAreNamedAsAnAssumption() {
        Finding finding =
                finding(BY_VOTE, new ServerReport("zk2:2181", "Mode: leader", Optional.empty(), Optional.empty()));

        assertThat(finding.message()).contains("zk2:2181", "does not report its times. If it has the usual", "11.0 s");
        assertThat(finding.remedy()).contains("4lw.commands.whitelist", "tickTime=200");
    }

    @Test
    void aSingleServerAllowsNoFailoverAfterItsLoss() {
        ServerReport alone = new ServerReport("zk:2181", "Mode: standalone", Optional.empty(), Optional.empty());

        assertThat(HostLossChecks.of(List.of(alone), BY_VOTE).getFirst().message())
                .contains("no leader changes until it is back");
    }
}
