package io.regent.controller.sim;

import io.regent.controller.core.event.ControllerResponse;
import io.regent.controller.core.event.Event;
import io.regent.controller.sim.runtime.SimClock;
import io.regent.controller.sim.runtime.SimProcess;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** The network between simulated nodes: which of them reach each other, and what is lost on the way. */
public final class SimNetwork {

    static final int FIRST_PORT = 9_000;

    /** How long a client or broker waits for a response. */
    private static final long REQUEST_TIMEOUT_MS = 3_000;

    /**
     * A kernel repeats what was sent on a connection that was closed without a reset, as Kafka's brokers close theirs.
     */
    private static final int LATEST_MS = 12_000;

    private static final int LATEST_HEARTBEAT_MS = 1_000;

    private static final int LOST_ONE_IN = 12;

    private final SimClock clock;
    private final SortedMap<Integer, SimNode> nodes = new TreeMap<>();
    private final Set<Way> lostWays = new HashSet<>();
    private final List<Open> open = new ArrayList<>();
    private final List<ReceivedRequest> received = new ArrayList<>();
    private boolean lossy = true;

    /** What one node sends to another. */
    private record Way(int from, int to) {}

    private record Open(int from, int to, SimLink link) {}

    /** A request that has reached a controller, and its response. */
    public record ReceivedRequest(
            SimProcess process, Event.Request request, CompletableFuture<ControllerResponse> answer) {}

    SimNetwork(SimClock clock) {
        this.clock = clock;
    }

    SimClock clock() {
        return clock;
    }

    void add(SimNode node) {
        nodes.put(node.id(), node);
    }

    SimNode at(int port) {
        return nodes.get(port - FIRST_PORT);
    }

    public List<ReceivedRequest> received() {
        return received;
    }

    /** Sets whether messages may be lost from now on. */
    void setLossy(boolean yes) {
        lossy = yes;
        if (!yes) {
            lostWays.clear();
        }
    }

    void cut(int one, int other) {
        lostWays.add(new Way(one, other));
        lostWays.add(new Way(other, one));
        breakLinks(one, other, clock.oneIn(2));
    }

    /** What a node sends to another one is lost. Neither notices at once. */
    void cutOneWay(int from, int to) {
        lostWays.add(new Way(from, to));
    }

    void reconnect(int one, int other) {
        lostWays.remove(new Way(one, other));
        lostWays.remove(new Way(other, one));
    }

    /** Whether two nodes get no answers from each other, since what one of them sends is lost at least. */
    boolean isCut(SimNode one, SimNode other) {
        return isLost(one, other) || isLost(other, one);
    }

    /** Whether what a node sends to another one is lost. */
    boolean isLost(SimNode from, SimNode to) {
        return lostWays.contains(new Way(from.id(), to.id()));
    }

    boolean reaches(SimNode from, int to) {
        SimNode node = nodes.get(to);
        return node != null && node.acceptsConnections() && !isCut(from, node);
    }

    void opened(SimNode from, SimNode to, SimLink link) {
        open.removeIf(each -> each.link().isClosed());
        open.add(new Open(from.id(), to.id(), link));
    }

    /** Breaks the connections between two nodes that are open now. */
    void breakLinks(int one, int other, boolean requestsArrive) {
        for (Open each : List.copyOf(open)) {
            boolean isBetween =
                    (each.from() == one && each.to() == other) || (each.from() == other && each.to() == one);
            if (isBetween) {
                each.link().breakOff(requestsArrive);
            }
        }
    }

    /** Sends a heartbeat, whose answer may be late or lost. */
    void heartbeat(SimNode from, int to, Runnable onAnswer) {
        clock.after(clock.delayMs(), () -> {
            if (reaches(from, to) && nodes.get(to).responds() && !(lossy && clock.oneIn(LOST_ONE_IN))) {
                boolean isLate = lossy && clock.oneIn(LOST_ONE_IN);
                clock.after(isLate ? clock.chance(LATEST_HEARTBEAT_MS) : clock.delayMs(), onAnswer);
            }
        });
    }

    /**
     * Sends a controller request to a node. The request may be lost, duplicated or late, and so may the response.
     *
     * @param onEnd receives the response, or nothing after the timeout
     */
    void request(
            Optional<SimNode> from, SimNode to, Event.Request request, Consumer<Optional<ControllerResponse>> onEnd) {
        CompletableFuture<Optional<ControllerResponse>> end = new CompletableFuture<>();
        var unused = end.thenAccept(onEnd);
        clock.after(REQUEST_TIMEOUT_MS, () -> end.complete(Optional.empty()));
        deliver(from, to, request, end);
        if (lossy && clock.oneIn(LOST_ONE_IN)) {
            deliver(from, to, request, end);
        }
        if (lossy && from.isPresent() && clock.oneIn(LOST_ONE_IN)) {
            SimProcess receiver = to.process();
            clock.after(clock.chance(LATEST_MS), () -> {
                if (to.process() == receiver) {
                    deliver(from, to, request, end);
                }
            });
        }
    }

    private void deliver(
            Optional<SimNode> from,
            SimNode to,
            Event.Request request,
            CompletableFuture<Optional<ControllerResponse>> end) {
        boolean lost = from.isPresent() && isLost(from.get(), to);
        boolean isServed = from.isPresent() ? to.servesOtherNodes() : to.acceptsConnections();
        if (lost || !isServed || (lossy && clock.oneIn(LOST_ONE_IN))) {
            return;
        }
        SimProcess process = to.process();
        boolean answerIsLost = (lossy && clock.oneIn(LOST_ONE_IN)) || (from.isPresent() && isLost(to, from.get()));
        process.after(clock.delayMs(), () -> {
            if (to.process() != process) {
                return;
            }
            CompletableFuture<ControllerResponse> answer = to.submit(request);
            received.add(new ReceivedRequest(process, request, answer));
            var unused = answer.whenComplete((result, failure) -> {
                if (!answerIsLost) {
                    clock.after(clock.delayMs(), () -> end.complete(Optional.ofNullable(result)));
                }
            });
        });
    }
}
