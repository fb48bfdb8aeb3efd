package io.regent.controller.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.controller.core.leadership.MinIsr;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.KnownBrokers;
import io.regent.metadata.Replicas;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class UnknownMinIsrTest {
    private final ClusterImage image = ClusterImage.EMPTY
            .edit()
            .setKnownBrokers(new KnownBrokers(
                    1,
                    new TreeMap<>(Map.of(
                            1,
                            new KnownBrokers.Entry(10, 2),
                            2,
                            new KnownBrokers.Entry(20, 1),
                            3,
                            new KnownBrokers.Entry(30, KnownBrokers.UNKNOWN_MIN_ISR)))))
            .image();

    @Test
    void aMoveAssumesTheHighestKnownSettingForABrokerThatHasNotReported() {
        assertThat(MinIsr.highest(Replicas.of(3), "a", image)).isEqualTo(2);
    }

    @Test
    void aReportedSettingIsNotRaised() {
        assertThat(MinIsr.highest(Replicas.of(2), "a", image)).isEqualTo(1);
    }
}
