package io.regent.controller.search;

import static io.regent.controller.search.RegentTerm.PARTITION;

import io.regent.metadata.ClusterImage;
import io.regent.metadata.KnownBrokers;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks one decision of Regent's controller, also a decision to change nothing. The image says only which brokers the
 * controller knew to be live or suspected. Logs, deaths and answers to the roll call come from the cluster. Used once.
 */
final class Transition {

    /** What Kafka's controller does with the request that was decided. */
    interface Request {
        Request NONE = (state, live) -> state;

        PartitionState apply(PartitionState state, Replicas live);
    }

    private final Cluster cluster;
    private final KnownBrokers known;
    private final ClusterImage image;
    private final Request request;
    private final PartitionState before;
    private final PartitionState after;
    private final Node controller;
    private final Replicas replicas;

    /** The replicas that Kafka's controller would consider live: they have a session and a working log directory. */
    private final Replicas present;

    /**
     * @param cluster still has the state before the decision
     * @param known the registrations that were handled before the decision
     * @param image the result of the decision
     */
    Transition(Cluster cluster, KnownBrokers known, ClusterImage image, Request request) {
        this.cluster = cluster;
        this.known = known;
        this.image = image;
        this.request = request;
        this.before = cluster.state();
        this.after = image.state(PARTITION);
        this.controller = cluster.node(cluster.controller().owner());
        this.replicas = cluster.setup().replicas();
        this.present = replicas.filter(id -> image.isReplicaOnline(id, PARTITION) || image.isSuspected(id));
    }

    @SuppressWarnings("ReferenceEquality") // NONE is a single object that stands for no request.
    void check() {
        if (after.equals(before)
                && before.hasLeader()
                && present.filter(id -> !hasRegisteredAgain(id)).containsAll(before.isr())
                && request == Request.NONE) {
            // Kafka's controller has nothing to do either. Most decisions are of this kind.
            return;
        }
        if (!isLikeKafkaWithout(Replicas.NONE)) {
            Replicas failing = present.filter(
                    id -> image.isSuspected(id) || image.unreachable().contains(id));
            Property.DECIDES_LIKE_KAFKA.require(subsets(failing).stream().anyMatch(this::isLikeKafkaWithout), this);
            Replicas dropped =
                    before.isr().without(after.isr()).filter(id -> failing.contains(id) && !mayHaveLostRecords(id));
            Property.LEAVES_ENOUGH_MEMBERS.require(dropped.stream().allMatch(this::leavesEnoughMembers), this);
        }
        Property.PREFERS_THE_BETTER_LOG.require(!passesOverBetterLog(), this);
    }

    /** Whether Kafka's controller could have decided the same if the sessions of these brokers had ended. */
    private boolean isLikeKafkaWithout(Replicas expired) {
        Replicas live = present.without(expired);
        Replicas registeredAgain = live.filter(this::hasRegisteredAgain);
        for (Replicas noticed : subsets(registeredAgain)) {
            Replicas restarted =
                    noticed.union(registeredAgain.filter(id -> before.hasLeader() && mayHaveLostRecords(id)));
            for (PartitionState kafkas : statesOfKafka(live, restarted)) {
                if (differsAsPromised(kafkas, expired)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Any member may be the last to leave the ISR. An unclean election may come later, so it is a state of its own. */
    @SuppressWarnings("ReferenceEquality") // NONE is a single object that stands for no request.
    private List<PartitionState> statesOfKafka(Replicas live, Replicas restarted) {
        KafkaController clean = new KafkaController(0, replicas, false);
        Replicas staying = live.without(restarted);
        List<PartitionState> states = new ArrayList<>();
        for (int last : before.isr().toList()) {
            Replicas gone = replicas.without(last).union(Replicas.of(last)).without(staying);
            PartitionState state = clean.brokerStarted(clean.brokersGone(before, gone, staying), live);
            states.add(request.apply(state, live));
            if (request != Request.NONE) {
                // The sessions may also end after the request.
                states.add(clean.brokersGone(request.apply(before, present), gone, staying));
            }
            if (cluster.setup().unclean()) {
                states.add(new KafkaController(0, replicas, true).brokerStarted(state, live));
            }
        }
        return states;
    }

    private boolean differsAsPromised(PartitionState kafkas, Replicas expired) {
        Replicas mayStay = mayStayBeside(kafkas.isr(), expired);
        boolean hasKafkasIsr = after.isr().containsAll(kafkas.isr())
                && mayStay.containsAll(after.isr().without(kafkas.isr()));
        int choice = kafkas.leader();
        if (after.leader() == choice) {
            return hasKafkasIsr;
        }
        if (!kafkas.hasLeader() || (choice == before.leader() && !hasRegisteredAgain(choice))) {
            return false;
        }
        if (!after.hasLeader()) {
            return (hasCrashed(choice) || image.isSuspected(choice)) && (hasKafkasIsr || after.equals(before));
        }
        return isCrashedOrOutOfSync(choice)
                && cluster.node(after.leader()).log.containsAndExceeds(cluster.node(choice).log)
                && mayStay.containsAll(after.isr().without(after.leader()));
    }

    /** A member that is gone stays only as the last one or if all are gone, never beside a suspected one. */
    private Replicas mayStayBeside(Replicas kafkasIsr, Replicas expired) {
        if (before.isr().filter(present::contains).isEmpty()) {
            return before.isr();
        }
        return present.containsAll(kafkasIsr) ? expired.filter(before.isr()::contains) : Replicas.NONE;
    }

    private boolean leavesEnoughMembers(int dropped) {
        int required = controller.hasSeenDie(cluster.node(dropped)) ? cluster.minIsr() : Math.max(2, cluster.minIsr());
        return after.isr()
                        .filter(id -> cluster.node(id).isIn(controller.answered))
                        .size()
                >= required;
    }

    private boolean passesOverBetterLog() {
        if (!after.hasLeader() || !isCrashedOrOutOfSync(after.leader())) {
            return false;
        }
        Node leader = cluster.node(after.leader());
        return reportsLog(leader)
                && cluster.replicaNodes().stream()
                        .anyMatch(other -> reportsLog(other)
                                && other.log.end() > leader.log.end()
                                && leader.log.isPrefixOf(other.log));
    }

    private boolean reportsLog(Node node) {
        return cluster.setup().hasRights()
                && image.isLive(node.id)
                && controller.reaches(node)
                && !node.hasFailedDirectory;
    }

    private boolean isCrashedOrOutOfSync(int id) {
        return hasCrashed(id) || !before.isr().contains(id);
    }

    /** A crash is new, or is noted from an earlier decision. A note does not count once a leader has the member. */
    private boolean hasCrashed(int id) {
        if (image.registration(id).flatMap(broker -> broker.tag()).isEmpty()) {
            return false;
        }
        if (mayHaveLostRecords(id)) {
            return image.hasCrashTag(id) || known.entry(id).isPresent();
        }
        return !before.hasLeader()
                && known.entry(id).flatMap(KnownBrokers.Entry::crashed).orElse(image.hasCrashTag(id));
    }

    private boolean hasRegisteredAgain(int id) {
        return known.isKept()
                && image.registration(id)
                        .filter(broker -> !known.has(id, broker.epoch()))
                        .isPresent();
    }

    /** Whether the broker has registered again without showing that it has kept its log. */
    private boolean mayHaveLostRecords(int id) {
        Node node = cluster.node(id);
        return hasRegisteredAgain(id) && !(node.isRegent() && known.has(id, node.previousEpoch));
    }

    private static List<Replicas> subsets(Replicas all) {
        List<Replicas> subsets = new ArrayList<>(List.of(Replicas.NONE));
        for (int id : all.toList()) {
            List.copyOf(subsets).forEach(subset -> subsets.add(subset.union(Replicas.of(id))));
        }
        return subsets;
    }

    @Override
    public String toString() {
        return "leader " + after.leader() + " and ISR " + after.isr() + " follow " + cluster
                + ", with the live brokers " + image.brokers().keySet() + " and the suspected " + image.suspected();
    }
}
