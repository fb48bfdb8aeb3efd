package io.regent.local.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class RegentJvmTest {
    @Test
    void pluginsComeAfterRegentsOwnJars() {
        List<String> plain = RegentJvm.command(List.of(), "broker");
        assertThat(RegentJvm.commandWith("/plugins/*", List.of(), "broker"))
                .containsSequence("-cp", plain.get(plain.indexOf("-cp") + 1) + ":/plugins/*");
        assertThat(RegentJvm.commandWith("", List.of(), "broker")).isEqualTo(plain);
    }
}
