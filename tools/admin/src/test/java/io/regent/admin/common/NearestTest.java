package io.regent.admin.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NearestTest {
    private static final List<String> WORDS =
            List.of("cluster", "up", "status", "start", "--kills", "--kill-command", "maintenance");

    @ParameterizedTest
    @CsvSource({
        "clsuter,cluster",
        "CLUSTER,cluster",
        "statsu,status",
        "strt,start",
        "--kill,--kills",
        "kill_command,--kill-command",
        "maint,maintenance"
    })
    void aSlipOrABeginningFindsItsWord(String typed, String meant) {
        assertThat(Nearest.to(typed, WORDS)).contains(meant);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "ls", "s", "orders", "update"})
    void anotherWordFindsNone(String typed) {
        assertThat(Nearest.to(typed, WORDS)).isEmpty();
    }
}
