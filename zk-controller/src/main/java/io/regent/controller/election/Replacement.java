package io.regent.controller.election;

import io.regent.controller.port.Candidacy;
import io.regent.controller.port.NodeSettings;
import io.regent.controller.port.PeerWatch;
import java.util.HashMap;
import java.util.Map;

/**
 * Decides what a standby does about a controller that is dead or silent. It normally races to replace that controller.
 * It only deletes {@code /controller} if it lacks the controller role, is reported as silent, is disqualified or misses
 * most brokers.
 */
public final class Replacement {
    /**
     * How long a silent node that has won an election may keep {@code /controller}. It limits the rate of elections.
     */
    public static final long SILENT_WINNER_MS = 1_000;

    private final NodeSettings settings;
    private final CurrentRole role;
    private final TermTimeline timeline;
    private final BrokerReachability reachability;
    private final NodeFitness fitness;
    private final Candidate candidate;

    /** For each node whose latest death has cost it {@code /controller}, the highest controller epoch known then. */
    private final Map<Integer, Integer> removedInEpoch = new HashMap<>();

    Replacement(
            NodeSettings settings,
            CurrentRole role,
            TermTimeline timeline,
            BrokerReachability reachability,
            NodeFitness fitness,
            Candidate candidate) {
        this.settings = settings;
        this.role = role;
        this.timeline = timeline;
        this.reachability = reachability;
        this.fitness = fitness;
        this.candidate = candidate;
    }

    /** Removes the winner of a race if this node has found it dead before. */
    void removeDeadWinner(int knownEpoch, ElectionStep step) {
        for (PeerWatch.Dead dead : step.peers().dead()) {
            // A node that has won since its removal is evidently running. And a node that reaches few brokers cannot
            // tell a dead controller from its own network failure.
            boolean hasWonSince = removedInEpoch.getOrDefault(dead.brokerId(), knownEpoch) < knownEpoch;
            if (candidate.follows(dead.brokerId()) && !hasWonSince && !reachability.missesMost(step)) {
                recordRemoval(dead, knownEpoch);
                step.add(new ElectionEffect.RemoveDeadController(dead.brokerId()));
            }
        }
    }

    /** Gives a silent winner time to resign. Regent's nodes do so, but Apache Kafka's must be replaced. */
    void awaitSilentWinner(int knownEpoch, ElectionStep step) {
        candidate.controllerId().ifPresent(id -> {
            if (step.peers().silenceOf(id).isPresent()) {
                step.after(SILENT_WINNER_MS, role.whileItLasts(new ElectionEvent.SilentWinnerDue(id, knownEpoch)));
            }
        });
    }

    /** Acts on a new verdict against another node, unless that node has registered again. */
    void died(PeerWatch.Dead dead, int knownEpoch, ElectionStep step) {
        if (dead.sign() != PeerWatch.Sign.SILENCE) {
            removedInEpoch.remove(dead.brokerId());
        }
        if (step.peers().isOfLastRegistration(dead)) {
            replaceIfController(dead, knownEpoch, step);
        }
    }

    /** A node that may not race, or should let others go first, only deletes the dead node's {@code /controller}. */
    void replaceIfController(PeerWatch.Dead dead, int knownEpoch, ElectionStep step) {
        if (!candidate.follows(dead.brokerId())) {
            return;
        }
        recordRemoval(dead, knownEpoch);
        if (settings.candidacy() == Candidacy.NEVER
                || step.peers().isThisNodeSuspected()
                || reachability.missesMost(step)
                || fitness.disqualification().isPresent()) {
            step.add(new ElectionEffect.RemoveDeadController(dead.brokerId()));
        } else {
            candidate.race(new ElectionEffect.ReplaceDeadController(dead.brokerId()), step);
        }
    }

    private void recordRemoval(PeerWatch.Dead dead, int knownEpoch) {
        timeline.replacesController(dead);
        removedInEpoch.put(dead.brokerId(), knownEpoch);
    }
}
