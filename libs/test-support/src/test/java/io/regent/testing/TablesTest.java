package io.regent.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.testing.Tables.Table;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TablesTest {
    private static final String CONTENT = "# A comment.\none: a\ntwo: b,c";

    private Path file;

    @BeforeEach
    void write(@TempDir Path directory) throws IOException {
        file = Files.writeString(directory.resolve("table.txt"), CONTENT);
    }

    @Test
    void aMissingLineFailsAndNamesTheSwitch() {
        assertThatThrownBy(() -> new Table(file, false).section("one").check(List.of("a", "new")))
                .hasMessageContainingAll("table.txt", "-Dpromises.append=true", "one: new");
        assertThat(file).hasContent(CONTENT);
    }

    @Test
    void theSwitchAppendsAMissingLineOnceAndNoOccasionalLine() {
        Table table = new Table(file, true).section("one").tolerating("rare"::equals);
        table.check(List.of("a", "new", "new", "rare"));
        table.check(List.of("a", "new"));
        assertThat(file).hasContent(CONTENT + "\none: new\n");
    }

    @Test
    void aBrokenPromiseFailsEvenWithTheSwitch() {
        assertThatThrownBy(() -> new Table(file, true).section("one").check(List.of("renamed")))
                .hasMessageContainingAll("no longer offers", "one: a");
        assertThat(file).hasContent(CONTENT);
    }

    @Test
    void aLineWithSeveralPromisesMayGrowButNotShrink() {
        Table table = new Table(file, true).section("two").splitting(line -> Stream.of(line.split(",", -1)));
        table.check(List.of("b,c,d"));
        assertThatThrownBy(() -> table.check(List.of("b,c"))).hasMessageContaining("two: b,c,d");
    }

    @Test
    void unsettledJsonIsToleratedButANewFieldIsNot() throws IOException {
        List<String> listed = List.of("/plan null", "/warnings array", "/rows array", "/rows/*/id number");
        Table table = new Table(Files.write(file, listed), false).toleratingUnsettledJson();

        table.check(with(listed, "/plan/id string", "/warnings/* string", "/rows/*/id null"));
        for (String field : List.of("/rows/*/name null", "/planned boolean", "/rows/*/id string")) {
            assertThatThrownBy(() -> table.check(with(listed, field))).hasMessageContaining(field);
        }
    }

    private static List<String> with(List<String> lines, String... more) {
        return Stream.concat(lines.stream(), Stream.of(more)).toList();
    }
}
