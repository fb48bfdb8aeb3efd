package io.regent.controller.search;

import io.regent.controller.GivenBrokers;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.PartitionState;
import io.regent.metadata.RegistrationMark;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** One node of a {@link Cluster}: its process, its session, its disk, and what it knows. Mutable; each cluster has copies of its own. */
final class Node {

    enum Status {
        RUNNING,
        PAUSED,
        KILLED,
        STOPPED
    }

    /** The broker epoch of a node without a session. */
    static final long NO_SESSION = 0;

    final int id;
    final BrokerRules rules;

    Status status = Status.RUNNING;
    boolean isCut;

    /** The broker epoch of the registration, until the session ends. */
    long epoch;

    /** Whether Regent's controller has removed the registration of a session that lasts. */
    boolean isDeregistered;

    /** The number of the step since which ZooKeeper has not heard from the session; 0 while it does, and without a session. */
    int silentSince;

    /** What the mark of the registration says. */
    long previousEpoch = RegistrationMark.UNCLEAN;

    /** What the next mark will say: the last broker epoch, unless the node has crashed since. */
    long lastCleanEpoch = RegistrationMark.UNCLEAN;

    /** See {@link Logs}. */
    int log;

    /** Whether the log was damaged after it last was equal to a leader's. */
    boolean isDamaged;

    /** The last state that a controller has sent to this process. */
    PartitionState role = PartitionState.NONE;

    /** The nodes whose present process has responded to this one, as bits by id. */
    int heard;

    /** The nodes whose present or last process has responded to this one, also before a cut, as bits by id. */
    int seenAlive;

    /** The brokers that have been live since this one was reported, as bits by id. Its fence is closed if one of them is in the ISR. */
    int successors;

    /** The brokers that have restarted after a crash since this one was reported, as bits by id. They cannot take over. */
    int crashed;

    /** Whether this process has seen a registration of a Kafka broker. */
    boolean knowsKafkaBroker;

    /** Whether the process was paused after it last ran. */
    boolean wasPaused;

    /** Whether the node has been started, but is slow, or waits for its old session. */
    boolean isStarting;

    /** Whether this process knows that the witnesses report it as silent. */
    boolean isReported;

    /** The broker epoch that Kafka's controller knows, while that is the controller. */
    long epochAtKafkasController;

    Node(int id, BrokerRules rules) {
        this.id = id;
        this.rules = rules;
    }

    Node copyWith(BrokerRules newRules) {
        Node copy = new Node(id, newRules);
        copy.status = status;
        copy.isCut = isCut;
        copy.epoch = epoch;
        copy.isDeregistered = isDeregistered && !newRules.isKafka();
        copy.silentSince = silentSince;
        copy.previousEpoch = previousEpoch;
        copy.lastCleanEpoch = lastCleanEpoch;
        copy.log = log;
        copy.isDamaged = isDamaged;
        copy.role = role;
        copy.heard = heard;
        copy.seenAlive = seenAlive;
        copy.successors = newRules.isKafka() ? 0 : successors;
        copy.crashed = newRules.isKafka() ? 0 : crashed;
        copy.knowsKafkaBroker = knowsKafkaBroker;
        copy.wasPaused = wasPaused;
        copy.isStarting = isStarting;
        copy.isReported = isReported && !newRules.isKafka();
        copy.epochAtKafkasController = epochAtKafkasController;
        return copy;
    }

    boolean runs() {
        return status == Status.RUNNING;
    }

    boolean isDown() {
        return status == Status.KILLED || status == Status.STOPPED;
    }

    boolean hasSession() {
        return epoch != NO_SESSION;
    }

    boolean isRegistered() {
        return hasSession() && !isDeregistered;
    }

    boolean isRegent() {
        return !rules.isKafka();
    }

    boolean reaches(Node other) {
        return runs() && other.runs() && (other == this || (!isCut && !other.isCut));
    }

    boolean hasHeard(Node other) {
        return (heard & (1 << other.id)) != 0;
    }

    boolean hasSeenAlive(Node other) {
        return (seenAlive & (1 << other.id)) != 0;
    }

    BrokerRegistration registration() {
        return new BrokerRegistration(
                id,
                epoch,
                List.of(GivenBrokers.plaintext(9091 + id)),
                Optional.empty(),
                -1,
                Map.of(),
                0,
                rules.writesIsrItself() ? 4 : 5,
                isRegent() ? Optional.of(new RegistrationMark(previousEpoch)) : Optional.empty());
    }

    /** Adds all but epochs and times, which only the cluster can compare. */
    void addTo(Fingerprint print, PartitionState current, boolean isReplica) {
        print.add(runs())
                .add(isDown())
                .add(hasSession())
                .add(wasPaused && hasSession())
                .add(isDeregistered)
                .add(isStarting)
                .add(isRegent() && knowsKafkaBroker)
                .add(isRegent() ? heard : 0)
                .add(isRegent() ? seenAlive : 0);
        if (isReplica) {
            print.add(status == Status.KILLED)
                    .add(isCut)
                    .add(log)
                    .add(isDamaged)
                    .add(isReported)
                    .add(successors)
                    .add(crashed)
                    .add(role.leaderEpoch() == current.leaderEpoch());
        }
    }
}
