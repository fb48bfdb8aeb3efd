package io.regent.broker.group.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.common.base.Splitter;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.regent.broker.BrokerConfig;
import io.regent.broker.ConfigWarnings;
import io.regent.broker.config.DynamicConfig;
import io.regent.broker.config.DynamicKeys;
import io.regent.broker.config.KeysWithoutEffect;
import io.regent.kafka4.coordinator.group.GroupCoordinatorConfig;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The settings that groups get from a broker's configuration, compared with those of Kafka 4. */
class GroupSettingsTest {
    private static BrokerConfig config(String settings) {
        return BrokerConfig.fromMap(Splitter.on(' ')
                .omitEmptyStrings()
                .withKeyValueSeparator('=')
                .split("zookeeper.connect=127.0.0.1:1 listeners=PLAINTEXT://127.0.0.1:0 " + settings));
    }

    private static GroupCoordinatorConfig inForce(BrokerConfig config) {
        return new GroupSettings(config, KeysWithoutEffect::hasEffect).shard().coordinator();
    }

    @Test
    void everyKeyHasTheTypeDefaultAndRangeOfKafka4() {
        BrokerConfig defaults = config("");
        var shown = new DynamicKeys(BrokerConfig.definitions()).shown().toList();
        var keys = Maps.filterKeys(
                GroupCoordinatorConfig.CONFIG_DEF.configKeys(),
                key -> key.startsWith("group.")
                        && KeysWithoutEffect.reason(key).isEmpty()
                        // These two show the defaults of Kafka 3.9, and work with those of Kafka 4.
                        && !Set.of("group.coordinator.threads", "group.consumer.assignors")
                                .contains(key));
        assertThat(keys).hasSizeGreaterThan(30).allSatisfy((name, kafkas) -> {
            ConfigDef.ConfigKey own = BrokerConfig.definitions().get(name);
            assertThat(List.<Object>of(own.type.name(), defaults.get(name), !shown.contains(own)))
                    .as(name)
                    .containsExactly(kafkas.type.name(), kafkas.defaultValue, kafkas.internalConfig);
            if (own.defaultValue instanceof Number) {
                assertThat(String.valueOf(own.validator)).as(name).isEqualTo(String.valueOf(kafkas.validator));
            }
        });
        assertThat(inForce(defaults).consumerGroupAssignors())
                .map(each -> each.name())
                .containsExactly("uniform", "range");
        assertThat(inForce(defaults).consumerGroupMigrationPolicy()).hasToString("bidirectional");
        assertThat(inForce(config("group.consumer.migration.policy=disabled")).consumerGroupMigrationPolicy())
                .hasToString("disabled");
    }

    @Test
    void aNewKeyIsIgnoredWithAWarningExactlyIfKafka4RefusesIt() {
        for (String key :
                Sets.filter(GroupKeys.define(new ConfigDef()).names(), name -> !name.matches(".*(assignors|class)"))) {
            for (String value : List.of("0", "100000", "x,x")) {
                boolean refused = catchThrowable(() -> GroupCoordinatorConfig.fromProps(Map.of(key, value))) != null;
                BrokerConfig config = config(key + "=" + value);
                assertThat(ConfigWarnings.of(config))
                        .as("%s=%s", key, value)
                        .filteredOn(line -> line.startsWith(key + " has no effect, and its default"))
                        .hasSize(refused ? 1 : 0);
                assertThat(inForce(config)).isNotNull();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "group.consumer.min.session.timeout.ms=1 group.consumer.session.timeout.ms=5000",
                "group.consumer.assignors=",
                "group.streams.assignors=not.There",
                "group.streams.topology.description.plugin.class=not.There",
                "group.share.assignors=not.There",
                "config.providers=env config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider"
            })
    void aFileThatEarlierReleasesAcceptedGivesTheDefaults(String settings) {
        GroupCoordinatorConfig found = inForce(config(settings));
        assertThat(found.consumerGroupSessionTimeoutMs()).isEqualTo(45_000);
        assertThat(found.consumerGroupAssignors()).hasSize(2);
        assertThat(found.streamsGroupAssignorNames()).containsExactly("sticky");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "group.consumer.session.timeout.ms=10000",
                "group.consumer.assignors=not.There",
                "group.consumer.assignors=java.lang.String"
            })
    void whatKafka3RefusesTooStopsTheStart(String setting) {
        assertThatThrownBy(() -> new GroupSettings(config(setting), KeysWithoutEffect::hasEffect))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(setting);
    }

    @Test
    void theAssignmentIntervalChangesAtRunTimeWithinItsBounds() {
        BrokerConfig config = config("");
        var dynamic = new DynamicConfig(config, new DynamicKeys(BrokerConfig.definitions()), config::with);
        GroupSettings settings = new GroupSettings(config, KeysWithoutEffect::hasEffect);
        dynamic.addListener(now -> settings.follow(now.effective()));
        GroupCoordinatorConfig coordinator = settings.shard().coordinator();
        Map<String, String> change =
                Map.of(GroupKeys.CONSUMER_ASSIGNMENT_INTERVAL, "7", GroupKeys.STREAMS_ASSIGNMENT_INTERVAL, "15001");
        assertThatThrownBy(() -> dynamic.check(Map.of(), change, false)).hasMessageContaining("=15001 must not exceed");
        dynamic.update(change, Map.of());
        assertThat(coordinator.consumerGroupAssignmentIntervalMs()).isEqualTo(7);
        assertThat(coordinator.streamsGroupAssignmentIntervalMs()).isEqualTo(15_000);
    }
}
