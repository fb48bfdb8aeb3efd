package io.regent.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.testing.ProjectFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The manual names classes without their packages, so each name has to lead to one file. */
class ClassNamesTest {
    @Test
    void noTwoTopLevelClassesOfMainCodeShareAName() throws IOException {
        Map<Path, List<Path>> filesByName = ProjectFiles.inAllModules("src/main/java").stream()
                .filter(file -> file.toString().endsWith(".java") && !file.endsWith("package-info.java"))
                .collect(Collectors.groupingBy(Path::getFileName));

        assertThat(filesByName.values())
                .isNotEmpty()
                .filteredOn(files -> files.size() > 1)
                .as("classes that need names which tell them apart")
                .isEmpty();
    }
}
