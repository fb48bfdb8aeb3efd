package io.regent.broker.log.power;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.log.LogFixture;
import io.regent.broker.log.RepairableLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Cuts the power before each flush of a start that ends an overlap. The next start must finish that work. */
@Tag("thorough")
@EnabledOnOs(OS.LINUX)
@ExtendWith(FileCalls.class)
class InterruptedOverlapTest implements FileCalls.Listener {
    private static final int CUTS_PER_FLUSH = 12;
    private static final String[] SETTINGS = {"index.interval.bytes", "1", "segment.index.bytes", "1024"};

    @TempDir(factory = InMemory.class)
    Path temp;

    private final Random random = new Random(1);
    private final List<DiskImage> images = new ArrayList<>();

    @AutoClose
    private ForgetfulDisk disk;

    /** The log's segments begin at 0, 10 and 20. Its first one is replaced by a longer one. */
    @ParameterizedTest
    @CsvSource({"16, 3", "20, 5"})
    void aPowerCutLosesNeitherRecordsNorTheBytesThatAreSetAside(int foreignEnd, int batchesSetAside)
            throws IOException {
        Path root = temp.resolve("own");
        try (RepairableLog own = new RepairableLog(root, SETTINGS);
                RepairableLog other = new RepairableLog(temp.resolve("other"), SETTINGS)) {
            fill(own, List.of(10, 20));
            fill(other, List.of(foreignEnd));
            for (String suffix : List.of(".log", ".index", ".timeindex")) {
                String name = "%020d%s".formatted(0, suffix);
                Files.copy(
                        other.fileOf(0).resolveSibling(name),
                        own.fileOf(0).resolveSibling(name),
                        StandardCopyOption.REPLACE_EXISTING);
            }
            disk = new ForgetfulDisk(root, 512);
            FileCalls.during(own::restart, this);
            assertThat(images).isNotEmpty();
            cut();

            long bytes = (long) batchesSetAside * RepairableLog.pair(0, 5, 400).sizeInBytes();
            for (DiskImage image : images) {
                image.writeTo(root);
                own.restart();
                assertThat(own.findDamage()).as("the damage in %s", image).isEmpty();
                assertThat(LogFixture.values(own.log(), 0).size())
                        .as("the records in %s", image)
                        .isEqualTo(24);
                assertThat(own.log().dir().listFiles())
                        .as("the files in %s", image)
                        .anyMatch(file -> file.getName().startsWith("outdated-bytes-10") && file.length() == bytes);
            }
        }
    }

    private static void fill(RepairableLog log, List<Integer> rolls) {
        for (int offset = 0; offset < 24; offset += 2) {
            if (rolls.contains(offset)) {
                LogFixture.roll(log.log());
            }
            log.add(RepairableLog.pair(offset, 5, 400));
        }
        log.log().maintenance().flushRolled();
        log.log().flush();
    }

    private void cut() throws IOException {
        disk.observe();
        Stream.generate(() -> disk.cut(random)).limit(CUTS_PER_FLUSH).forEach(images::add);
    }

    @Override
    public void changed() throws IOException {
        disk.observe();
    }

    @Override
    public void flushed(Object key) throws IOException {
        cut();
        disk.nameOf(key).ifPresent(name -> disk.flush(key));
    }
}
