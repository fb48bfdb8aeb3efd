package io.regent.broker.replica.history;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Multiset;
import com.google.common.collect.TreeMultiset;
import io.regent.broker.log.power.InMemory;
import io.regent.broker.replica.history.DamageTrial.Outcome;
import io.regent.testing.Seeds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * One damaged file costs no record. {@code -Dseed} sets the first {@link DamageTrial}, and {@code -Dseeds} their
 * number. The test prints the outcomes for each kind of file.
 *
 * <p>Each seed damages one place in one file of a running, stopped or killed broker, and half of the trials damage a
 * segment.
 */
@Tag("thorough")
class DamagedFilesTest {
    private static final long FIRST_SEED = Seeds.first(0);
    private static final int SEEDS = Seeds.count(600);

    /**
     * These rare trials cut a cleaned segment above the recovery point, truncate behind a damaged timestamp, empty a
     * transaction index during a read, and remove an emptied first segment. The next two copy a log in which only an
     * emptied marker has a producer's epoch. Three cut a closed segment between two batches, and the last three flip a
     * bit in the leader epoch of an epoch's first batch before that is flushed.
     */
    @ParameterizedTest
    @ValueSource(longs = {2152, 4841, 5230, 5611, 3573, 4083, 3687, 4539, 4726, 4470, 5214, 5977})
    void rareInjuriesCostNoRecordEither(long seed, @TempDir(factory = InMemory.class) Path root) throws Exception {
        try (SharedParts shared = new SharedParts();
                DamageTrial trial = new DamageTrial(seed, root, shared)) {
            assertThat(trial.run()).isNotEqualTo(Outcome.OFFLINE);
        }
    }

    @Test
    @Timeout(value = 1, unit = TimeUnit.HOURS)
    void noRecordIsLostWrongOrSkipped(@TempDir(factory = InMemory.class) Path root) throws Exception {
        Map<String, Multiset<Outcome>> outcomes = new TreeMap<>();
        List<AssertionError> failures = new ArrayList<>();
        Path dir = root.resolve("trial");
        try (SharedParts shared = new SharedParts()) {
            for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
                DamageTrial trial = new DamageTrial(seed, dir, shared);
                try (trial) {
                    Outcome outcome = trial.run();
                    for (String kind : List.of(trial.injury().kind(), "(all files)")) {
                        outcomes.computeIfAbsent(kind, any -> TreeMultiset.create())
                                .add(outcome);
                    }
                } catch (AssertionError | RuntimeException e) {
                    failures.add(
                            new AssertionError("Seed " + seed + " failed after these steps:\n" + trial.trace(), e));
                    failures.getLast().printStackTrace(System.out);
                } finally {
                    Utils.delete(dir.toFile());
                }
            }
        }
        outcomes.forEach((kind, counts) -> System.out.println("Outcomes for " + kind + ": " + counts));
        if (!failures.isEmpty()) {
            throw new AssertionError(failures.size() + " of " + SEEDS + " trials failed", failures.getFirst());
        }
    }
}
