package io.regent.controller.core.incident;

import io.regent.controller.core.decision.Decision;
import io.regent.controller.core.event.Handover;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.Incident.Stage;
import io.regent.metadata.Incident.Step;
import io.regent.metadata.IncidentEntry;
import io.regent.metadata.PartitionState;
import io.regent.metadata.TopicImage;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A state machine that turns the sightings of one node into the steps that this node must store. It has no clock and
 * does no I/O. One thread.
 *
 * <p>The steps of the active controller are due at once. A standby holds its steps for a while, and they become due if
 * it is elected: its predecessor has not stored its own death, and perhaps not what happened just before. Only two
 * things are due on a standby, since the controller cannot see them: a false alarm about the controller, and the stop
 * of a controller-only node.
 */
public final class IncidentTracker {
    /** How long a standby holds the steps of a node whose verdict is over. An election takes far less. */
    private static final long HELD_MS = 120_000;

    /** Below the first controller epoch. A step gets it if its election was not seen, and must remain storable. */
    private static final int NO_TERM = 0;

    private final int nodeId;
    private final Map<Integer, BrokerRegistration> nodes = new TreeMap<>();

    /** The verdicts that still stand, by node. */
    private final Map<Integer, Step> verdicts = new TreeMap<>();

    private final Set<Integer> accusedControllers = new TreeSet<>();
    private final List<Step> held = new ArrayList<>();
    private final List<IncidentEntry> due = new ArrayList<>();
    private final ProcessStart start;
    private final OutageMeter outages;

    /** Since when the nodes of the next sighting have not responded. */
    private final Map<Integer, Long> missingSinceMs = new TreeMap<>();

    /** How many partitions the steps of unfinished shutdowns have changed. They are recorded as one decision. */
    private final Map<Stage, Integer> handedOver = new EnumMap<>(Stage.class);

    /** The durable image of this node's term. */
    private Optional<ClusterImage> image = Optional.empty();

    private int epoch = NO_TERM;

    /**
     * The epoch of this node's last term. As it begins at 0, the first term of a cluster is no change of controller.
     */
    private int lastEpoch;

    private Optional<String> lagging = Optional.empty();
    private boolean mayBeOpen;
    private boolean isAnnouncing;

    /** Unlike {@link #isAnnouncing}, this also holds between the steps of a handover. */
    private boolean hasUnacknowledged;

    private int waiting;

    public IncidentTracker(int nodeId) {
        this.nodeId = nodeId;
        this.start = new ProcessStart(nodeId);
        this.outages = new OutageMeter(start, due::add);
    }

    /** Returns the entries that are due now. */
    public List<IncidentEntry> saw(Sighting sighting, long atMs) {
        due.clear();
        held.removeIf(step -> atMs - step.atMs() > HELD_MS && !verdicts.containsValue(step));
        switch (sighting) {
            case Sighting.Nodes seen -> nodesSeen(seen.all(), atMs);
            case Sighting.Verdict verdict -> verdict(verdict, atMs);
            case Sighting.Responds responds -> responds(responds.node(), atMs);
            case Sighting.Missing missing -> missingSinceMs.put(missing.node(), atMs - missing.forMs());
            case Sighting.Leaves leaves -> leaves(leaves.isControllerOnly(), atMs);
            case Sighting.Elected elected -> elected(elected.epoch(), atMs);
            case Sighting.Loaded loaded -> add(own(atMs, Stage.LOADED));
            case Sighting.Stored stored -> stored(stored.decision(), atMs - stored.tookMs(), atMs);
            case Sighting.Changed changed -> image = Optional.of(changed.image());
            case Sighting.Acknowledged all -> acknowledged(atMs);
            case Sighting.TermEnded ended -> {
                takeHandedOver(atMs).forEach(this::add);
                epoch = NO_TERM;
                image = Optional.empty();
                isAnnouncing = false;
                hasUnacknowledged = false;
            }
        }
        if (!(sighting instanceof Sighting.Missing)) {
            missingSinceMs.clear();
        }
        if (!hasUnacknowledged) {
            image.filter(this::isCurrent).ifPresent(now -> outages.announced(now, atMs));
        }
        if (mayBeOpen
                && !isAnnouncing
                && verdicts.isEmpty()
                && image.filter(this::isWhole).isPresent()) {
            due.add(own(atMs, Stage.IN_SYNC));
            mayBeOpen = false;
            waiting = 0;
        }
        return List.copyOf(due);
    }

    /** The nodes that have a session and no verdict against them. */
    public List<BrokerRegistration> liveNodes() {
        return nodes.values().stream()
                .filter(node -> !verdicts.containsKey(node.id()))
                .toList();
    }

    /**
     * Neither a controller-only node nor the last broker requests a controlled shutdown, so each records its own stop.
     */
    private void leaves(boolean isControllerOnly, long atMs) {
        if (nodes.containsKey(nodeId) && (isControllerOnly || nodes.size() == 1)) {
            due.add(new Step(atMs, Stage.STOPPING, nodeId, nodes.get(nodeId).epoch()));
            down(nodeId, atMs);
        }
    }

    private void down(int id, long sinceMs) {
        outages.down(id, sinceMs, image.orElse(ClusterImage.EMPTY));
    }

    private Step own(long atMs, Stage stage) {
        return new Step(atMs, stage, nodeId, epoch);
    }

    private void add(Step step) {
        if (epoch == NO_TERM) {
            held.add(step);
        } else {
            due.add(step);
        }
        mayBeOpen = true;
    }

    private void nodesSeen(List<BrokerRegistration> all, long atMs) {
        List<BrokerRegistration> before = List.copyOf(nodes.values());
        start.saw(all, atMs);
        nodes.clear();
        all.forEach(node -> nodes.put(node.id(), node));
        for (BrokerRegistration old : before) {
            if (!nodes.containsKey(old.id()) || isOtherProcess(old, nodes.get(old.id()))) {
                verdicts.remove(old.id());
                accusedControllers.remove(old.id());
                add(new Step(atMs, Stage.SESSION_ENDED, old.id(), old.epoch()));
                // A new process may have responded before its registration was seen, which did not end the outage.
                down(old.id(), outages.downSince(old.id(), missingSinceMs.getOrDefault(old.id(), atMs)));
            }
        }
        liveNodes().forEach(node -> outages.up(node.id(), atMs));
    }

    /** A Regent broker registers again after a wrong verdict, and then its tag says that it has lost nothing. */
    private static boolean isOtherProcess(BrokerRegistration old, BrokerRegistration now) {
        return now.epoch() != old.epoch() && (now.tag().isEmpty() || now.hasCrashTag());
    }

    private void verdict(Sighting.Verdict verdict, long atMs) {
        int id = verdict.node();
        boolean isRepeated = verdicts.containsKey(id)
                && (verdicts.get(id).stage() == verdict.stage()
                        || verdicts.get(id).stage() == Stage.VERDICT
                        || verdict.stage() == Stage.UNREACHABLE);
        if (isRepeated || !nodes.containsKey(id)) {
            return;
        }
        Step step = new Step(atMs, verdict.stage(), id, nodes.get(id).epoch(), 0, verdict.evidence());
        verdicts.put(id, step);
        add(step);
        if (verdict.stage() != Stage.UNREACHABLE) {
            down(id, missingSinceMs.getOrDefault(id, atMs));
        }
        if (verdict.stage() == Stage.WOULD_ACT && verdict.isController()) {
            accusedControllers.add(id);
        }
        if (verdict.stage() != Stage.VERDICT) {
            countWaiting(atMs);
        }
    }

    private void responds(int id, long atMs) {
        if (!verdicts.containsKey(id)) {
            return;
        }
        Step verdict = verdicts.remove(id);
        outages.up(id, atMs);
        Step response = new Step(atMs, Stage.RESPONDS, id, verdict.epoch());
        if (accusedControllers.remove(id) && held.remove(verdict)) {
            due.addAll(List.of(verdict, response));
        } else {
            // The controller has stored the verdict if it mattered, but may die before it stores the response.
            held.removeIf(step -> step.node() == id && step.stage().isVerdict());
            add(response);
        }
    }

    private void elected(int newEpoch, long atMs) {
        epoch = newEpoch;
        outages.elected(newEpoch, atMs);
        due.addAll(held);
        held.clear();
        if (newEpoch != lastEpoch + 1) {
            add(own(atMs, Stage.ELECTED));
        }
        lastEpoch = newEpoch;
        waiting = 0;
    }

    private void stored(Decision decision, long decidedMs, long atMs) {
        image = Optional.of(decision.image());
        DecisionSteps.ofBrokers(decision, decidedMs).forEach(this::add);
        List<Step> changes = DecisionSteps.ofPartitions(decision, atMs, nodeId, epoch);
        Optional<Handover> rest = decision.followUps().shutdown();
        if (rest.isPresent()) {
            changes.forEach(change -> handedOver.merge(change.stage(), change.partitions(), Integer::sum));
            changes = rest.get().size() == 0 ? takeHandedOver(atMs) : List.of();
        }
        if (decision.beginsTerm() || !changes.isEmpty()) {
            add(own(decidedMs, Stage.DECIDED));
            changes.forEach(this::add);
            isAnnouncing = !decision.image().brokers().isEmpty();
        }
        outages.stored(decision, decidedMs);
        hasUnacknowledged |= decision.beginsTerm() || !decision.changes().isEmpty();
        countWaiting(atMs);
    }

    private List<Step> takeHandedOver(long atMs) {
        List<Step> steps = new ArrayList<>();
        handedOver.forEach((stage, count) -> steps.add(new Step(atMs, stage, nodeId, epoch, count, "")));
        handedOver.clear();
        return steps;
    }

    private void acknowledged(long atMs) {
        hasUnacknowledged = false;
        if (isAnnouncing) {
            isAnnouncing = false;
            add(own(atMs, Stage.ANNOUNCED));
        }
    }

    private void countWaiting(long atMs) {
        if (verdicts.isEmpty() || image.isEmpty()) {
            return;
        }
        int count = 0;
        for (TopicImage topic : image.get().topics()) {
            for (int number = 0; number < topic.partitionCount(); number++) {
                count += topic.state(number).isr().stream().anyMatch(verdicts::containsKey) ? 1 : 0;
            }
        }
        if (count > waiting) {
            waiting = count;
            add(new Step(atMs, Stage.WAITING, nodeId, epoch, count, ""));
        }
    }

    /** The image may not show yet that a session has ended, so its brokers are compared with the registrations. */
    private boolean isCurrent(ClusterImage now) {
        return now.registrations().stream()
                .allMatch(broker ->
                        nodes.containsKey(broker.id()) && nodes.get(broker.id()).epoch() == broker.epoch());
    }

    private boolean isWhole(ClusterImage now) {
        return now.suspected().isEmpty() && now.shuttingDown().isEmpty() && isCurrent(now) && !hasLaggingTopic(now);
    }

    /** Begins with the topic that was found last, since a broker may stay away for days. */
    private boolean hasLaggingTopic(ClusterImage now) {
        lagging = Stream.concat(lagging.flatMap(now::topic).stream(), now.topics().stream())
                .filter(topic -> !now.isBeingDeleted(topic.name()) && !isInSync(topic))
                .map(TopicImage::name)
                .findFirst();
        return lagging.isPresent();
    }

    /** Replicas that a reassignment adds do not count. */
    private static boolean isInSync(TopicImage topic) {
        return IntStream.range(0, topic.partitionCount()).allMatch(number -> {
            PartitionState state = topic.state(number);
            return !state.exists()
                    || (state.hasLeader()
                            && state.isr().containsAll(topic.assignment(number).origin()));
        });
    }
}
