package io.regent.broker.log.power;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import io.regent.broker.log.LogFixture;
import io.regent.broker.log.RepairableLog;
import io.regent.broker.log.repair.RangeRepair;
import io.regent.broker.log.segment.DamagedRange;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.MemoryRecords;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Cuts the power before each flush of a repair. What is left must show its damage, and must still be repairable. */
@Tag("thorough")
@EnabledOnOs(OS.LINUX)
@ExtendWith(FileCalls.class)
class InterruptedRepairTest implements FileCalls.Listener {
    private static final int BLOCK_BYTES = 512;
    private static final int CUTS_PER_FLUSH = 12;

    enum Work {
        OVERWRITE,
        EXTEND,
        /** The source is more compacted, and lacks the last batch. */
        REFILL,
        DISCARD
    }

    @TempDir(factory = InMemory.class)
    Path temp;

    private final Random random = new Random(1);
    private final List<DiskImage> images = new ArrayList<>();

    @AutoClose
    private ForgetfulDisk disk;

    /** Each batch fills two blocks, and all have one timestamp, so that no index shows a file that ends too early. */
    private static MemoryRecords pair(long offset) {
        MemoryRecords batch = MemoryRecords.withRecords(
                offset,
                Compression.NONE,
                5,
                LogFixture.record("k", "v".repeat(471)),
                LogFixture.record("k", "v".repeat(472)));
        assertThat(batch.sizeInBytes()).isEqualTo(2 * BLOCK_BYTES);
        return batch;
    }

    @ParameterizedTest
    @EnumSource
    void aPowerCutMakesNothingWorse(Work work) throws IOException {
        Path root = temp.resolve("own");
        try (RepairableLog own = new RepairableLog(
                        root,
                        "index.interval.bytes",
                        "100000",
                        "segment.index.bytes",
                        "1024",
                        "cleanup.policy",
                        work == Work.REFILL ? "compact" : "delete");
                RepairableLog other = new RepairableLog(temp.resolve("other"))) {
            own.fill(InterruptedRepairTest::pair);
            other.fill(offset -> work == Work.REFILL && offset % 10 == 8 ? MemoryRecords.EMPTY : pair(offset));
            if (work == Work.EXTEND || work == Work.REFILL) {
                own.cut(6, 100);
            } else {
                own.flip(6, 100);
                own.flip(8, 900);
            }
            own.restart();
            DamagedRange range = Iterables.getOnlyElement(own.findDamage());
            disk = new ForgetfulDisk(root, BLOCK_BYTES);
            FileCalls.during(() -> settle(work, own, range, other), this);
            int interrupted = images.size();
            cut();
            List<String> expected = LogFixture.values(own.log(), 0);
            assertThat(expected).hasSize(work == Work.DISCARD || work == Work.REFILL ? 20 : 24);

            for (int i = 0; i < images.size(); i++) {
                images.get(i).writeTo(root);
                own.restart();
                for (DamagedRange left : own.findDamage()) {
                    assertThat(i).as("the number of a cut that leaves damage").isLessThan(interrupted);
                    assertThat(List.of(left.firstOffset(), left.endOffset() - 1))
                            .allMatch(range::contains);
                    settle(work, own, left, other);
                }
                assertThat(LogFixture.values(own.log(), 0).equals(expected))
                        .as("all records are in %s", images.get(i))
                        .isTrue();
            }
        }
    }

    private static void settle(Work work, RepairableLog own, DamagedRange range, RepairableLog other) {
        try {
            if (work == Work.DISCARD) {
                own.discard(range);
            } else {
                RangeRepair.attempt(own.log(), range, other, () -> {});
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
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
