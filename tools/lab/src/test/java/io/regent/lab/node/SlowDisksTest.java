package io.regent.lab.node;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.lab.node.SlowDisks.Operation;
import io.regent.local.node.RegentJvm;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SlowDisksTest {
    @TempDir
    private Path directory;

    private Process writer;

    /**
     * Changes a file of the directory {@code data} in each way, and creates a file with the name of each finished step.
     */
    static final class Writer {
        private Writer() {}

        public static void main(String[] arguments) throws IOException {
            Path home = Path.of(arguments[0]);
            Files.writeString(home.resolve("data-2/file"), "elsewhere");
            Files.createFile(home.resolve("started"));
            try (FileOutputStream stream =
                            new FileOutputStream(home.resolve("data/stream").toFile());
                    RandomAccessFile file =
                            new RandomAccessFile(home.resolve("data/channel").toFile(), "rw")) {
                stream.write(1);
                Files.createFile(home.resolve("stream"));
                file.getChannel().write(ByteBuffer.allocate(1));
                Files.createFile(home.resolve("channel"));
                stream.getChannel().force(false);
                Files.createFile(home.resolve("sync"));
            }
        }
    }

    /** Leaves three segments of five bytes. */
    static final class Flusher {
        private Flusher() {}

        public static void main(String[] arguments) throws IOException {
            for (String name : List.of("unflushed.log", "flushed.log", "truncated.log")) {
                try (FileChannel file = FileChannel.open(Path.of(arguments[0], name), CREATE, WRITE)) {
                    file.write(ByteBuffer.allocate(3));
                    if (!name.equals("unflushed.log")) {
                        file.force(true);
                    }
                    if (name.equals("truncated.log")) {
                        file.truncate(1);
                    }
                    file.write(ByteBuffer.allocate(5 - (int) file.size()));
                }
            }
        }
    }

    @AfterEach
    void endTheWriter() {
        writer.destroyForcibly();
    }

    @Test
    void eachOperationWaitsUntilItsDirectoryIsRestored() throws Exception {
        Path data = Files.createDirectory(directory.resolve("data"));
        Files.createDirectory(directory.resolve("data-2"));
        SlowDisks disks = new SlowDisks(directory);
        disks.delay(data, Pattern.compile("^stream$"), Set.of(Operation.WRITE), SlowDisks.STALL_MS);
        disks.delay(directory, Pattern.compile("^data/channel$"), Set.of(Operation.WRITE), 1_000);
        disks.delay(directory, Set.of(Operation.SYNC), SlowDisks.STALL_MS);
        start(disks, Writer.class);

        staysBetween("started", "stream");
        disks.restore(data);
        staysBetween("stream", "channel");
        staysBetween("channel", "sync");
        disks.restore(directory);

        assertThat(writer.waitFor(30, TimeUnit.SECONDS)).isTrue();
        assertThat(directory.resolve("sync")).exists();
    }

    @Test
    void onlyBytesThatWereWrittenBeforeASyncAndNotTruncatedSinceCountAsFlushed() throws Exception {
        SlowDisks disks = new SlowDisks(directory);
        start(disks, Flusher.class);

        assertThat(writer.waitFor(30, TimeUnit.SECONDS)).isTrue();
        assertThat(disks.flushedBytes())
                .isEqualTo(Map.of(directory.resolve("flushed.log"), 3L, directory.resolve("truncated.log"), 1L));
    }

    private void start(SlowDisks disks, Class<?> main) throws IOException {
        writer = new ProcessBuilder(
                        RegentJvm.currentJava(),
                        disks.jvmOption(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        main.getName(),
                        directory.toString())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("output").toFile())
                .start();
    }

    private void staysBetween(String done, String next) throws InterruptedException {
        await().atMost(Duration.ofSeconds(30))
                .pollInterval(Duration.ofMillis(10))
                .until(() -> Files.exists(directory.resolve(done)));
        assertThat(writer.waitFor(200, TimeUnit.MILLISECONDS)).isFalse();
        assertThat(directory.resolve(next)).doesNotExist();
    }
}
