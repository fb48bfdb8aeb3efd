package io.regent.metadata.znode;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares {@code docs/reference/znodes.md} with the paths in this module's sources. */
class ZnodeReferenceTest {

    private static final Pattern LITERAL = Pattern.compile("\"(/regent/[\\w-]+)");
    private static final Pattern ROW = Pattern.compile("(?m)^\\| `(/regent/[\\w-]+)");

    @Test
    void theReferenceHasRowsForExactlyTheZnodesUnderRegent() throws IOException {
        Set<String> inCode = new TreeSet<>();
        try (Stream<Path> files = Files.walk(Path.of("src/main/java"))) {
            for (Path source : files.filter(Files::isRegularFile).toList()) {
                inCode.addAll(paths(LITERAL, source));
            }
        }

        assertThat(paths(ROW, Path.of("../docs/reference/znodes.md")))
                .isNotEmpty()
                .hasSameElementsAs(inCode);
    }

    private static List<String> paths(Pattern pattern, Path file) throws IOException {
        return pattern.matcher(Files.readString(file))
                .results()
                .map(found -> found.group(1))
                .toList();
    }
}
