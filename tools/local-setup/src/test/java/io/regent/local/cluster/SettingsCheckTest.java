package io.regent.local.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class SettingsCheckTest {
    @Test
    void aMisspelledKeyGetsOneWarningForAllBrokersWithTheNearestKey() {
        assertThat(SettingsCheck.ofNewCluster(3, Map.of("num.partition", "6", "log.retention.ms", "-1"), false))
                .singleElement()
                .asString()
                .contains("Warning: ", "num.partition has no effect", "did you mean num.partitions?");
    }

    @Test
    void theKeysOfListenersThatDoNotExistYetAreLeftToTheBrokers() {
        assertThat(SettingsCheck.ofNewCluster(3, Map.of("inter.broker.listener.name", "SASL_SSL"), true))
                .isEmpty();
    }
}
