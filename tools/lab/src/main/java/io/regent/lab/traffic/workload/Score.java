package io.regent.lab.traffic.workload;

import io.regent.lab.paired.Ratio;
import java.util.List;
import java.util.Optional;

/**
 * A figure of one system. Pure.
 *
 * @param whole the figure of all rounds together
 * @param rounds the figure of each round
 */
record Score(double whole, List<Double> rounds) {
    /** The rate, latency or cost of a system that did not keep up with the pace. It has no ratio. */
    static final Score NOT_SUSTAINED = of(Double.POSITIVE_INFINITY);

    /** A figure that is measured only once. */
    static Score of(double value) {
        return new Score(value, List.of(value));
    }

    Optional<Ratio> dividedBy(Score other) {
        return Ratio.of(rounds, other.rounds, whole / other.whole);
    }
}
