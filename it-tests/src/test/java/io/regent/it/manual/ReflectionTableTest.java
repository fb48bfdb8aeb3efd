package io.regent.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.testing.ProjectFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks the table of reflection on libraries in {@code docs/development/releasing.md}. */
class ReflectionTableTest {
    private static final List<String> WAYS_IN = List.of("setAccessible", "trySetAccessible", "privateLookupIn");
    private static final Pattern MEMBER = Pattern.compile("(?:getDeclared\\w+|\\bfield)\\([^\")]*\"(\\w+)\"");
    private static final Pattern ROW = Pattern.compile("(?m)^\\| `(\\w+)` \\|.*");

    @Test
    void theTableNamesEveryClassThatOpensPrivateMembersAndThoseMembers() throws IOException {
        String page = Files.readString(ProjectFiles.HOME.resolve("docs/development/releasing.md"));
        String section =
                page.substring(page.indexOf("## Add or update a library")).split("\n## ", 2)[0];
        Map<String, String> rows = new HashMap<>();
        ROW.matcher(section).results().forEach(row -> rows.put(row.group(1) + ".java", row.group()));

        Map<String, String> sources = new HashMap<>();
        for (Path file : ProjectFiles.inAllModules("src/main/java")) {
            String source = Files.readString(file);
            if (WAYS_IN.stream().anyMatch(source::contains)) {
                sources.put(file.getFileName().toString(), source);
            }
        }
        // This class opens only Regent's own records.
        sources.remove("JsonValues.java");

        assertThat(rows).containsOnlyKeys(sources.keySet());
        sources.forEach((name, source) -> assertThat(rows.get(name))
                .contains(MEMBER.matcher(source)
                        .results()
                        .map(member -> "`" + member.group(1) + "`")
                        .toList()));
    }
}
