package io.regent.lab.paired;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RoundsTest {
    private static final long MS = 1_000_000;
    private static final Duration LONG = Duration.ofHours(1);

    private final List<String> order = new ArrayList<>();

    /** Each slice completes ten operations at once, for 100 ms of processor time. */
    private class FakeSystem implements Party.Work {
        final String name;
        CpuTime used = CpuTime.NONE;
        int slicesThatCompile;

        FakeSystem(String name) {
            this.name = name;
        }

        @Override
        public long run(Duration time) {
            order.add(name);
            long compilerNanos = slicesThatCompile-- > 0 ? 50 * MS : 0;
            use(100 * MS + compilerNanos, compilerNanos);
            return 10;
        }

        void use(long totalNanos, long compilerNanos) {
            used = used.plus(new CpuTime(totalNanos, compilerNanos));
        }

        CpuTime read() {
            return used;
        }

        Party party() {
            return new Party(name, this::read, this);
        }
    }

    private static Map<String, Slices> measure(int rounds, FakeSystem... systems) {
        return Rounds.measure(List.of(systems).stream().map(FakeSystem::party).toList(), rounds, Rounds.SLICE);
    }

    @Test
    void theOrderReversesInEachRound() {
        measure(3, new FakeSystem("a"), new FakeSystem("b"), new FakeSystem("c"));

        assertThat(String.join("", order)).isEqualTo("abccbaabc");
    }

    @Test
    void aTimeIsFilledWithAnEvenNumberOfRounds() {
        assertThat(List.of(0, 1, 3, 10))
                .map(seconds -> Rounds.filling(Duration.ofSeconds(seconds), Rounds.SLICE))
                .containsExactly(2, 4, 10, 34);
    }

    @Test
    void workThatIsDeferredIntoTheSliceOfAnotherPartyIsChargedToItsOwner() {
        FakeSystem deferring = new FakeSystem("a");
        FakeSystem other = new FakeSystem("b") {
            @Override
            public long run(Duration time) {
                deferring.use(20 * MS, 0);
                return super.run(time);
            }
        };

        Map<String, Slices> slices = measure(2, deferring, other);

        assertThat(slices.get("a").rounds()).extracting(Slice::cpuMicros).containsExactly(14_000.0, 10_000.0);
        assertThat(slices.get("b").rounds()).extracting(Slice::cpuMicros).containsExactly(10_000.0, 10_000.0);
    }

    @Test
    void whatPreparesASliceIsNotCharged() {
        FakeSystem preparing = new FakeSystem("a") {
            @Override
            public boolean prepare() {
                use(500 * MS, 0);
                return true;
            }
        };

        assertThat(measure(2, preparing).get("a").sum().cpuMicros()).isEqualTo(10_000);
    }

    @Test
    void theNextSliceWaitsUntilThePartyIsQuiet() {
        FakeSystem flushing = new FakeSystem("a") {
            private int flushes;

            @Override
            public long run(Duration time) {
                flushes = 4;
                return super.run(time);
            }

            @Override
            CpuTime read() {
                if (flushes-- > 0) {
                    order.add(".");
                    use(5 * MS, 0);
                }
                return used;
            }
        };

        measure(1, flushing, new FakeSystem("b"));

        assertThat(String.join("", order)).isEqualTo("a....b");
    }

    @Test
    void aPartyThatIsNeverQuietDoesNotStopTheRounds() {
        FakeSystem restless = new FakeSystem("a") {
            @Override
            CpuTime read() {
                use(5 * MS, 0);
                return used;
            }
        };

        assertThat(measure(1, restless).get("a").rounds()).hasSize(1);
    }

    @Test
    void eachPartyIsWarmedUpUntilItsCompilersWereQuietTwice() {
        FakeSystem quick = new FakeSystem("a");
        quick.slicesThatCompile = 1;
        FakeSystem slow = new FakeSystem("b");
        slow.slicesThatCompile = 3;

        Map<String, Duration> loaded = Rounds.warmUp(List.of(quick.party(), slow.party()), LONG);

        assertThat(String.join("", order)).isEqualTo("abababbb");
        assertThat(loaded).isEqualTo(Map.of("a", Duration.ofSeconds(3), "b", Duration.ofSeconds(5)));
    }

    @Test
    void theLimitEndsAWarmUpWhoseCompilersAreNeverDone() {
        Party compiling = new Party("a", () -> new CpuTime(System.nanoTime(), System.nanoTime()), time -> 1);

        assertThat(Rounds.warmUp(List.of(compiling), Duration.ofMillis(20))).containsOnlyKeys("a");
        assertThat(Rounds.warmUp(List.of(compiling), Duration.ZERO)).containsEntry("a", Duration.ZERO);
    }
}
