package io.regent.broker.replica;

import io.regent.broker.log.LogDamage;
import io.regent.broker.log.segment.DamagedRange;
import io.regent.common.HealthFinding;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * A replica with known damage, as operators see it. Immutable.
 *
 * @param offsets its first few ranges, such as {@code 1470-1479}
 * @param blocksReads whether it leads and is not about to hand over, which makes it a problem instead of a warning
 */
public record DamagedReplica(int brokerId, TopicPartition partition, List<String> offsets, boolean blocksReads) {
    /** A failing disk can damage any number of places, so only this many replicas, and ranges of each, are named. */
    public static final int MAX_NAMED = 10;

    private static final HealthFinding.Kind WARNING = new HealthFinding.Kind(
            "replica-damaged", "broker {} has damaged records in {}; if no repair follows, see docs/guide/damage.md");
    private static final HealthFinding.Kind PROBLEM = new HealthFinding.Kind(
            "leader-damaged",
            "broker {} cannot serve the damaged records in {}, and no sound replica takes over; see docs/guide/damage.md");

    public DamagedReplica {
        offsets = List.copyOf(offsets);
    }

    /** Returns the {@link #offsets} of a log. Doubtful transactions come last. */
    static List<String> offsetsOf(LogDamage damage) {
        return Stream.concat(
                        damage.ranges().stream().limit(MAX_NAMED).map(DamagedRange::offsets),
                        damage.doubt().map(LogDamage.Doubt::offsets).stream())
                .distinct()
                .toList();
    }

    /** Returns the ranges with their partition, such as {@code orders-0:1470-1479}. */
    public List<String> ranges() {
        return offsets.stream().map(each -> partition + ":" + each).toList();
    }

    /**
     * Returns the problems or the warnings of one broker's replicas. Those that are not named are counted, so that the
     * verdict does not depend on a client's rights.
     */
    public static List<HealthFinding> findings(
            List<DamagedReplica> all, boolean problems, Predicate<String> describable) {
        HealthFinding.Kind kind = problems ? PROBLEM : WARNING;
        List<DamagedReplica> replicas =
                all.stream().filter(each -> each.blocksReads == problems).toList();
        List<HealthFinding> findings = new ArrayList<>();
        replicas.stream()
                .filter(each -> describable.test(each.partition.topic()))
                .limit(MAX_NAMED)
                .forEach(each -> findings.add(kind.of(each.brokerId, String.join(",", each.ranges()))));
        int unnamed = replicas.size() - findings.size();
        if (unnamed > 0) {
            findings.add(kind.of(replicas.getFirst().brokerId, unnamed + " of its replicas (named in its log)"));
        }
        return findings;
    }
}
