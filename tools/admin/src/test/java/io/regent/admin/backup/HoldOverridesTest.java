package io.regent.admin.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import io.regent.metadata.znode.ClusterIdZnode;
import java.util.Map;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HoldOverridesTest {
    private static final String UNCLEAN = "unclean.leader.election.enable";
    private static final Map<String, String> SAVED = Map.of("retention.ms", "5", UNCLEAN, "true");

    @ParameterizedTest
    @CsvSource({
        "retention.ms,-1",
        "retention.ms,999999999999999",
        "max.compaction.lag.ms,604800000",
        "min.cleanable.dirty.ratio,1.0",
        UNCLEAN + ",false"
    })
    void anOperatorsValueOutlastsRepeatedReleases(String key, String value) {
        Map<String, String> held = HoldOverrides.on("t", SAVED);
        held.put(key, value);
        LogConfig.validateValues(new LogConfig(held).values());

        Map<String, String> lifted = HoldOverrides.lifted(HoldOverrides.lifted(held, SAVED), SAVED);

        assertThat(HoldOverrides.isOn(lifted)).isFalse();
        assertThat(parsed(lifted)).containsEntry(key, value);
        assertThat(Maps.filterKeys(lifted, other -> !other.equals(key)))
                .isEqualTo(Maps.filterKeys(SAVED, other -> !other.equals(key)));
    }

    @Test
    void theHoldOfAnEarlierReleaseEndsWithoutEnablingUncleanElections() {
        String never = "999999999999999";
        Map<String, String> held = Map.of(
                "retention.ms",
                never,
                "retention.bytes",
                never,
                "min.compaction.lag.ms",
                never,
                "max.compaction.lag.ms",
                never,
                UNCLEAN,
                "false");

        assertThat(HoldOverrides.lifted(held, SAVED)).isEqualTo(Map.of("retention.ms", "5", UNCLEAN, "false"));
        assertThat(HoldOverrides.lifted(held, Map.of())).isEmpty();
    }

    @Test
    void aHoldEndsAfterAToolHasWrittenBackWhatItRead() {
        assertThat(HoldOverrides.lifted(parsed(HoldOverrides.on("t", SAVED)), SAVED))
                .isEqualTo(Map.of("retention.ms", "5", UNCLEAN, "false"));
    }

    @Test
    void internalTopicsHaveTheLagByWhichCoordinatorsRecognizeAHold() {
        assertThat(new LogConfig(HoldOverrides.on(Topic.GROUP_METADATA_TOPIC_NAME, Map.of())).compactionLagMs)
                .isEqualTo(ClusterIdZnode.Restore.HOLD);
    }

    /** The overrides as a broker describes them. */
    private static Map<String, String> parsed(Map<String, String> config) {
        Map<String, ?> values = new LogConfig(config).values();
        return Maps.toMap(config.keySet(), key -> values.get(key).toString());
    }
}
