package io.regent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class HeapTrimTest {
    private static final long MB = 1L << 20;
    private static final long SMALL = 64 * MB;
    private static final long GROWN = 200 * MB;
    private static final long USED = 100 * MB;

    private final HeapTrim trim = new HeapTrim();

    /** The heap was small, and a burst has just made it grow. */
    private void burst() {
        trim.trimmed(SMALL);
        trim.isDue(20 * MB, SMALL, 0);
        trim.isDue(USED, GROWN, 0);
    }

    private boolean dueAfterRest(long usedBytes, long committedBytes) {
        boolean due = false;
        for (int period = 0; period < HeapTrim.QUIET_PERIODS; period++) {
            due = trim.isDue(usedBytes, committedBytes, 0);
        }
        return due;
    }

    @Test
    void whatABurstHasNeededIsGivenBackOnceAllIsQuiet() {
        burst();
        assertThat(trim.isDue(USED, GROWN, 0)).as("at once").isFalse();
        assertThat(dueAfterRest(USED, GROWN)).isTrue();
    }

    @Test
    void nothingIsDoneUnderLoad() {
        burst();
        for (int period = 1; period <= 10; period++) {
            long used = period % 2 == 0 ? USED : USED + HeapTrim.QUIET_BYTES + 1;
            assertThat(trim.isDue(used, GROWN, 0))
                    .as("while it allocates and collects, in period " + period)
                    .isFalse();
        }
    }

    @Test
    void whatTheStartHasNeededIsGivenBackAsWell() {
        assertThat(trim.isDue(20 * MB, GROWN, 0)).as("at once").isFalse();
        assertThat(dueAfterRest(20 * MB, GROWN)).isTrue();
    }

    @Test
    void aHeapThatTakesLongToCollectIsLeftAlone() {
        burst();
        assertThat(dueAfterRest(HeapTrim.MAX_USED_BYTES + 1, 2 * GROWN)).isFalse();
    }

    @Test
    void itIsDoneOnceABurst() {
        burst();
        assertThat(dueAfterRest(USED, GROWN)).isTrue();
        trim.trimmed(GROWN - 10 * MB);
        assertThat(dueAfterRest(USED, GROWN)).as("when nothing has grown since").isFalse();
        trim.isDue(USED, GROWN + HeapTrim.WORTH_BYTES, 0);
        assertThat(dueAfterRest(USED, GROWN + HeapTrim.WORTH_BYTES)).isTrue();
    }

    @Test
    void aNodeThatServesRecordsIsNotPausedHoweverLittleItAllocates() {
        HeapTrim serving = new HeapTrim();
        for (int period = 1; period <= 10; period++) {
            assertThat(serving.isDue(1_000, 256L << 20, period)).isFalse();
        }

        serving.isDue(1_000, 256L << 20, 10);
        assertThat(serving.isDue(1_000, 256L << 20, 10)).isTrue();
    }

    @Test
    void aFullCollectionFromAnotherCauseIsNotRepeatedUntilTheHeapGrows() {
        HeapTrim watcher = new HeapTrim();
        long committed = 2 * HeapTrim.WORTH_BYTES;
        for (int period = 0; period <= HeapTrim.QUIET_PERIODS; period++) {
            watcher.noteFullCollections(1, committed);
            assertThat(watcher.isDue(0, committed, 0)).isFalse();
        }
        watcher.noteFullCollections(1, 2 * committed);
        assertThat(watcher.isDue(0, 2 * committed, 0)).isTrue();
    }

    @Test
    void aTrimmedHeapStaysWellBelowTheThresholdOfMarking() throws IOException {
        int occupiedPercent = 100 - brokerOption("MaxHeapFreeRatio");

        assertThat(occupiedPercent).isLessThanOrEqualTo(brokerOption("InitiatingHeapOccupancyPercent") - 10);
    }

    private static int brokerOption(String name) throws IOException {
        String prefix = "-XX:" + name + "=";
        return Files.readAllLines(Path.of("../..", "conf", "broker.jvm")).stream()
                .filter(line -> line.startsWith(prefix))
                .map(line -> Integer.parseInt(line.substring(prefix.length())))
                .findFirst()
                .orElseThrow();
    }
}
