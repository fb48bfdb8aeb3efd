package io.regent.controller.search;

import io.regent.controller.core.GivenBrokers;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.PartitionState;
import io.regent.metadata.RegistrationTag;
import io.regent.metadata.Replicas;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One node of a {@link Cluster}: its process, its session, its disk, and what it knows. Mutable; each cluster has
 * copies of its own.
 */
public final class Node {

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

    /** Whether the nodes beyond a cut declare this node dead. That follows from the setup. */
    boolean objectsLate;

    /** The one broker from which this node cannot fetch, or 0. */
    int cutFrom;

    /** Whether the other nodes have seen this process hang repeatedly. */
    boolean isFlapping;

    /** The broker epoch of the registration, until the session ends. */
    long epoch;

    /** Whether Regent's controller has removed the registration of a session that lasts. */
    boolean isDeregistered;

    /**
     * The number of the step since which ZooKeeper has not heard from the session; 0 while it does, and without a
     * session.
     */
    int silentSince;

    /** What the tag of the registration says. */
    long previousEpoch = RegistrationTag.UNCLEAN;

    /** What the next tag will say: the last broker epoch, unless the node has crashed since. */
    long lastCleanEpoch = RegistrationTag.UNCLEAN;

    Log log = Log.EMPTY;

    boolean hasFailedDirectory;

    /** The last state that a controller has sent to this process, and that the process has applied. */
    PartitionState role = PartitionState.NONE;

    /** The nodes whose present process has responded to this one, as bits by id. */
    int heard;

    /** The nodes that this process suspects, as bits by id. */
    int verdicts;

    /** The replicas whose registration has answered this process since its latest verdict, as bits by id. */
    int answered;

    /** Whether this process has seen a registration of a Kafka broker. */
    boolean knowsKafkaBroker;

    /** Whether the witnesses have noticed that the process is paused. */
    boolean isPauseReported;

    /** Whether this process knows that the witnesses report it as silent. */
    boolean isReported;

    /** The broker epoch that Kafka's controller knows, while that is the controller. */
    long epochAtKafkasController;

    Node(int id, BrokerRules rules) {
        this.id = id;
        this.rules = rules;
    }

    Node copy() {
        Node copy = new Node(id, rules);
        copy.status = status;
        copy.isCut = isCut;
        copy.objectsLate = objectsLate;
        copy.cutFrom = cutFrom;
        copy.isFlapping = isFlapping;
        copy.epoch = epoch;
        copy.isDeregistered = isDeregistered;
        copy.silentSince = silentSince;
        copy.previousEpoch = previousEpoch;
        copy.lastCleanEpoch = lastCleanEpoch;
        copy.log = log;
        copy.hasFailedDirectory = hasFailedDirectory;
        copy.role = role;
        copy.heard = heard;
        copy.verdicts = verdicts;
        copy.answered = answered;
        copy.knowsKafkaBroker = knowsKafkaBroker;
        copy.isPauseReported = isPauseReported;
        copy.isReported = isReported;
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

    /** Whether the broker acts as the leader, whatever ZooKeeper says. */
    boolean leads() {
        return runs() && role.leader() == id;
    }

    /** A node finds a death by its connections only if it had any to that process. */
    boolean hasSeenDie(Node other) {
        return (other.isDown() || (other.isCut && other.objectsLate && !isCut)) && other.isIn(heard);
    }

    int bit() {
        return 1 << id;
    }

    boolean isIn(int bits) {
        return (bits & bit()) != 0;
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
                isRegent() ? Optional.of(new RegistrationTag(previousEpoch)) : Optional.empty());
    }

    /** Adds all but epochs and times, which only the cluster can compare. */
    void addTo(Fingerprint print, boolean isReplica) {
        print.add(runs()).add(isDown()).add(hasSession()).add(isPauseReported).add(isDeregistered);
        if (isRegent()) {
            print.add(knowsKafkaBroker).add(heard).add(verdicts).add(answered);
        }
        if (isReplica) {
            print.add(status == Status.KILLED)
                    .add(isCut)
                    .add(cutFrom)
                    .add(isFlapping)
                    .add(log.records())
                    .add(log.start())
                    .add(hasFailedDirectory)
                    .add(isReported)
                    .add(isRegent() && hasSession() && previousEpoch == RegistrationTag.UNCLEAN)
                    .add(isRegent() && lastCleanEpoch == RegistrationTag.UNCLEAN)
                    .add(role.leader())
                    .add(role.leader() == id ? role.isr() : Replicas.NONE);
        }
    }
}
