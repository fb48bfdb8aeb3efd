package io.regent.controller.membership;

import io.regent.controller.port.PeerWatch;
import io.regent.metadata.BrokerRegistration;
import java.util.Optional;
import java.util.Set;

/**
 * All that this node knows about one node that is not gone. Immutable.
 *
 * @param registration the node's last registration, which a controller may have removed
 * @param firstEpoch the broker epoch since which the node has been watched without a break
 * @param report this node's own report of a death, while it is no verdict yet
 * @param death the verdict that has followed from such a report, possibly on an earlier registration
 * @param silence the witnesses' verdict
 * @param answer the node's last answer to a roll call
 * @param history the earlier verdicts on the node's process
 */
record Peer(
        BrokerRegistration registration,
        long firstEpoch,
        Optional<DeathReports.Pending> report,
        Optional<Death> death,
        Optional<Silence> silence,
        Optional<PeerWatch.Answered> answer,
        FlappingNodes.History history) {

    record Death(PeerWatch.Dead dead, Confirmation confirmation) {}

    /** What has made a report of a death a verdict. */
    enum Confirmation {
        ROLL_CALL,
        ACCUSATION,
        NONE_NEEDED
    }

    record Silence(PeerWatch.Dead dead, Set<Integer> witnesses, Standing standing) {}

    static Peer of(BrokerRegistration first) {
        return new Peer(
                first,
                first.epoch(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                new FlappingNodes.Steady());
    }

    /** Records a registration. A new timestamp shows a new process, which does not inherit the history. */
    Peer registered(BrokerRegistration now) {
        boolean isSameProcess = now.timestampMs() == registration.timestampMs();
        return new Peer(
                now, firstEpoch, report, death, silence, answer, isSameProcess ? history : new FlappingNodes.Steady());
    }

    Peer reported(DeathReports.Pending now) {
        return new Peer(registration, firstEpoch, Optional.of(now), death, silence, answer, history);
    }

    Peer died(Death now) {
        return new Peer(registration, firstEpoch, Optional.empty(), Optional.of(now), silence, answer, history);
    }

    /** Records that the node has responded to this node. The witnesses may still report it as silent. */
    Peer revived(long brokerEpoch) {
        Optional<Death> later = death.filter(found -> found.dead().brokerEpoch() > brokerEpoch);
        return new Peer(registration, firstEpoch, Optional.empty(), later, silence, answer, history);
    }

    /** Records an answer to the latest roll call, unless a later registration has answered it already. */
    Peer answered(PeerWatch.Answered now) {
        PeerWatch.Answered newest = answer.filter(
                        last -> last.number() == now.number() && last.brokerEpoch() > now.brokerEpoch())
                .orElse(now);
        return new Peer(registration, firstEpoch, report, death, silence, Optional.of(newest), history);
    }

    Peer withSilence(Optional<Silence> now) {
        return new Peer(registration, firstEpoch, report, death, now, answer, history);
    }

    Peer withHistory(FlappingNodes.History now) {
        return new Peer(registration, firstEpoch, report, death, silence, answer, now);
    }

    int id() {
        return registration.id();
    }

    Standing standing() {
        return silence.map(Silence::standing).orElse(Standing.HEARD);
    }

    Set<Integer> witnesses() {
        return silence.map(Silence::witnesses).orElse(Set.of());
    }

    boolean isSuspected() {
        return death.isPresent() || standing().isSuspected();
    }

    /** Whether closed connections prove the death of the registered process. */
    boolean hasExited() {
        return currentDeath()
                .filter(found -> found.dead().sign() == PeerWatch.Sign.CLOSED_CONNECTIONS)
                .isPresent();
    }

    /** The death, unless the node has registered again since. */
    Optional<Death> currentDeath() {
        return death.filter(found -> found.dead().brokerEpoch() == registration.epoch());
    }
}
