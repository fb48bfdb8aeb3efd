package io.regent.lab.traffic.workload;

import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/**
 * The samples of one system at one pace, one for each round. Pure.
 *
 * @param pace that of {@link Load#run}
 */
record Series(int pace, List<Sample> rounds) {
    Series plus(Series later) {
        return new Series(
                pace, Stream.concat(rounds.stream(), later.rounds.stream()).toList());
    }

    Sample sum() {
        return rounds.stream().reduce(Sample.none(), Sample::plus);
    }

    Score read(ToDoubleFunction<Sample> figure) {
        return new Score(
                figure.applyAsDouble(sum()),
                rounds.stream().map(figure::applyAsDouble).toList());
    }

    /** Reads a figure that holds only at the pace. All rounds together decide whether the system has kept up. */
    Score readAtPace(ToDoubleFunction<Sample> figure) {
        return sum().sustains(pace) ? read(figure) : Score.NOT_SUSTAINED;
    }

    Score latencyMicros(int percentile) {
        return readAtPace(sample -> sample.latencyMicros(percentile));
    }
}
