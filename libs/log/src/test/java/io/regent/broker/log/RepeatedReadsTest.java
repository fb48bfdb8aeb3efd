package io.regent.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.log.RepeatedReads.Reading;
import io.regent.broker.log.segment.DamagedRange;
import io.regent.broker.log.tail.RecentAppends;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.storage.internals.log.FetchIsolation;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RepeatedReadsTest {
    private static final String TASK = "verify-served-records";
    private static final long DAMAGED = 1_000;

    @AutoClose
    private RepairableLog own;

    private FakeScheduler scheduler;

    @BeforeEach
    void damageTheLastBatch(@TempDir Path root) throws IOException {
        own = new RepairableLog(root);
        for (long offset = 0; offset <= DAMAGED; offset += 2) {
            own.add(RepairableLog.pair(offset, 5, 1));
        }
        own.flip(DAMAGED, 40);
        scheduler = own.fixture.scheduler;
        scheduler.advance(RecentAppends.RECENT_MS);
    }

    private LogSlice read(long offset) {
        return (LogSlice) own.log().read(offset, 1, FetchIsolation.LOG_END, true).records;
    }

    @Test
    void consumersThatReadSideBySideCauseNoVerification() {
        for (int consumer = 0; consumer < 100; consumer++) {
            read(0).report(Reading.FRESH);
            own.fixture.time.sleep(2);
        }
        assertThat(scheduler.delaysMs(TASK)).isEmpty();
    }

    @Test
    void aConsumerThatRestartsManyFetchesEarlierHasItsLastFetchVerifiedFirst() {
        for (int start = 0; start < 3; start++) {
            assertThat(own.log().damage().ranges()).isEmpty();
            for (long offset = DAMAGED - 100; offset <= DAMAGED; offset += 2) {
                read(offset).report(Reading.CONTINUED);
            }
            scheduler.advance(1_000);
        }
        assertThat(own.log().damage().ranges()).hasSize(1);
    }

    @Test
    void healthyRepeatsAreVerifiedAtALimitedRateAndStarveNoSuspect() {
        for (int step = 0; step < 8 && own.log().damage().isSound(); step++) {
            read(DAMAGED).report(Reading.FRESH);
            // Four consumers follow each other, and each makes 40 fetches in a step.
            for (int batch = 0; batch < 4 * 40; batch++) {
                read(2L * (40 * step + batch)).report(Reading.FRESH);
            }
            scheduler.advance(300);
            assertThat(scheduler.delaysMs(TASK)).isIn(List.of(), List.of(100L));
        }
        assertThat(own.log().damage().ranges()).hasSize(1);
    }

    @Test
    void aFileThatIsTooShortToSendIsVerifiedAtOnce() throws IOException {
        LogSlice slice = read(100);
        own.cut(100, 30);
        slice.report(Reading.CONTINUED);
        slice.load();
        scheduler.advance(0);
        assertThat(own.log().damage().ranges())
                .extracting(DamagedRange::offsets)
                .containsExactly("100-1001");
        scheduler.advance(100);
        assertThat(scheduler.delaysMs(TASK)).isEmpty();
    }
}
