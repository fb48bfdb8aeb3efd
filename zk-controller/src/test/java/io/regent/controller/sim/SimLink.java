package io.regent.controller.sim;

import io.regent.controller.link.transport.Body;
import io.regent.controller.link.transport.BrokerConnection;
import io.regent.controller.link.transport.BrokerResponse;
import io.regent.controller.sim.runtime.SimClock;
import io.regent.controller.sim.runtime.SimPipe;
import io.regent.controller.sim.runtime.SimProcess;
import io.regent.controller.sim.runtime.SimThread;
import io.regent.metadata.LogEnd;
import io.regent.metadata.LogQuestion;
import io.regent.metadata.PartitionId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;

/** A simulated controller's connection to a simulated broker. It ends when the broker's process does. */
final class SimLink implements BrokerConnection, SimNetwork.Connection {

    private static final long TIMEOUT_MS = 5_000;

    private static final Map<ApiKeys, Short> KAFKA_24 = Map.of(
            ApiKeys.LEADER_AND_ISR, (short) 4, ApiKeys.UPDATE_METADATA, (short) 6, ApiKeys.STOP_REPLICA, (short) 2);

    /** The oldest versions with topic ids. */
    private static final Map<ApiKeys, Short> KAFKA_30 = Map.of(
            ApiKeys.LEADER_AND_ISR, (short) 5, ApiKeys.UPDATE_METADATA, (short) 7, ApiKeys.STOP_REPLICA, (short) 3);

    private final SimNetwork network;
    private final SimNode from;
    private final SimNode to;
    private final SimThread eventLoop;
    private final Listener listener;
    private final SimPipe toBroker;
    private final SimPipe toController;
    private final Deque<CompletableFuture<?>> unanswered = new ArrayDeque<>();
    private SimProcess peer;
    private boolean arriving = true;
    private boolean closed;

    SimLink(SimNetwork network, SimNode from, SimNode to, SimThread eventLoop, Listener listener) {
        SimClock clock = network.clock();
        this.network = network;
        this.from = from;
        this.to = to;
        this.eventLoop = eventLoop;
        this.listener = listener;
        this.toBroker = new SimPipe(clock);
        this.toController = new SimPipe(clock);
        clock.after(clock.delayMs(), () -> {
            if (network.reaches(from, to.id())) {
                peer = to.process();
                peer.onDeath(() -> breakOff(false));
                network.opened(from, to, this);
                eventLoop.execute(() -> {
                    if (!closed) {
                        listener.ready();
                    }
                });
            } else {
                eventLoop.execute(() -> fail("refused"));
            }
        });
    }

    @Override
    public Optional<Short> version(ApiKeys key, short lowest) {
        short highest = switch (to.rules()) {
            case KAFKA_2_4 -> KAFKA_24.getOrDefault(key, lowest);
            case KAFKA_3_0 -> KAFKA_30.getOrDefault(key, lowest);
            case KAFKA_3_9, REGENT ->
                to.usesOldestVersions() ? KAFKA_30.getOrDefault(key, lowest) : key.latestVersion();
        };
        return Optional.of(highest).filter(version -> version >= lowest);
    }

    @Override
    public CompletableFuture<BrokerResponse> send(Body body) {
        return call(() -> {
            AbstractRequest request = body.parse();
            ByteBuffer response =
                    MessageUtil.toByteBuffer(to.broker().handle(request).data(), request.version());
            return () -> BrokerResponse.of(request.apiKey(), request.version(), response);
        });
    }

    /** Sends a request without encoding it. */
    CompletableFuture<AbstractResponse> send(AbstractRequest request) {
        return call(() -> {
            AbstractResponse response = to.broker().handle(request);
            return () -> response;
        });
    }

    @Override
    public boolean knowsHandovers() {
        return to.knowsHandovers();
    }

    @Override
    public CompletableFuture<Boolean> knowsBrokers() {
        return call(() -> {
            boolean knows = !to.broker().liveBrokers().isEmpty();
            return () -> knows;
        });
    }

    @Override
    public CompletableFuture<SortedMap<PartitionId, LogEnd>> logEnds(SortedMap<PartitionId, LogQuestion> questions) {
        return call(() -> {
            SortedMap<PartitionId, LogEnd> ends = new TreeMap<>();
            questions.forEach((partition, question) ->
                    to.broker().logEnd(partition, question.limit()).ifPresent(end -> ends.put(partition, end)));
            return () -> ends;
        });
    }

    @Override
    public CompletableFuture<Integer> minIsr(int brokerId) {
        return call(() -> {
            int minIsr = to.broker().describeMinIsr();
            return () -> minIsr;
        });
    }

    /**
     * @param request runs on the broker; the supplier that it returns runs on the controller, which reads the response
     */
    private <T> CompletableFuture<T> call(Supplier<Supplier<T>> request) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        if (closed) {
            answer.completeExceptionally(new IOException("the connection is closed"));
            return answer;
        }
        unanswered.add(answer);
        boolean lost = network.losesRequests(from, to);
        toBroker.send(() -> {
            if (arriving && !lost) {
                peer.run(() -> answer(request, answer));
            }
        });
        eventLoop.schedule(TIMEOUT_MS, () -> {
            if (!answer.isDone()) {
                fail("no answer");
            }
        });
        return answer;
    }

    @SuppressWarnings("ReferenceEquality") // Equal answers may belong to different requests.
    private <T> void answer(Supplier<Supplier<T>> request, CompletableFuture<T> answer) {
        if (to.brokerEpoch() < 0) {
            // A broker without a broker epoch answers nothing: it could not recognize requests for its earlier
            // registration.
            return;
        }
        Supplier<T> response = request.get();
        boolean lost = network.losesResponses(from, to);
        toController.send(() -> eventLoop.execute(() -> {
            if (!closed && !lost) {
                unanswered.removeIf(each -> each == answer);
                answer.complete(response.get());
            }
        }));
    }

    @Override
    public void breakOff(boolean requestsArrive) {
        if (requestsArrive) {
            toBroker.afterAll(() -> arriving = false);
        } else {
            arriving = false;
        }
        eventLoop.execute(() -> fail("broken"));
    }

    private void fail(String reason) {
        if (!closed) {
            close();
            listener.closed(reason);
        }
    }

    @Override
    public boolean isClosed() {
        return closed;
    }

    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        IOException gone = new IOException("the connection is closed");
        while (!unanswered.isEmpty()) {
            unanswered.poll().completeExceptionally(gone);
        }
    }
}
