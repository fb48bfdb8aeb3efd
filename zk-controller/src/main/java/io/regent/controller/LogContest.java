package io.regent.controller;

import io.regent.metadata.LogComparison;
import io.regent.metadata.LogComparison.Probe;
import io.regent.metadata.LogComparison.Subject;
import io.regent.metadata.LogEnd;
import io.regent.metadata.LogQuestion;
import io.regent.metadata.PartitionId;
import io.regent.metadata.Replicas;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Compares the logs of a partition's live replicas, and queries their brokers for what it does not know yet. Pure; used for one step.
 *
 * <p>A longer log, or one with a later epoch, need not have the committed records of a shorter one: a former leader may hold records that
 * were never committed in their place. So a replica replaces another only if its log contains the other's whole log. Two logs are equal up
 * to an offset if their records at that offset have the same leader epoch, unless {@link #batchesMayDiffer}.
 */
final class LogContest {

    private static final Comparator<LogEnd> LATEST_FIRST = Comparator.comparingInt(LogEnd::epoch)
            .thenComparingLong(LogEnd::offset)
            .reversed();

    private final DecisionBuilder builder;
    private final PartitionId partition;
    private LogComparison comparison;

    /** Whether a response that this step has looked for is still to come. */
    private boolean isWaiting;

    LogContest(DecisionBuilder builder, PartitionId partition, LogComparison comparison) {
        this.builder = builder;
        this.partition = partition;
        this.comparison = comparison;
    }

    /** The comparison, with the queries of this step. */
    LogComparison comparison() {
        return comparison;
    }

    /**
     * The replica that leads; empty while a response is still to come.
     *
     * @param incumbents not empty. The first one leads unless another log contains its log; the others are tried in their order
     * @param others are tried afterwards, the latest log first
     */
    Optional<Integer> winner(Replicas incumbents, Replicas others) {
        int best = incumbents.get(0);
        if (incumbents.size() + others.size() == 1) {
            return Optional.of(best);
        }
        incumbents.union(others).stream().forEach(this::end);
        if (isWaiting) {
            return Optional.empty();
        }
        List<Integer> latestFirst = others.stream()
                .boxed()
                .sorted(Comparator.comparing(this::end, LATEST_FIRST))
                .toList();
        for (int challenger : incumbents.union(Replicas.of(latestFirst)).toList()) {
            if (!isWaiting && hasMore(challenger, best)) {
                best = challenger;
            }
        }
        if (!isWaiting) {
            queryAgainIfOlder(incumbents.get(0), best);
        }
        return isWaiting ? Optional.empty() : Optional.of(best);
    }

    /** Whether the challenger's log is known to contain the other one, and more. */
    private boolean hasMore(int challenger, int other) {
        LogEnd longer = end(challenger);
        LogEnd shorter = end(other);
        if (longer.offset() <= shorter.offset() || shorter.equals(LogEnd.DENIED)) {
            return false;
        }
        if (shorter.epoch() <= LogEnd.NO_EPOCH || longer.epoch() <= LogEnd.NO_EPOCH) {
            // A member of the ISR has every committed record unless it has lost its tail, and then it is the shorter
            // one.
            return shorter.offset() == 0 || builder.state(partition).isr().contains(challenger);
        }
        boolean hasSameEpoch = longer.epoch() == shorter.epoch()
                || (longer.epoch() > shorter.epoch()
                        && response(new Subject(challenger, shorter.offset()))
                                .withoutChecksum()
                                .equals(shorter));
        return hasSameEpoch
                && (builder.state(partition).isr().contains(challenger)
                        || !batchesMayDiffer(challenger, other, shorter.offset()));
    }

    /**
     * Under Kafka's controller a leader can lose its tail unnoticed, and then commit other records in the same epoch. A replica outside the
     * ISR may still have the old tail, which only the batches themselves show. A broker that has not responded has shown nothing.
     */
    private boolean batchesMayDiffer(int first, int second, long limit) {
        LogEnd ofFirst = response(new Subject(first, limit));
        LogEnd ofSecond = response(new Subject(second, limit));
        if (ofFirst.equals(LogEnd.DENIED) || ofSecond.equals(LogEnd.DENIED)) {
            return true;
        }
        return ofFirst.checksum().isPresent()
                && ofSecond.checksum().isPresent()
                && !ofFirst.checksum().equals(ofSecond.checksum());
    }

    /**
     * A Kafka broker whose session has expired continues to lead, so its log may have grown since its response, and a winner from outside the ISR may only
     * have copied a part of that.
     */
    private void queryAgainIfOlder(int incumbent, int winner) {
        Subject whole = wholeLogOf(incumbent);
        Replicas isr = builder.state(partition).isr();
        if (isr.contains(incumbent)
                && !isr.contains(winner)
                && probe(whole).orElseThrow().queryTick()
                        < probe(wholeLogOf(winner)).orElseThrow().responseTick()) {
            query(whole);
        }
    }

    /** Whether the responses so far show that two logs are equal. */
    boolean haveSameLog(int first, int second) {
        Optional<LogEnd> end = probe(wholeLogOf(first)).flatMap(Probe::end);
        return end.filter(known -> known.offset() == 0 || known.epoch() > LogEnd.NO_EPOCH)
                        .isPresent()
                && end.equals(probe(wholeLogOf(second)).flatMap(Probe::end));
    }

    /** Whether the broker has not responded to its latest query within the wait. */
    boolean hasTimedOut(int brokerId) {
        return latestProbe(brokerId)
                .filter(probe -> probe.end().isEmpty() && hasExpired(probe))
                .isPresent();
    }

    /** Whether only a missing right hides that the challenger's log may contain the other one, and more. */
    boolean mayHaveMore(int challenger, int other) {
        if (hasTimedOut(challenger) || hasTimedOut(other)) {
            return false;
        }
        LogEnd longer = end(challenger);
        LogEnd shorter = end(other);
        boolean lacksEpochs =
                longer.epoch() == LogEnd.EPOCH_NOT_REPORTED || shorter.epoch() == LogEnd.EPOCH_NOT_REPORTED;
        return longer.equals(LogEnd.DENIED) || (lacksEpochs && longer.offset() > shorter.offset());
    }

    private LogEnd end(int brokerId) {
        return response(wholeLogOf(brokerId));
    }

    /** Makes the query if it is new, or if a later one has replaced it. Without a response nothing is known of the log, as after a denial. */
    private LogEnd response(Subject subject) {
        Optional<Probe> probe = probe(subject);
        Optional<LogEnd> end = probe.flatMap(Probe::end);
        if (end.isEmpty() && !hasTimedOut(subject.brokerId())) {
            isWaiting = true;
            if (probe.isEmpty() || !probe.equals(latestProbe(subject.brokerId()))) {
                query(subject);
            }
        }
        return end.orElse(LogEnd.DENIED);
    }

    private void query(Subject subject) {
        Probe probe = Probe.queried(subject, epochOf(subject.brokerId()), builder.tick());
        comparison = comparison.with(probe);
        builder.queryLogEnd(subject.brokerId(), partition, subject.limit());
        isWaiting = true;
    }

    /** The only query about this partition to which the broker's current registration may still respond. */
    private Optional<Probe> latestProbe(int brokerId) {
        return comparison.probes().stream()
                .filter(probe -> probe.brokerId() == brokerId && probe.brokerEpoch() == epochOf(brokerId))
                .max(Comparator.comparingLong(Probe::queryTick));
    }

    /** The query to the broker's current registration. */
    private Optional<Probe> probe(Subject subject) {
        return comparison.probe(subject).filter(probe -> probe.brokerEpoch() == epochOf(subject.brokerId()));
    }

    private boolean hasExpired(Probe probe) {
        return builder.edit().ticks().hasExpired(probe.queryTick());
    }

    private long epochOf(int brokerId) {
        return builder.edit().broker(brokerId).orElseThrow().epoch();
    }

    private static Subject wholeLogOf(int brokerId) {
        return new Subject(brokerId, LogQuestion.NO_LIMIT);
    }
}
