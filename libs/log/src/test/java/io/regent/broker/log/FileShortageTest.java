package io.regent.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.ClassPath;
import io.regent.broker.log.recovery.LogLoader;
import io.regent.testing.InvariantCheck;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A log in a process that really has no descriptors left. */
@Tag("thorough")
class FileShortageTest {
    @TempDir
    Path temp;

    @Test
    void aLogWithoutDescriptorsStaysOnlineAndKeepsExactlyWhatItAcknowledged() throws Exception {
        Path output = temp.resolve("output");
        List<String> command = new ArrayList<>(List.of(
                "sh",
                "-c",
                "ulimit -n 600 && exec \"$@\"",
                "sh",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                // Otherwise the JVM opens the files of its control group at any moment.
                "-XX:+IgnoreUnrecognizedVMOptions",
                "-XX:-UseContainerSupport",
                "-cp",
                System.getProperty("java.class.path"),
                Starved.class.getName(),
                temp.toString()));
        command.addAll(command.indexOf("-cp"), InvariantCheck.JVM_OPTIONS);
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
            assertThat(process.exitValue()).as("%s", Files.readString(output)).isZero();
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    void aFailedMappingInAnAppendIsUndone() {
        for (int accesses = 0; accesses < 8; accesses++) {
            LogFixture fixture = new LogFixture(temp.resolve("after-" + accesses));
            PartitionLog log = fixture.open(LogFixture.config());
            LogFixture.append(log, "first");
            FailingSegment.takePlaceIn(log)
                    .failAfter(accesses, new IOException("Map failed", new OutOfMemoryError("Map failed")));
            List<String> acknowledged = new ArrayList<>(List.of("first"));

            appendTen(log, "next", acknowledged);

            assertThat(LogFixture.values(log, 0)).hasSize(10).isEqualTo(acknowledged);
            log.closeHandlers();
        }
    }

    private static void appendTen(PartitionLog log, String prefix, List<String> acknowledged) {
        for (int i = 0; i < 10; i++) {
            String value = prefix + i;
            if (succeeds(() -> LogFixture.append(log, value))) {
                acknowledged.add(value);
            }
        }
    }

    private static boolean succeeds(Runnable work) {
        try {
            work.run();
            return true;
        } catch (KafkaStorageException refused) {
            return false;
        }
    }

    static final class Starved {
        private Starved() {}

        public static void main(String[] arguments) throws IOException {
            // Loading a class from a directory takes a descriptor too.
            ClassPath.from(Starved.class.getClassLoader()).getAllClasses().stream()
                    .filter(each -> each.getPackageName().equals(Starved.class.getPackageName()))
                    .forEach(each -> {
                        var _ = each.load();
                    });
            for (int free : new int[] {100, 0, 1, 2, 3}) {
                writeWith(free, Path.of(arguments[0], "free-" + free));
            }
        }

        private static void writeWith(int free, Path dir) throws IOException {
            var config = LogFixture.config("segment.bytes", "200", "index.interval.bytes", "1");
            LogFixture fixture = new LogFixture(dir);
            PartitionLog log = fixture.open(config);
            List<String> acknowledged = new ArrayList<>();
            appendTen(log, "before", acknowledged);
            List<FileInputStream> taken = takeAll();
            for (int i = 0; i < free; i++) {
                taken.removeLast().close();
            }

            appendTen(log, "during", acknowledged);
            assertThat(acknowledged.size() == 20).isEqualTo(free == 100);
            boolean unusedFlush = succeeds(log::flush);
            boolean unusedSeal = succeeds(() -> log.maintenance().seal().publish());
            if (succeeds(() -> log.truncateTo(log.logEndOffset() - 1))) {
                acknowledged.removeLast();
            }
            for (FileInputStream each : taken) {
                each.close();
            }

            appendTen(log, "after", acknowledged);
            assertThat(LogFixture.values(log, 0)).isEqualTo(acknowledged).contains("after0", "after9");
            log.closeHandlers();
            PartitionLog recovered = new LogFixture(dir).open(config, new LogLoader.Checkpoints(false, 0, 0));
            assertThat(LogFixture.values(recovered, 0)).isEqualTo(acknowledged);
            recovered.closeHandlers();
        }

        private static List<FileInputStream> takeAll() {
            List<FileInputStream> taken = new ArrayList<>();
            try {
                while (true) {
                    taken.add(new FileInputStream("/dev/null"));
                }
            } catch (IOException noneLeft) {
                return taken;
            }
        }
    }
}
