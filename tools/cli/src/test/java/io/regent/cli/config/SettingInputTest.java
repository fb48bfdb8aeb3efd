package io.regent.cli.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SettingInputTest {

    @Test
    void theKeyAfterAByteOrderMarkIsRead(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("saved"), "\ufeffretention.ms=1\r\nsegment.ms=2\r\n");
        List<String> warnings = new ArrayList<>();

        assertThat(SettingInput.ofFile(file, warnings::add)).isEqualTo(Map.of("retention.ms", "1", "segment.ms", "2"));
        assertThat(warnings).isEmpty();
    }
}
