package io.regent.lab.paired;

import com.google.common.math.Quantiles;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * A figure of one party divided by that of another. Pure.
 *
 * @param median of the rounds' ratios
 * @param ofSums the ratio of the figures of all rounds together, which also sees a cost that few rounds pay
 */
public record Ratio(double median, double lowerQuartile, double upperQuartile, double ofSums) {
    /**
     * Divides the figures of each round. A round is left out if one of its figures is not a positive, finite number, as
     * when a party has completed nothing. Empty if no round is left.
     */
    public static Optional<Ratio> of(List<Double> dividends, List<Double> divisors, double ofSums) {
        double[] ratios = IntStream.range(0, Math.min(dividends.size(), divisors.size()))
                .filter(round -> isMeasured(dividends.get(round)) && isMeasured(divisors.get(round)))
                .mapToDouble(round -> dividends.get(round) / divisors.get(round))
                .toArray();
        if (ratios.length == 0) {
            return Optional.empty();
        }
        Map<Integer, Double> quartiles = Quantiles.quartiles().indexes(1, 2, 3).compute(ratios);
        return Optional.of(new Ratio(quartiles.get(2), quartiles.get(1), quartiles.get(3), ofSums));
    }

    private static boolean isMeasured(double figure) {
        return figure > 0 && Double.isFinite(figure);
    }

    /** The heading of a table that has the {@link #text} of this system's ratios to the system of each column. */
    public static String heading(String system) {
        return "Ratios, above 1 if " + system + " is better: median (quartiles)";
    }

    /** The median with its quartiles: {@code 1.65 (1.58 to 1.71)}. */
    public String text() {
        return String.format(Locale.ROOT, "%.2f (%.2f to %.2f)", median, lowerQuartile, upperQuartile);
    }
}
