package io.regent.metadata;

import java.util.Optional;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * The search for the longest log of a partition without a leader. Not stored: a new term starts over. Immutable.
 *
 * <p>The controller has no clock, so times are ticks: it counts the steps that work on any comparison.
 *
 * @param sinceTick when it began
 * @param ordered whether an operator requested an unclean election
 * @param probes by broker id
 */
public record LogComparison(long sinceTick, boolean ordered, PMap<Integer, Probe> probes) {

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

        public Probe responded(LogEnd found, long tick) {
            return new Probe(brokerEpoch, queryTick, Optional.of(found), tick);
        }
    }

    public static LogComparison begin(long tick) {
        return new LogComparison(tick, false, HashTreePMap.empty());
    }

    public LogComparison asRequested() {
        return new LogComparison(sinceTick, true, probes);
    }

    public Optional<Probe> probe(int brokerId) {
        return Optional.ofNullable(probes.get(brokerId));
    }

    public LogComparison with(int brokerId, Probe probe) {
        return new LogComparison(sinceTick, ordered, probes.plus(brokerId, probe));
    }
}
