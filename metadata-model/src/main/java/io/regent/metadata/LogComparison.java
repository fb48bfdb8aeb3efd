package io.regent.metadata;

import java.util.Optional;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * The comparison of the logs of a partition without a leader. Not stored: a new term starts over. Immutable.
 *
 * <p>The controller has no clock, so times are ticks: it counts the steps that work on any comparison.
 *
 * @param sinceTick when it began
 * @param ordered whether an operator requested an unclean election
 */
public record LogComparison(long sinceTick, boolean ordered, PMap<Subject, Probe> probes) {

    /** What a probe is about: a broker's log below a limit, as in {@link LogQuestion}. */
    public record Subject(int brokerId, long limit) {}

    /**
     * The query to one registration of a broker.
     *
     * @param end empty until the broker responds
     * @param responseTick meaningless until then
     */
    public record Probe(long brokerEpoch, long queryTick, Optional<LogEnd> end, long responseTick) {

        public static Probe queried(long brokerEpoch, long tick) {
            return new Probe(brokerEpoch, tick, Optional.empty(), tick);
        }
    }

    public static LogComparison begin(long tick) {
        return new LogComparison(tick, false, HashTreePMap.empty());
    }

    public LogComparison asRequested() {
        return new LogComparison(sinceTick, true, probes);
    }

    public Optional<Probe> probe(Subject subject) {
        return Optional.ofNullable(probes.get(subject));
    }

    public LogComparison with(Subject subject, Probe probe) {
        return new LogComparison(sinceTick, ordered, probes.plus(subject, probe));
    }

    /** The comparison with a broker's response; empty if that is to a query that a later one has replaced. */
    public Optional<LogComparison> responded(int brokerId, long brokerEpoch, long queryTick, LogEnd end, long tick) {
        // A step asks a broker at most one question about a partition, so at most one probe matches.
        return probes.entrySet().stream()
                .filter(each -> each.getKey().brokerId() == brokerId
                        && each.getValue().brokerEpoch() == brokerEpoch
                        && each.getValue().queryTick() == queryTick)
                .findAny()
                .map(each -> with(each.getKey(), new Probe(brokerEpoch, queryTick, Optional.of(end), tick)));
    }
}
