package io.regent.broker.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.BrokerConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class KeysWithoutEffectTest {
    @Test
    void theManualHasTheSameList() throws IOException {
        List<String> manual = Files.readAllLines(Path.of("..", "docs", "reference", "keys.md"));
        assertThat(KeysWithoutEffect.GROUPS)
                .map(group -> "- `" + String.join("`, `", group.keys()) + "`: " + group.reason())
                .isSubsetOf(manual);
    }

    @Test
    void eachEntryStandsForAKeyOfKafka() {
        assertThat(KeysWithoutEffect.GROUPS)
                .flatMap(KeysWithoutEffect.Group::keys)
                .allMatch(entry -> BrokerConfig.definitions().keySet().stream()
                        .anyMatch(new KeysWithoutEffect.Group("", entry)::contains));
    }
}
