package io.regent.lab.paired;

import java.util.List;
import java.util.Optional;
import java.util.function.ToDoubleFunction;

/** The slices of one party, one for each round. Pure. */
public record Slices(List<Slice> rounds) {
    public Slices {
        rounds = List.copyOf(rounds);
    }

    public Slice sum() {
        return rounds.stream().reduce(Slice.NONE, Slice::plus);
    }

    /** Divides a figure of this party, such as {@link Slice#cpuMicros}, by that of another party of the same rounds. */
    public Optional<Ratio> dividedBy(Slices other, ToDoubleFunction<Slice> figure) {
        return Ratio.of(
                values(figure), other.values(figure), figure.applyAsDouble(sum()) / figure.applyAsDouble(other.sum()));
    }

    /** Returns a figure of each round. */
    public List<Double> values(ToDoubleFunction<Slice> figure) {
        return rounds.stream().map(figure::applyAsDouble).toList();
    }
}
