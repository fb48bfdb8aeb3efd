package io.regent.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.BrokerConfig;
import io.regent.testing.Tables;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigDef;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Every key of server.properties that a released commit knew is known, has the same type, and means the same when it is
 * not set.
 */
class ServerPropertiesTest {

    @Test
    void everyKeyIsKnownAndHasItsDefault() {
        Tables.of(getClass(), "server-properties.txt").check(keys());
    }

    /** Commit 1b3762d never instantiated these plugins. */
    @ParameterizedTest
    @CsvSource({
        "metric.reporters, com.example.NotThere",
        "kafka.metrics.reporters, com.example.NotThere",
        "principal.builder.class, java.lang.String",
        "client.quota.callback.class, java.lang.String",
    })
    void pluginClassesThatWereNotCheckedAreStillAccepted(String key, String value) {
        assertThat(BrokerConfig.fromMap(Map.of("zookeeper.connect", "localhost:2181", key, value))
                        .given())
                .containsEntry(key, value);
    }

    static Set<String> keys() {
        return BrokerConfig.definitions().values().stream()
                .map(key -> key.name + " " + key.type + " " + defaultOf(key))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static String defaultOf(ConfigDef.ConfigKey key) {
        return key.hasDefault() ? ConfigDef.convertToString(key.defaultValue, key.type) : "(required)";
    }
}
