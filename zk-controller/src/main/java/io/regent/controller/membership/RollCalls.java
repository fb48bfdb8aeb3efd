package io.regent.controller.membership;

import static io.regent.common.Invariant.check;

import io.regent.controller.port.PeerWatch;
import io.regent.metadata.BrokerRegistration;
import java.util.HashMap;
import java.util.Map;

/**
 * Finds out which nodes are still alive after a death or a silence was found. Standbys call the roll too, so that the
 * answers arrive while one of them is being elected.
 */
public final class RollCalls {

    /**
     * How long decisions wait for the answers, so that a partition's leader and ISR change in one commit. A later
     * answer still counts, but costs a second commit.
     */
    public static final long MAX_WAIT_MS = 50;

    private final int nodeId;

    /** The broker epoch of each node that has answered the latest roll call. */
    private final Map<Integer, Long> answers = new HashMap<>();

    private long latest;
    private long timedOut;

    RollCalls(int nodeId) {
        this.nodeId = nodeId;
    }

    /** Begins a roll call. The answers to earlier ones no longer count. */
    void begin(MembershipStep step) {
        latest++;
        answers.clear();
        step.add(new MembershipEffect.CallRoll(latest));
        step.after(MAX_WAIT_MS, new MembershipEvent.RollCallTimedOut(latest));
    }

    void timedOut(long number) {
        check(number <= latest, "roll call %s has timed out before it began", number);
        timedOut = Math.max(timedOut, number);
    }

    /** Records an answer, and returns whether it belongs to the latest roll call. */
    boolean answered(PeerWatch.Answered answer) {
        if (answer.number() == latest) {
            answers.merge(answer.brokerId(), answer.brokerEpoch(), Math::max);
        }
        return answer.number() == latest;
    }

    boolean hasAnswered(BrokerRegistration node) {
        return node.id() == nodeId || answers.getOrDefault(node.id(), Long.MIN_VALUE) == node.epoch();
    }

    /** Whether the latest roll call began less than {@link #MAX_WAIT_MS} ago. */
    boolean isRecent() {
        return timedOut < latest;
    }
}
