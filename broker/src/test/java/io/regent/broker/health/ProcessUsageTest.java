package io.regent.broker.health;

import static io.regent.common.HealthFinding.sentences;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.broker.health.ProcessUsage.Share;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProcessUsageTest {
    @Test
    void eachResourceWarnsFromFourFifthsOfItsLimitAndSaysWhatToDo() {
        var usage = new ProcessUsage(new Share(64L << 20, 80L << 20), new Share(800, 1000), new Share(60_000, 65_530));

        assertThat(sentences(usage.warnings("broker 1")))
                .satisfiesExactly(
                        heap -> assertThat(heap).contains("heap of broker 1", "64 of 80 MiB", "-Xmx"),
                        files -> assertThat(files).contains("800 of its 1000 file descriptors", "LimitNOFILE"),
                        maps -> assertThat(maps).contains("60000 of its 65530 memory mappings", "vm.max_map_count"));
    }

    @Test
    void aResourceWithRoomOrWithoutAKnownLimitDoesNotWarn() {
        var usage = new ProcessUsage(new Share(1L << 40, Long.MAX_VALUE), new Share(799, 1000), Share.UNKNOWN);

        assertThat(sentences(usage.warnings("broker 1"))).isEmpty();
    }

    @Test
    void mappingsAreCountedOnlyWhereTheSystemListsThem(@TempDir Path proc) throws IOException {
        assertThat(ProcessUsage.countMappings(proc)).isEqualTo(Share.UNKNOWN);

        Files.writeString(Files.createDirectories(proc.resolve("self")).resolve("maps"), "one\ntwo\n");
        Files.writeString(Files.createDirectories(proc.resolve("sys/vm")).resolve("max_map_count"), "65530\n");

        assertThat(ProcessUsage.countMappings(proc)).isEqualTo(new Share(2, 65_530));
    }

    @Test
    @Tag("thorough")
    void aFullCollectionRevealsTheLiveHeap() throws Exception {
        try (HeapWatch heap = new HeapWatch()) {
            System.gc();

            await().atMost(Duration.ofMinutes(1))
                    .until(() -> ProcessUsage.measure(heap).heapBytes().used() > 0);
        }
    }
}
