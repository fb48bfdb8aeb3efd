package io.regent.local.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LogTailTest {
    @TempDir
    private Path directory;

    private final List<String> seen = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 7, 20_000, 30_000, Integer.MAX_VALUE})
    void itBeginsWithTheLastLines(int count) throws IOException {
        List<String> lines =
                IntStream.range(0, 30_000).mapToObj(n -> "l\u00efne " + n).toList();

        new LogTail(Files.write(directory.resolve("log"), lines), count, seen::add).readLines();

        assertThat(seen).isEqualTo(lines.subList(Math.max(0, lines.size() - count), lines.size()));
    }

    @Test
    void itFollowsAFileThatAppearsGrowsInPiecesAndIsTruncated() throws IOException {
        Path log = directory.resolve("log");
        LogTail tail = new LogTail(log, 1, seen::add);
        tail.readLines();

        Files.writeString(log, "one\ntwo\nthr");
        tail.readLines();
        assertThat(seen).containsExactly("one", "two");

        Files.writeString(log, "ee\n", StandardOpenOption.APPEND);
        tail.readLines();
        Files.writeString(log, "four");
        tail.readLines();
        tail.finish();
        assertThat(seen).containsExactly("one", "two", "three", "four");
    }
}
