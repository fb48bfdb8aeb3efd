package io.regent.metadata;

import java.util.List;
import java.util.Optional;

/**
 * The comparison of the logs of a partition without a leader. Not stored: a new term starts over. Immutable.
 *
 * <p>The controller has no clock, so times are ticks: it counts the steps that work on any comparison.
 *
 * @param sinceTick when it began
 * @param ordered whether an operator requested an unclean election
 * @param probes at most one for each subject
 * @param awaited the replicas that must report their logs, because the broker that would lead has lost its storage
 */
public record LogComparison(long sinceTick, boolean ordered, List<Probe> probes, Replicas awaited) {

    /** What a probe is about: a broker's log below a limit, as in {@link LogQuestion}. */
    public record Subject(int brokerId, long limit) {}

    /**
     * The query about a {@link Subject} to one registration of a broker.
     *
     * @param end empty until the broker responds
     * @param responseTick meaningless until then
     */
    public record Probe(
            int brokerId, long limit, long brokerEpoch, long queryTick, Optional<LogEnd> end, long responseTick) {
        public static Probe queried(Subject subject, long brokerEpoch, long tick) {
            return new Probe(subject.brokerId(), subject.limit(), brokerEpoch, tick, Optional.empty(), tick);
        }
    }

    public static LogComparison begin(long tick) {
        return new LogComparison(tick, false, List.of(), Replicas.NONE);
    }

    public LogComparison asRequested() {
        return new LogComparison(sinceTick, true, probes, awaited);
    }

    public LogComparison awaiting(Replicas replicas) {
        return new LogComparison(sinceTick, ordered, probes, replicas);
    }

    public Optional<Probe> probe(Subject subject) {
        int index = indexOf(subject.brokerId(), subject.limit());
        return index < probes.size() ? Optional.of(probes.get(index)) : Optional.empty();
    }

    /** Adds the probe, or replaces the one about the same subject. */
    public LogComparison with(Probe probe) {
        int index = indexOf(probe.brokerId(), probe.limit());
        Probe[] next = probes.toArray(new Probe[Math.max(probes.size(), index + 1)]);
        next[index] = probe;
        return new LogComparison(sinceTick, ordered, List.of(next), awaited);
    }

    /** The position of the probe about this subject, or the number of probes if there is none. */
    private int indexOf(int brokerId, long limit) {
        for (int i = 0; i < probes.size(); i++) {
            if (probes.get(i).brokerId() == brokerId && probes.get(i).limit() == limit) {
                return i;
            }
        }
        return probes.size();
    }

    /** The comparison with a broker's response; empty if that is to a query that a later one has replaced. */
    public Optional<LogComparison> responded(int brokerId, long brokerEpoch, long queryTick, LogEnd end, long tick) {
        // A step asks a broker at most one question about a partition, so at most one probe matches.
        for (Probe probe : probes) {
            if (probe.brokerId() == brokerId && probe.brokerEpoch() == brokerEpoch && probe.queryTick() == queryTick) {
                return Optional.of(
                        with(new Probe(brokerId, probe.limit(), brokerEpoch, queryTick, Optional.of(end), tick)));
            }
        }
        return Optional.empty();
    }
}
