package io.regent.it.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.it.fixtures.NodeArguments;
import io.regent.local.node.RegentLauncher;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("thorough")
class ClassArchiveIT {

    @Test
    void nodesStartFromAnArchiveOfTheirClasses() {
        NodeArguments.useArchive();
        assertThat(new RegentLauncher().brokerCommand(Path.of("server.properties")))
                .filteredOn(option -> option.startsWith("-XX:AOTCache="))
                .singleElement()
                .satisfies(option -> assertThat(Path.of(option.substring(option.indexOf('=') + 1)))
                        .isNotEmptyFile());
    }
}
