package io.regent.lab.traffic.workload;

import com.google.common.collect.Streams;
import io.regent.lab.paired.Party;
import io.regent.lab.paired.Rounds;
import io.regent.lab.paired.Slices;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;

/** The systems that share the {@link Rounds} of a workload. One thread. */
record Contest(List<Contestant> contestants) {
    /** Leaves out the floor, which has no youth and no consumers. */
    Contest ofBrokers() {
        return new Contest(
                contestants.stream().filter(contestant -> !contestant.isFloor()).toList());
    }

    /**
     * Warms the systems up, and notes for how long each had the load.
     *
     * @param limit for all of them together
     * @param before for how long the brokers of each system have had the load already
     * @param slice runs a contestant's load at all paces that will be measured, so that the compilers see them
     */
    void warmUp(Duration limit, Duration before, BiFunction<Contestant, Duration, Sample> slice) {
        List<Party> parties = contestants.stream()
                .map(each -> each.party(time -> slice.apply(each, time).tally().units()))
                .toList();
        Map<String, Duration> loaded = Rounds.warmUp(parties, limit);
        for (Contestant each : contestants) {
            each.note(
                    Figure.WARM_UP,
                    loaded.get(each.name())
                                    .plus(each.isFloor() ? Duration.ZERO : before)
                                    .toMillis()
                            / 1e3);
        }
    }

    /** Runs rounds at this pace, and returns the samples of each system. */
    Map<Contestant, Series> measure(int rounds, Duration slice, int pace) {
        Map<Contestant, List<Sample>> samples = new LinkedHashMap<>();
        List<Party> parties = new ArrayList<>();
        for (Contestant contestant : contestants) {
            List<Sample> own = new ArrayList<>();
            samples.put(contestant, own);
            parties.add(contestant.party(time -> {
                own.add(contestant.run(time, pace));
                return own.getLast().tally().units();
            }));
        }
        Map<String, Slices> slices = Rounds.measure(parties, rounds, slice);
        Map<Contestant, Series> series = new LinkedHashMap<>();
        samples.forEach((contestant, own) -> series.put(
                contestant,
                new Series(
                        pace,
                        Streams.zip(
                                        own.stream(),
                                        slices.get(contestant.name()).rounds().stream(),
                                        (sample, charged) -> sample.charged(charged.cpu()))
                                .toList())));
        return series;
    }

    /** Gives each system the load for about this time, and passes on the samples of those that have not failed. */
    void measure(Duration time, Duration slice, int pace, BiConsumer<Contestant, Series> notes) {
        measure(Rounds.filling(time, slice), slice, pace)
                .forEach((contestant, series) -> contestant.attempt(() -> notes.accept(contestant, series)));
    }
}
