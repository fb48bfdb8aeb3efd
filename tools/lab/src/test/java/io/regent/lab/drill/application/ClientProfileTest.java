package io.regent.lab.drill.application;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClientProfileTest {
    @Test
    void theTunedClientsHaveTheSettingsOfTheProductionGuide() throws IOException {
        String guide =
                Files.readString(Path.of(System.getProperty("regent.home", "../.."), "docs/guide/production.md"));

        assertThat(ClientProfile.TUNED.settingsWith(Map.of()))
                .isNotEmpty()
                .allSatisfy((key, value) -> assertThat(guide).contains("    " + key + "=" + value + "\n"));
        assertThat(ClientProfile.DEFAULT.settingsWith(Map.of())).isEmpty();
    }
}
