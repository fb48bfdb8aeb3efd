package io.regent.admin.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.regent.metadata.Finding;
import io.regent.metadata.Finding.Level;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingChecksTest {

    private static final String UNCLEAN = "unclean.leader.election.enable";

    private final GivenObservation given = new GivenObservation();

    private List<Finding> findings() {
        return SettingChecks.of(given.build());
    }

    private Finding only() {
        assertThat(findings()).hasSize(1);
        return findings().getFirst();
    }

    @Test
    void valuesThatMeanTheSameDoNotDiffer() {
        given.with("authorizer.class.name", "kafka.security.authorizer.AclAuthorizer")
                .kafka(
                        1,
                        Map.of(UNCLEAN, " FALSE", "authorizer.class.name", "kafka.security.auth.SimpleAclAuthorizer"));

        assertThat(only().code()).isEqualTo("settings-same");
    }

    @ParameterizedTest
    @CsvSource({
        "unclean.leader.election.enable, true, WARNING",
        "delete.topic.enable, false, ERROR",
        "authorizer.class.name, kafka.security.authorizer.AclAuthorizer, ERROR",
        "create.topic.policy.class.name, com.example.Policy, WARNING",
        "default.replication.factor, 3, WARNING",
        "num.partitions, 8, WARNING",
        "offsets.topic.num.partitions, 8, WARNING",
        "transaction.state.log.num.partitions, 8, WARNING",
        "auto.leader.rebalance.enable, false, WARNING",
        "leader.imbalance.per.broker.percentage, 20, WARNING",
        "leader.imbalance.check.interval.seconds, 30, WARNING"
    })
    void eachSettingThatDiffersIsNamed(String key, String brokers, Level level) {
        given.kafka(1, Map.of(key, brokers)).kafka(2, Map.of(key, brokers));

        assertThat(only())
                .extracting(Finding::code, Finding::level, Finding::key, Finding::nodes)
                .containsExactly("setting-differs", level, Optional.of(key), List.of(1, 2));
        assertThat(only().message()).contains(brokers + " on the brokers [1, 2]");
    }

    @Test
    void uncleanElectionsThatOnlyThisNodeAllowsAreTheFirstError() {
        given.with("num.partitions", "2").with(UNCLEAN, "true").kafka(1, Map.of());

        assertThat(findings())
                .extracting(finding -> finding.key().orElseThrow(), Finding::level)
                .containsExactly(tuple(UNCLEAN, Level.ERROR), tuple("num.partitions", Level.WARNING));
    }

    @Test
    void aDynamicValueReplacesThatOfTheFile() {
        given.dynamic(UNCLEAN, "true").kafka(1, Map.of(UNCLEAN, "true"));
        assertThat(only().code()).isEqualTo("settings-same");

        given.kafka(1, Map.of());
        assertThat(only().remedy()).contains("dynamic");
    }

    @Test
    void brokersThatDifferAmongThemselvesAreNamed() {
        given.kafka(1, Map.of()).kafka(2, Map.of(UNCLEAN, "true"));

        assertThat(only()).extracting(Finding::code, Finding::nodes).containsExactly("setting-mixed", List.of(2));
    }

    @Test
    void settingsAreNotCalledTheSameWhileABrokerDoesNotDescribeItsOwn() {
        given.kafka(1, Map.of()).unreachableKafka(2);

        assertThat(findings()).isEmpty();
    }

    @Test
    void uncleanElectionsAreUnknownWithoutTheDynamicValues() {
        given.kafka(1, Map.of()).notLoaded();

        assertThat(only().level()).isEqualTo(Level.UNKNOWN);
        assertThat(only().message()).contains(UNCLEAN);
    }

    @Test
    void internalTopicsAlsoConcernANodeThatCannotBeTheController() {
        given.with("regent.node.roles", "broker").kafka(1, Map.of("offsets.topic.num.partitions", "8"));

        assertThat(only().key()).contains("offsets.topic.num.partitions");
    }

    @ParameterizedTest
    @CsvSource({"authorizer.class.name, WARNING", "alter.config.policy.class.name, WARNING"})
    void theBrokersProtectionAlsoConcernsANodeThatCannotBeTheController(String key, Level level) {
        given.with("regent.node.roles", "broker").kafka(1, Map.of(key, "com.example.Plugin"));

        assertThat(only()).extracting(Finding::key, Finding::level).containsExactly(Optional.of(key), level);
    }

    @Test
    void aNodeThatCannotBeTheControllerHasNoFindings() {
        given.with("regent.node.roles", "broker").kafka(1, Map.of(UNCLEAN, "true"));

        assertThat(findings()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "create.topic.policy.class.name, com.example.Policy",
        "alter.config.policy.class.name, com.example.Policy",
        "default.replication.factor, 3"
    })
    void aProtectionThatAControllerOnlyNodeLacksIsAnErrorExceptInARollingChange(String key, String brokers) {
        given.with("regent.node.roles", "controller").kafka(1, Map.of(key, brokers));
        assertThat(only()).extracting(Finding::key, Finding::level).containsExactly(Optional.of(key), Level.ERROR);

        given.kafka(2, Map.of());
        assertThat(only().level()).isEqualTo(Level.WARNING);
    }

    @Test
    void autoCreationOnAControllerOnlyNodeIsOnlyAWarning() {
        given.with("regent.node.roles", "controller").kafka(1, Map.of("auto.create.topics.enable", "false"));

        assertThat(only().level()).isEqualTo(Level.WARNING);
    }
}
