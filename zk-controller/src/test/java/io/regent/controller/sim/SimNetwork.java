package io.regent.controller.sim;

import io.regent.controller.core.event.ControllerResponse;
import io.regent.controller.core.event.Event;
import io.regent.controller.sim.runtime.SimClock;
import io.regent.controller.sim.runtime.SimProcess;
import java.util.ArrayList;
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

    private static final int PACKET_LOST_ONE_IN = 40;

    private static final int LOST_ONE_IN = 12;

    private final SimClock clock;
    private final SortedMap<Integer, SimNode> nodes = new TreeMap<>();
    private final List<Cut> cuts = new ArrayList<>();
    private final List<Open> open = new ArrayList<>();
    private final List<ReceivedRequest> received = new ArrayList<>();
    private boolean lossy = true;

    /** A connection that one node has opened to another. */
    interface Connection {
        /** @param requestsArrive whether the requests in flight still arrive, and only the responses are lost */
        void breakOff(boolean requestsArrive);

        boolean isClosed();
    }

    private record Open(int from, int to, Connection link) {}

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
            cuts.clear();
        }
    }

    void begin(Cut cut) {
        cuts.add(cut);
        if (cut.kind() == Cut.Kind.REFUSES) {
            open.stream()
                    .filter(each -> cut.covers(each.from(), each.to()))
                    .forEach(each -> each.link().breakOff(clock.oneIn(2)));
        }
    }

    void end(Cut cut) {
        cuts.remove(cut);
    }

    void cut(int one, int other) {
        begin(new Cut(Set.of(one), Set.of(other), Cut.Kind.DROPS_PACKETS, true));
        breakLinks(one, other, clock.oneIn(2));
    }

    /** What a node sends to another one is lost. Neither notices at once. */
    void cutOneWay(int from, int to) {
        begin(new Cut(Set.of(from), Set.of(to), Cut.Kind.DROPS_PACKETS, false));
    }

    /** Ends all cuts that separate these two nodes. */
    void reconnect(int one, int other) {
        cuts.removeIf(cut -> cut.covers(one, other) || cut.covers(other, one));
    }

    /** Whether the client gets no responses from the server. The server's own requests to the client may work. */
    public boolean isCut(SimNode client, SimNode server) {
        return losesRequests(client, server) || losesResponses(client, server);
    }

    boolean losesRequests(SimNode client, SimNode server) {
        return has(Cut.Kind.DROPS_PACKETS, client, server) || blocksConnections(client, server);
    }

    boolean losesResponses(SimNode client, SimNode server) {
        return has(Cut.Kind.DROPS_PACKETS, server, client) || blocksConnections(client, server);
    }

    private boolean blocksConnections(SimNode client, SimNode server) {
        return has(Cut.Kind.DROPS_CONNECTIONS, client, server) || refuses(client, server);
    }

    boolean refuses(SimNode client, SimNode server) {
        return has(Cut.Kind.REFUSES, client, server);
    }

    private boolean has(Cut.Kind kind, SimNode source, SimNode target) {
        for (Cut cut : cuts) {
            if (cut.kind() == kind && cut.covers(source.id(), target.id())) {
                return true;
            }
        }
        return false;
    }

    /** Decides whether a single packet is lost by chance. */
    boolean losesPacket() {
        return lossy && clock.oneIn(PACKET_LOST_ONE_IN);
    }

    boolean reaches(SimNode from, int to) {
        SimNode node = nodes.get(to);
        return node != null && node.acceptsConnections() && !isCut(from, node);
    }

    void opened(SimNode from, SimNode to, Connection link) {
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

    /**
     * Sends a controller request to a node. The request may be lost, duplicated or late, and so may the response.
     *
     * @param onEnd receives the response, or nothing after the timeout
     */
    void request(
            Optional<SimNode> from, SimNode to, Event.Request request, Consumer<Optional<ControllerResponse>> onEnd) {
        CompletableFuture<Optional<ControllerResponse>> end = new CompletableFuture<>();
        var _ = end.thenAccept(onEnd);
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
        boolean lost = from.isPresent() && losesRequests(from.get(), to);
        boolean isServed = from.isPresent() ? to.servesOtherNodes() : to.acceptsConnections();
        if (lost || !isServed || (lossy && clock.oneIn(LOST_ONE_IN))) {
            return;
        }
        SimProcess process = to.process();
        boolean answerIsLost =
                (lossy && clock.oneIn(LOST_ONE_IN)) || (from.isPresent() && losesResponses(from.get(), to));
        process.after(clock.delayMs(), () -> {
            if (to.process() != process) {
                return;
            }
            CompletableFuture<ControllerResponse> answer = to.submit(request);
            received.add(new ReceivedRequest(process, request, answer));
            var _ = answer.whenComplete((result, failure) -> {
                if (!answerIsLost) {
                    clock.after(clock.delayMs(), () -> end.complete(Optional.ofNullable(result)));
                }
            });
        });
    }
}
