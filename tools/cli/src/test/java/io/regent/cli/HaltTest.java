package io.regent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

@Tag("thorough")
class HaltTest {
    @ParameterizedTest
    @ValueSource(strings = {"full heap", "direct memory", "virtual thread"})
    void runningOutOfMemoryEndsTheProcessWithCodeOne(String how, @TempDir Path dir) throws Exception {
        Path output = dir.resolve("output");
        Process process = new ProcessBuilder(
                        System.getProperty("java.home") + "/bin/java",
                        "-Xmx24m",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Victim.class.getName(),
                        how)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(1, TimeUnit.MINUTES)).isTrue();
            assertThat(Files.readString(output)).contains("it has run out of memory; the process exits");
            assertThat(process.exitValue()).isOne();
        } finally {
            process.destroyForcibly();
        }
    }

    static final class Victim {
        private static final List<Object> KEPT = new ArrayList<>(1_000_000);

        private Victim() {}

        public static void main(String[] arguments) throws InterruptedException {
            var _ = Halt.install();
            var library = LoggerFactory.getLogger("library");
            String how = arguments[0];
            library.warn(how, new IllegalStateException("Other exceptions do not end the process"));
            switch (how) {
                case "full heap" -> {
                    try {
                        while (KEPT.size() < 1_000_000) {
                            KEPT.add(new long[4]);
                        }
                    } catch (OutOfMemoryError e) {
                        library.warn(how, e);
                    }
                }
                case "direct memory" -> {
                    try {
                        KEPT.add(ByteBuffer.allocateDirect(1 << 30));
                    } catch (OutOfMemoryError e) {
                        library.trace("Lacking {}", how, new CompletionException(e));
                    }
                }
                default ->
                    Thread.startVirtualThread(() -> KEPT.add(new byte[1 << 30])).join();
            }
        }
    }
}
