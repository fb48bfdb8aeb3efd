package io.regent.lab.traffic.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.admin.common.CommandFailure;
import io.regent.lab.paired.Rounds;
import io.regent.lab.paired.Servers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class ContestTest {
    private static final Duration FOUR_ROUNDS = Rounds.SLICE.multipliedBy(4);

    private final List<String> failures = new ArrayList<>();

    /** Each slice writes ten records, and two slices fill it. */
    private static class FakeLoad implements Load {
        private long records;

        @Override
        public Tally run(Duration time, int pace) {
            records += 10;
            return new Tally(10, 10, time.toNanos(), Tally.newHistogram());
        }

        @Override
        public boolean isFull() {
            return records == 20;
        }

        @Override
        public long check() {
            return records;
        }

        @Override
        public void delete() {}

        @Override
        public void close() {}
    }

    private static final class LosingLoad extends FakeLoad {
        @Override
        public long check() {
            throw new CommandFailure("records are missing");
        }
    }

    private Contestant contestant(String name, Supplier<Load> loads) {
        return new Contestant(
                name, new Servers(List.of()), loads, failure -> failures.add(name + ": " + failure.getMessage()));
    }

    private static void measure(Contestant... contestants) {
        new Contest(List.of(contestants)).measure(FOUR_ROUNDS, Rounds.SLICE, Driver.UNPACED, Contestant::noteCosts);
        List.of(contestants).forEach(Contestant::check);
    }

    @Test
    void theRecordsOfEveryLoadAreCheckedAlsoOfOneThatWasReplaced() {
        Contestant sound = contestant("sound", FakeLoad::new);

        measure(sound);

        assertThat(sound.figures().get(Figure.STORED)).isEqualTo(Score.of(40));
        assertThat(sound.figures().get(Figure.THROUGHPUT).rounds()).hasSize(4);
        assertThat(failures).isEmpty();
    }

    @Test
    void aSystemThatLosesRecordsFailsOnceAndTheOthersGoOn() {
        Contestant losing = contestant("losing", LosingLoad::new);
        Contestant sound = contestant("sound", FakeLoad::new);

        measure(losing, sound);

        assertThat(failures).containsExactly("losing: records are missing");
        assertThat(losing.hasFailed()).isTrue();
        assertThat(losing.figures()).isEmpty();
        assertThat(sound.figures().get(Figure.STORED)).isEqualTo(Score.of(40));
    }

    @Test
    void aSystemThatCompletesNothingFails() {
        measure(contestant("stuck", () -> new FakeLoad() {
            @Override
            public Tally run(Duration time, int pace) {
                return Tally.none();
            }
        }));

        assertThat(failures).containsExactly("stuck: nothing was completed");
    }
}
