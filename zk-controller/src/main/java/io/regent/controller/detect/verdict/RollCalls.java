package io.regent.controller.detect.verdict;

import io.regent.controller.loop.port.Delays;
import io.regent.controller.loop.port.PeerWatch;
import io.regent.metadata.BrokerRegistration;
import java.util.HashMap;
import java.util.Map;

/**
 * Finds out which nodes are still alive after a death or a silence was found. Standbys call the roll too, so that the
 * answers arrive while one of them is being elected. Used by the loop only.
 */
public final class RollCalls {

    /**
     * How long decisions wait for the answers, so that a partition's leader and ISR change in one commit. A later
     * answer still counts, but costs a second commit.
     */
    public static final long MAX_WAIT_MS = 50;

    private final int nodeId;
    private final PeerWatch watch;
    private final Delays delays;

    /** The broker epoch of each node that has answered the latest roll call. */
    private final Map<Integer, Long> answers = new HashMap<>();

    private long latest;
    private long timedOut;

    public RollCalls(int nodeId, PeerWatch watch, Delays delays) {
        this.nodeId = nodeId;
        this.watch = watch;
        this.delays = delays;
    }

    /** Begins a roll call. The answers to earlier ones no longer count. */
    void begin() {
        long number = ++latest;
        answers.clear();
        watch.callRoll(number);
        delays.after(MAX_WAIT_MS, () -> timedOut = Math.max(timedOut, number));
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
