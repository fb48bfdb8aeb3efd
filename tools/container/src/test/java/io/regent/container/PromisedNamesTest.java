package io.regent.container;

import io.regent.testing.ProjectFiles;
import io.regent.testing.Tables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The image keeps the names of its variables and tools. {@link SetupTest} checks the effects of the variables. */
class PromisedNamesTest {
    private static final Path CONTAINER = ProjectFiles.HOME.resolve("dist/container");
    private static final String VARIABLE = "([A-Z][A-Z0-9]*(?:_[A-Z0-9]+)+)";

    /** The start script passes these variables to the broker. Users do not set them. */
    private static final Set<String> INTERNAL = Set.of("REGENT_CONTAINER_ROOT", "REGENT_PROBES_DIR");

    @Test
    void theVariablesThatTheSourcesNameAreThoseOfTheTable() throws IOException {
        Set<String> names = new TreeSet<>(find("\\b" + VARIABLE + "\\b", CONTAINER.resolve("start")));
        for (Path source : filesIn(Path.of("src/main/java"))) {
            names.addAll(find("\"(?!SASL_)" + VARIABLE + "\"", source));
        }
        names.removeAll(INTERNAL);

        Tables.of(getClass(), "container-names.txt").section("variable").check(names);
    }

    @Test
    void theToolsAreThoseOfTheTable() throws IOException {
        Tables.of(getClass(), "container-names.txt")
                .section("tool")
                .check(filesIn(CONTAINER.resolve("bin")).stream()
                        .map(tool -> tool.getFileName().toString())
                        .toList());
    }

    private static List<String> find(String pattern, Path source) throws IOException {
        String code = Files.readString(source).replaceAll("(?m)^ *(#|//|/?\\* ).*", "");
        return Pattern.compile(pattern)
                .matcher(code)
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    private static List<Path> filesIn(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> !Files.isDirectory(file)).sorted().toList();
        }
    }
}
