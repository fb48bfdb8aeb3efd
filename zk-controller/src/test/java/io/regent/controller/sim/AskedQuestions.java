package io.regent.controller.sim;

import com.google.common.reflect.Reflection;
import io.regent.controller.core.decision.Term;
import io.regent.controller.port.BrokerLink;
import io.regent.controller.port.HandoverQuestion;
import io.regent.controller.port.HandoverQuestion.Readiness;
import io.regent.controller.port.HandoverQuestion.Successor;
import io.regent.controller.port.LinkEvent;
import io.regent.controller.sim.runtime.SimClock;
import io.regent.metadata.PartitionId;
import java.lang.reflect.InvocationTargetException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Records the questions and reports that pass one controller's {@link BrokerLink}. The network would not show a
 * question for which there was no connection.
 */
public final class AskedQuestions {
    /** The promised second, less the time that a report may spend in the loop's queue. */
    private static final long TIMEOUT_MS = 900;

    /** The end of a handover cannot be seen from outside. The simulated ones take less than this. */
    private static final long HANDOVER_MS = 20_000;

    private final SimClock clock;
    private final List<Wait> waits = new ArrayList<>();
    private final Map<Long, List<Wait>> unanswered = new HashMap<>();

    /** The last wait of each partition, until its question is withdrawn or its leader epoch ends. */
    private final Map<PartitionId, Wait> open = new HashMap<>();

    private record Subject(Term term, PartitionId partition, int leader, Successor successor) {}

    /** The time from the first question about a successor until the report that it is ready or unfit. */
    private static final class Wait {
        final Subject subject;
        final long fromMs;
        long untilMs = Long.MAX_VALUE;

        Wait(Subject subject, long fromMs) {
            this.subject = subject;
            this.fromMs = fromMs;
        }
    }

    AskedQuestions(SimClock clock) {
        this.clock = clock;
    }

    /** Returns a link that passes all calls on to this one. */
    @SuppressWarnings("unchecked")
    BrokerLink observe(BrokerLink link) {
        return Reflection.newProxy(BrokerLink.class, (proxy, method, args) -> {
            switch (method.getName()) {
                case "start" -> args[0] = ((Consumer<LinkEvent>) args[0]).andThen(this::received);
                case "askLeader" -> asked((Term) args[0], (int) args[1], (long) args[2], (HandoverQuestion) args[3]);
                case "endTerm" -> List.copyOf(open.keySet()).forEach(this::close);
                default -> {}
            }
            try {
                return method.invoke(link, args);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        });
    }

    private void asked(Term term, int leader, long id, HandoverQuestion question) {
        question.successors().forEach((partition, successor) -> {
            Subject subject = new Subject(term, partition, leader, successor);
            Wait last = open.get(partition);
            if (last == null || !last.subject.equals(subject)) {
                close(partition);
                waits.add(new Wait(subject, clock.nowMs()));
                open.put(partition, waits.getLast());
            }
        });
        unanswered.put(
                id, question.successors().keySet().stream().map(open::get).toList());
    }

    private void received(LinkEvent event) {
        if (event instanceof LinkEvent.LeaderReported report && unanswered.containsKey(report.questionId())) {
            unanswered.remove(report.questionId()).stream()
                    .filter(wait -> report.partitions().getOrDefault(wait.subject.partition(), Readiness.BEHIND)
                            != Readiness.BEHIND)
                    .forEach(this::end);
        }
    }

    private void close(PartitionId partition) {
        Optional.ofNullable(open.remove(partition)).ifPresent(this::end);
    }

    private void end(Wait wait) {
        wait.untilMs = Math.min(wait.untilMs, clock.nowMs());
    }

    /** Notes that ZooKeeper holds this leader epoch, which ends the questions about earlier ones. */
    public void epochBegan(PartitionId partition, int leaderEpoch) {
        if (open.containsKey(partition)
                && open.get(partition).subject.successor().leaderEpoch() < leaderEpoch) {
            close(partition);
        }
    }

    /** Whether a recent question that named this broker, as the leader or the successor, has had no report in time. */
    public boolean hasWaitedInVainFor(int broker) {
        return waits.stream()
                .filter(wait -> wait.subject.leader() == broker
                        || wait.subject.successor().brokerId() == broker)
                .filter(wait -> wait.untilMs >= clock.nowMs() - HANDOVER_MS)
                .anyMatch(wait -> Math.min(wait.untilMs, clock.nowMs()) - wait.fromMs >= TIMEOUT_MS);
    }

    /** Whether a question from before this time was followed by neither a new leader epoch nor its withdrawal. */
    public boolean isOpenSince(PartitionId partition, long sinceMs) {
        return open.containsKey(partition) && open.get(partition).fromMs < sinceMs;
    }
}
