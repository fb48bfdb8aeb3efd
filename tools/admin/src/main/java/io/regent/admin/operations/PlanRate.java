package io.regent.admin.operations;

import io.regent.admin.common.Units;
import io.regent.admin.output.Output;
import io.regent.metadata.ForeignRate;
import io.regent.metadata.PlanHead;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The rate that is in force for a plan, and who has set it. Immutable.
 *
 * @param own the plan's limit for each broker, in bytes per second
 * @param lower the lower rates of other clients, the lowest first; empty if this user may not read them
 */
public record PlanRate(OptionalLong own, Optional<List<ForeignRate>> lower) {

    public static PlanRate read(OperatedCluster cluster, PlanHead head) {
        return new PlanRate(
                head.bytesPerSecond(),
                cluster.znodes()
                        .lowerRates(head)
                        .handle((rates, failure) -> Optional.ofNullable(rates))
                        .join());
    }

    private List<ForeignRate> known() {
        return lower.orElse(List.of());
    }

    /** As in "limited to 50 MB/s for each broker". */
    public String text() {
        if (own.isEmpty()) {
            return "without a limit";
        }
        if (known().isEmpty()) {
            return "limited to " + Units.rate(own.getAsLong()) + " for each broker"
                    + (lower.isEmpty() ? ", or less: the rates of other clients cannot be read" : "");
        }
        return known().stream()
                .collect(Collectors.groupingBy(ForeignRate::bytesPerSecond, TreeMap::new, Collectors.toList()))
                .entrySet()
                .stream()
                .map(each -> Units.rate(each.getKey()) + " " + where(each.getValue()))
                .collect(Collectors.joining(
                        " and ",
                        "limited to ",
                        ", which another client has set (the plan allows " + Units.rate(own.getAsLong())
                                + "; \"regent replicas resume --rate none\" copies without any limit)"));
    }

    private static String where(List<ForeignRate> rates) {
        return rates.stream().anyMatch(rate -> rate.brokerId().isEmpty())
                ? "by the default for all brokers"
                : "on "
                        + Output.brokers(rates.stream()
                                .map(rate -> rate.brokerId().orElseThrow())
                                .sorted()
                                .toList());
    }

    /** The lower rates, for {@link Output#result}. */
    public Optional<List<Map<String, Object>>> document() {
        return lower.map(PlanSummary::rates);
    }
}
