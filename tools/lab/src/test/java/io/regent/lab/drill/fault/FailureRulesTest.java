package io.regent.lab.drill.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.admin.check.EnsembleTimes;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class FailureRulesTest {
    private static final Map<String, String> KAFKA = Map.of("zookeeper.session.timeout.ms", "18000");
    private static final Map<String, String> KRAFT = Map.of(
            "process.roles",
            "broker,controller",
            "broker.session.timeout.ms",
            "9000",
            "controller.quorum.fetch.timeout.ms",
            "2000");

    private static Map<String, String> regent(String... further) {
        Map<String, String> config = new HashMap<>(KAFKA);
        config.put("regent.failure.detection", "connection");
        for (int i = 0; i < further.length; i += 2) {
            config.put(further[i], further[i + 1]);
        }
        return config;
    }

    private static OptionalLong sessionTimeoutMs(Map<String, String> config, Fault fault) {
        FailureRules rules = new FailureRules(config, 3);
        return rules.sessionTimeoutMs(fault, fault.expected(new Situation(rules, true, 1, Optional.empty())));
    }

    @Test
    void theSessionTimeoutIsGivenOnlyWhereKafkaWaitsForItAndRegentDoesNot() {
        assertThat(sessionTimeoutMs(regent(), new Kill())).hasValue(18_000);
        assertThat(sessionTimeoutMs(regent(), new Stop())).isEmpty();
        assertThat(sessionTimeoutMs(regent(), new Cut(true))).isEmpty();
        assertThat(sessionTimeoutMs(KAFKA, new Kill())).isEmpty();
        assertThat(sessionTimeoutMs(Map.of(), new Kill())).isEmpty();
    }

    @Test
    void aDeathIsNoticedLongBeforeTheSessionEndsWhereConnectionsAreWatched() {
        assertThat(new FailureRules(regent(), 3).afterDeath(true).waitMs()).isEqualTo(5_000);
        assertThat(new FailureRules(regent("regent.failure.detection", "session"), 3)
                        .afterDeath(true)
                        .waitMs())
                .isEqualTo(25_000);
        assertThat(new FailureRules(KAFKA, 3).afterDeath(true).waitMs()).isEqualTo(25_000);
    }

    @Test
    void aRollingRestartAllowsForTheElectionOfColdBrokers() {
        assertThat(new FailureRules(regent(), 3).duringRollingRestart("").waitMs())
                .isEqualTo(500);
        assertThat(new FailureRules(KAFKA, 3).duringRollingRestart("").waitMs()).isEqualTo(5_000);
    }

    @Test
    void oneOfTwoBrokersWaitsForTheSessionOfTheOtherUnlessItMayDecideAlone() {
        Map<String, String> alone = regent("regent.failure.heartbeat.timeout.ms", "1500");

        assertThat(new FailureRules(regent(), 2).afterDeath(true).waitMs()).isEqualTo(25_000);
        assertThat(new FailureRules(alone, 2).afterDeath(true).waitMs()).isEqualTo(5_000);
        assertThat(new FailureRules(alone, 2).afterDeathWithSlowZooKeeper(2_000).waitMs())
                .isEqualTo(12_000);
    }

    @Test
    void silenceCountsWhereEnoughOthersListen() {
        Map<String, String> config = regent("regent.failure.silence.timeout.ms", "2000");

        assertThat(new FailureRules(config, 3).afterSilence(true).waitMs()).isEqualTo(3_000);
        assertThat(new FailureRules(config, 2, 3, 1).afterSilence(true).waitMs())
                .isEqualTo(25_000);
    }

    @Test
    void heartbeatsNeedNoOthers() {
        Map<String, String> config = regent("regent.failure.heartbeat.timeout.ms", "1500");
        assertThat(new FailureRules(config, 2, 3, 1).afterSilence(false).waitMs())
                .isEqualTo(3_000);
    }

    @Test
    void withTwoReplicasWritesWaitForTheSessionOfASilentBrokerButNotOfADeadOne() {
        FailureRules rules = new FailureRules(regent("regent.failure.silence.timeout.ms", "2000"), 3, 2, 1);

        assertThat(rules.afterSilence(false).waitMs()).isEqualTo(25_000);
        assertThat(rules.afterDeath(false).waitMs()).isEqualTo(5_000);
    }

    @Test
    void aRestartedBrokerDelaysWritesForItsSessionOnlyIfAllOfSeveralReplicasHaveToBeInSync() {
        assertThat(new FailureRules(regent(), 3, 2, 2).afterRestart(false).waitMs())
                .isEqualTo(25_000);
        assertThat(new FailureRules(regent(), 3, 3, 2).afterRestart(false).waitMs())
                .isEqualTo(5_000);
        assertThat(new FailureRules(regent(), 3, 1, 1).afterRestart(false).waitMs())
                .isEqualTo(5_000);
    }

    @Test
    void inKRaftModeABrokersSessionBeginsAnewWithTheNextController() {
        FailureRules rules = new FailureRules(KRAFT, 3);
        assertThat(rules.afterSilence(false).waitMs()).isEqualTo(14_000);
        assertThat(rules.afterSilence(true).waitMs()).isEqualTo(16_000);
    }

    @Test
    void withoutTheSettingsThereIsNoLimit() {
        FailureRules rules = new FailureRules(Map.of(), 3);
        assertThat(rules.afterDeath(true).waitMs()).isEqualTo(Expectation.NO_LIMIT);
        assertThat(rules.undisturbed("").waitMs()).isEqualTo(Expectation.NO_LIMIT);
    }

    @Test
    void aLostHostWaitsForZooKeepersTimesOnlyIfItsLeaderFallsSilent() {
        FailureRules rules = new FailureRules(regent("regent.failure.silence.timeout.ms", "2000"), 3);
        Optional<EnsembleTimes> usual = Optional.of(EnsembleTimes.USUAL);

        assertThat(rules.afterSiteLoss(false, true, usual).waitMs()).isEqualTo(2_000);
        assertThat(rules.afterSiteLoss(true, true, Optional.empty()).waitMs()).isEqualTo(3_000);
        assertThat(rules.afterSiteLoss(true, true, Optional.of(EnsembleTimes.RECOMMENDED))
                        .waitMs())
                .isEqualTo(6_500);
        assertThat(rules.afterSiteLoss(true, true, usual).waitMs()).isEqualTo(11_500);
        assertThat(new FailureRules(KAFKA, 3).afterSiteLoss(true, true, usual).waitMs())
                .isEqualTo(35_500);
    }
}
