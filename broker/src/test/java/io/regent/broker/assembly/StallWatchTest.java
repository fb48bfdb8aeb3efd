package io.regent.broker.assembly;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.controller.status.Replaceability;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StallWatchTest {
    @ParameterizedTest
    @CsvSource({
        "true, OTHER_REGENT_NODE, 0, 0, true",
        "true, THIS_NODE, 0, 0, true",
        "true, KAFKA, 60000, 2000, false",
        "false, OTHER_REGENT_NODE, 60000, 0, false",
        "false, OTHER_REGENT_NODE, 2500, 2000, false",
        "false, OTHER_REGENT_NODE, 2600, 2000, true",
        "false, THIS_NODE, 60000, 2000, false",
    })
    void aBrokerIsReplacedOnlyAfterAVerdictOnWhichRegentsControllerActs(
            boolean reported,
            Replaceability.ControllerKind controller,
            long stalledMs,
            long hangTimeoutMs,
            boolean replaced) {
        Replaceability replaceability = new Replaceability(reported, controller, Set.of(2, 3));

        assertThat(StallWatch.isReplaced(replaceability, stalledMs, hangTimeoutMs))
                .isEqualTo(replaced);
    }
}
