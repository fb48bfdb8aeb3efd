package io.regent.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.broker.BrokerConfig;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DynamicConfigTest {
    @Test
    void valuesOfOneBrokerOverrideThoseOfAllAndBothOverrideTheFile() {
        DynamicConfig config = config("log.retention.ms", "1", "message.max.bytes", "1000", "num.io.threads", "4");

        config.update(
                Map.of("log.retention.ms", "2", "message.max.bytes", "2000"), Map.of("message.max.bytes", "3000"));

        assertThat(config.layers().effective().getLong("log.retention.ms")).isEqualTo(2);
        assertThat(config.layers().effective().getInt("message.max.bytes")).isEqualTo(3000);
        assertThat(config.layers().effective().getInt("num.io.threads")).isEqualTo(4);
        config.update(Map.of(), Map.of());
        assertThat(config.layers().effective().getInt("message.max.bytes")).isEqualTo(1000);
    }

    @Test
    void aDynamicValueAppliesUntilItIsRemoved() {
        DynamicConfig config = config("log.roll.ms", "5");

        config.update(Map.of("log.roll.ms", "7"), Map.of());
        assertThat(config.layers().effective().getLong("log.roll.ms")).isEqualTo(7);

        config.update(Map.of(), Map.of());
        assertThat(config.layers().effective().getLong("log.roll.ms")).isEqualTo(5);
    }

    @Test
    void listenersGetTheConfigurationAtOnceAndAfterEachChange() {
        DynamicConfig config = config();
        List<Integer> seen = new ArrayList<>();
        config.addListener(now -> seen.add(now.effective().getInt("num.io.threads")));

        config.update(Map.of("num.io.threads", "16"), Map.of());
        config.update(Map.of("num.io.threads", "16"), Map.of());

        assertThat(seen).containsExactly(8, 16);
    }

    @Test
    void aFailingListenerDoesNotAffectTheOthers() {
        DynamicConfig config = config();
        List<Integer> seen = new ArrayList<>();
        config.addListener(now -> {
            if (!now.ofBroker().isEmpty()) {
                throw new IllegalStateException("broken");
            }
        });
        config.addListener(now -> seen.add(now.effective().getInt("num.io.threads")));

        config.update(Map.of(), Map.of("num.io.threads", "9"));

        assertThat(seen).containsExactly(8, 9);
    }

    @Test
    void invalidStoredValuesAreLeftOut() {
        DynamicConfig config = config();

        config.update(
                Map.of("num.io.threads", "many", "no.such.key", "1", "log.dirs", "/tmp", "log.retention.ms", "9"),
                Map.of());

        assertThat(config.layers().effective().getInt("num.io.threads")).isEqualTo(8);
        assertThat(config.layers().effective().getLong("log.retention.ms")).isEqualTo(9);
        assertThat(config.layers().ofCluster()).containsOnlyKeys("log.retention.ms", "no.such.key");
    }

    @Test
    void anInvalidCombinationAffectsOnlyItsOwnKeys() {
        DynamicConfig config = config();

        config.update(
                Map.of("log.retention.ms", "9", "log.cleaner.dedupe.buffer.size", "2097152"),
                Map.of(
                        "log.cleaner.threads",
                        "2",
                        "max.connections.per.ip",
                        "0",
                        "max.connections.per.ip.overrides",
                        "127.0.0.1:5"));

        assertThat(config.layers().effective().getLong("log.retention.ms")).isEqualTo(9);
        assertThat(config.unapplied()).extracting(UnappliedSetting::key).containsExactly("log.cleaner.threads");
        assertThat(config.critical(true)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "log.retention.ms, ${file:a:b}, log.retention.ms, -1",
        "log.retention.ms, 0, log.retention.ms, -1",
        "log.retention.hours, 2160, log.retention.ms, -1",
        "log.retention.bytes, 1TB, log.retention.bytes, -1",
        "log.cleanup.policy, compacted, log.cleanup.policy, ''",
        "min.insync.replicas, two, min.insync.replicas, 32767",
        "unclean.leader.election.enable, no, unclean.leader.election.enable, false",
        "log.flush.interval.messages, 0, log.flush.interval.messages, 1",
        "log.flush.interval.ms, -5, log.flush.interval.ms, 0",
        "allow.everyone.if.no.acl.found, false, allow.everyone.if.no.acl.found, false"
    })
    void aCriticalKeyHasItsSafeValueUntilItIsDeleted(String key, String stored, String heldKey, String safe) {
        DynamicConfig config = config();

        config.update(Map.of(key, stored), Map.of());
        assertThat(config.layers().ofCluster()).isEqualTo(Map.of(heldKey, safe));
        config.update(Map.of(), Map.of(key, stored));
        assertThat(config.layers().ofBroker()).isEqualTo(Map.of(heldKey, safe));
        assertThat(config.critical(true)).extracting(UnappliedSetting::key).containsExactly(key);

        config.update(Map.of(), Map.of());
        assertThat(config.layers().dynamic(heldKey)).isEmpty();
        assertThat(config.unapplied()).isEmpty();
    }

    @Test
    void anOverriddenOrRedundantKeyIsNotCritical() {
        DynamicConfig config = config("super.users", "User:a");

        config.update(
                Map.of("log.retention.ms", "long", "super.users", "User:a"),
                Map.of("log.retention.ms", "9", "log.retention.hours", "1"));

        assertThat(config.layers().effective().getLong("log.retention.ms")).isEqualTo(9);
        assertThat(config.unapplied()).hasSize(3);
        assertThat(config.critical(true)).isEmpty();
    }

    @Test
    void aKeyOfAccessKeepsItsFormerValueAndNoListenerOpensWithoutIt() {
        DynamicConfig config = config();
        config.update(Map.of(), Map.of("ssl.client.auth", "required"));

        config.update(
                Map.of(),
                Map.of(
                        "ssl.client.auth",
                        "${env:AUTH}",
                        "listener.name.a.ssl.key.password",
                        "x",
                        "listeners",
                        "PLAINTEXT://127.0.0.1:1"));

        assertThat(config.layers().ofBroker()).isEqualTo(Map.of("ssl.client.auth", "required"));
        assertThat(config.critical(false))
                .extracting(UnappliedSetting::reason)
                .containsExactly(
                        UnappliedSetting.Reason.UNDECRYPTABLE,
                        UnappliedSetting.Reason.CONFLICT,
                        UnappliedSetting.Reason.VARIABLE);
    }

    @Test
    void aKeyThatIsNotDynamicIsNamedInTheError() {
        refused(Map.of("log.dirs", "/x"), true, "Cannot update these configs dynamically: log.dirs");
        refused(Map.of("listeners", "PLAINTEXT://:1"), false, "broker id must be specified: listeners");
        refused(Map.of("listener.name.external.num.io.threads", "8"), true, "cannot be changed at run time");
        refused(Map.of("listener.name.external.ssl.key.password", "x"), false, "broker id must be specified");
        refused(Map.of("ssl.key.password", "x"), true, "only for one listener");
        refused(Map.of("super.users", "User:me"), true, "Cannot update these configs dynamically: super.users");
        refused(Map.of("password.encoder.secret", "x"), true, "Cannot update these configs dynamically");
    }

    @Test
    void aClientCannotUseConfigProviders() {
        refused(Map.of("config.providers", "env"), true, "config.providers");
        refused(Map.of("ssl.protocol", "${env:SOME_NAME}"), true, "allowed only in server.properties");
    }

    @Test
    void aClientCannotMakeAListenerReadAUrlButAStoredUrlStaysInForce() {
        for (String name :
                List.of("sasl.oauthbearer.jwks.endpoint.url", "oauthbearer.sasl.oauthbearer.token.endpoint.url")) {
            String key = "listener.name.external." + name;
            Map<String, String> stored = Map.of(key, "file:keys.json");
            refused(stored, true, "only in server.properties");

            DynamicConfig config = config();
            config.update(Map.of(), stored);
            config.check(stored, stored, true);
            config.check(stored, Map.of(), true);
            assertThat(config.layers().ofBroker()).isEqualTo(stored);
        }
    }

    @Test
    void aLoginModuleThatLooksUpNamesIsRefused() {
        String key = "listener.name.external.plain.sasl.jaas.config";
        refused(Map.of(key, "com.sun.security.auth.module.JndiLoginModule required;"), true, "is not allowed");
        refused(Map.of(key, "com.sun.security.auth.module.LdapLoginModule required;"), true, "is not allowed");
    }

    @Test
    void aThrottleMayHaveBlanksAroundIt() {
        DynamicConfig config = config();
        config.update(Map.of("leader.replication.throttled.rate", " 5 "), Map.of());
        assertThat(config.layers().rate("leader.replication.throttled.rate")).isEqualTo(5);
    }

    @Test
    void anInvalidValueIsNamedInTheError() {
        refused(Map.of("max.connection.creation.rate", "0"), false, "max.connection.creation.rate");
        refused(Map.of("num.io.threads", "abc"), true, "num.io.threads");
        refused(Map.of("log.segment.bytes", "1"), false, "log.segment.bytes");
        refused(Map.of("leader.replication.throttled.rate", "-1"), true, "leader.replication.throttled.rate");
        refused(Map.of("log.cleanup.policy", "burn"), false, "log.cleanup.policy");
        refused(Map.of("log.cleaner.dedupe.buffer.size", "1048576"), false, "log.cleaner.dedupe.buffer.size");
    }

    @Test
    void threadPoolsGrowAndShrinkByAFactorOfTwoAtMost() {
        refused(Map.of("num.io.threads", "17"), true, "not be greater than double the current value 8");
        refused(Map.of("num.io.threads", "3"), true, "at least half the current value 8");
        refused(Map.of("num.replica.fetchers", "0"), false, "num.replica.fetchers");
        assertThatCode(() -> config().check(Map.of(), Map.of("num.io.threads", "16"), true))
                .doesNotThrowAnyException();
    }

    @Test
    void invalidStoredValuesDoNotPreventChangesOfOtherKeys() {
        Map<String, String> stored = Map.of("plugin.key", "1");
        Map<String, String> proposed = Map.of("plugin.key", "1", "log.retention.ms", "5");

        assertThatCode(() -> config().check(stored, proposed, true)).doesNotThrowAnyException();
    }

    private static void refused(Map<String, String> proposed, boolean perBroker, String why) {
        assertThatThrownBy(() -> config().check(Map.of(), proposed, perBroker))
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContaining(why);
    }

    private static DynamicConfig config(String... keysAndValues) {
        Map<String, String> properties = new HashMap<>(Map.of("zookeeper.connect", "127.0.0.1:2181"));
        for (int i = 0; i < keysAndValues.length; i += 2) {
            properties.put(keysAndValues[i], keysAndValues[i + 1]);
        }
        BrokerConfig fixed = BrokerConfig.fromMap(properties);
        return new DynamicConfig(fixed, new DynamicKeys(BrokerConfig.definitions()), fixed::with);
    }
}
