package io.regent.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What the kit's messages and its guide tell users to write. */
class GuideTest {
    private static final Path GUIDE = Path.of("../docs/guide/testkit.md");
    private static final Pattern STRING = Pattern.compile("\"(?:[^\"\\\\\\n]|\\\\.)*+\"");
    private static final Pattern INLINE_CODE = Pattern.compile("`[^`\\n]+`");
    private static final Pattern CALL = Pattern.compile("(\\w+)\\(");
    private static final Pattern JAVA_BLOCK = Pattern.compile("(?s)```java\\n(.*?)```");

    private static final Set<String> METHODS = Stream.of(
                    RegentCluster.class, RegentCluster.Builder.class, RegentExtension.class)
            .flatMap(type -> Stream.concat(
                    Stream.of(type.getSimpleName()),
                    Stream.of(type.getMethods()).map(Method::getName)))
            .collect(Collectors.toSet());

    @Test
    void everyMethodThatAMessageNamesExists() throws IOException {
        assertThat(calls(STRING, sources("src/main"))).contains("firstPort").isSubsetOf(METHODS);
    }

    @Test
    void everyMethodThatTheGuideNamesExists() throws IOException {
        assertThat(calls(INLINE_CODE, Files.readString(GUIDE))).contains("stop").isSubsetOf(METHODS);
    }

    @Test
    void theGuidesSpringSnippetsAreInTheExample() throws IOException {
        String example = withoutIndentation(sources("spring-example/src"));

        assertThat(JAVA_BLOCK
                        .matcher(Files.readString(GUIDE))
                        .results()
                        .map(block -> withoutIndentation(block.group(1))))
                .isNotEmpty()
                .allSatisfy(snippet -> assertThat(example).contains(snippet));
    }

    private static List<String> calls(Pattern within, String text) {
        return within.matcher(text)
                .results()
                .flatMap(found -> CALL.matcher(found.group()).results())
                .map(call -> call.group(1))
                .toList();
    }

    private static String withoutIndentation(String code) {
        return code.lines().map(String::strip).collect(Collectors.joining("\n"));
    }

    private static String sources(String directory) throws IOException {
        StringBuilder all = new StringBuilder();
        try (Stream<Path> files = Files.walk(Path.of(directory))) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".java")).toList()) {
                all.append(Files.readString(file));
            }
        }
        return all.toString();
    }
}
