package io.regent.broker.log.manager;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.server.config.AbstractKafkaConfig;
import org.junit.jupiter.api.Test;

class LogManagerSettingsTest {
    private static LogManagerSettings settings(Map<String, String> keys) {
        return LogManagerSettings.from(new AbstractConfig(AbstractKafkaConfig.CONFIG_DEF, keys, false));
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
