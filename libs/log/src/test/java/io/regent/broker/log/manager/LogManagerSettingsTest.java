package io.regent.broker.log.manager;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.config.AbstractKafkaConfig;
import org.junit.jupiter.api.Test;

class LogManagerSettingsTest {
    private static LogManagerSettings settings(Map<String, String> keys) {
        return LogManagerSettings.from(new AbstractConfig(AbstractKafkaConfig.CONFIG_DEF, keys, false));
    }

    @Test
    void theValuesOfATopicAreThoseThatItsLogsGet() {
        LogManagerSettings settings = settings(Map.of("log.retention.hours", "2"));
        Properties overrides = Utils.mkProperties(Map.of(
                "cleanup.policy", "compact, delete", "segment.ms", " 5", "retention.bytes", "many", "unknown", "1"));

        assertThat(settings.topicValues(overrides))
                .isEqualTo(TopicOverrides.read("orders", settings.defaultLogConfig(), overrides, Optional.empty())
                        .values())
                .containsEntry("retention.ms", 7_200_000L)
                .containsEntry("segment.ms", 5L);
    }

    @Test
    void closingUsesAtLeastEightThreadsUnlessTheyAreSet() {
        assertThat(settings(Map.of()).closingThreadsPerDir()).isGreaterThanOrEqualTo(8);
        assertThat(settings(Map.of("num.recovery.threads.per.data.dir", "1")).closingThreadsPerDir())
                .isOne();
    }

    @Test
    void recoveryUsesAllCoresUnlessTheThreadsAreSet() {
        assertThat(settings(Map.of()).recoveryThreadsPerDir())
                .isEqualTo(Runtime.getRuntime().availableProcessors());
        assertThat(settings(Map.of("num.recovery.threads.per.data.dir", "1")).recoveryThreadsPerDir())
                .isEqualTo(1);
    }
}
