package io.regent.controller.link;

import io.regent.controller.link.transport.Body;
import io.regent.controller.link.transport.BrokerConnection;
import io.regent.controller.link.transport.BrokerResponse;
import io.regent.controller.link.transport.BrokerTransport;
import io.regent.metadata.Endpoint;
import io.regent.metadata.LogEnd;
import io.regent.metadata.LogQuestion;
import io.regent.metadata.PartitionId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;

/** One event loop on the test's thread. Timers fire, and queries are answered, only when the test says so. */
final class FakeTransport implements BrokerTransport, BrokerTransport.EventLoop {

    record LogEndsRead(
            SortedMap<PartitionId, LogQuestion> asked, CompletableFuture<SortedMap<PartitionId, LogEnd>> ends) {}

    final List<Connection> connections = new ArrayList<>();
    final List<BrokerConnection.Listener> listeners = new ArrayList<>();
    final List<AbstractRequest> requests = new ArrayList<>();
    final Deque<LogEndsRead> logEndsReads = new ArrayDeque<>();
    final Deque<CompletableFuture<Integer>> minIsrReads = new ArrayDeque<>();

    /** Gives the response to a control request, or null for none. */
    Function<AbstractRequest, AbstractResponse> responses = FakeBroker::obedient;

    boolean isReachable = true;
    boolean knowsHandovers = true;

    private final Deque<Runnable> tasks = new ArrayDeque<>();
    private final List<Runnable> timers = new ArrayList<>();

    /** Runs tasks until there are none. */
    void run() {
        while (!tasks.isEmpty()) {
            tasks.poll().run();
        }
    }

    /** Fires the timers that are set now. */
    void passTime() {
        run();
        tasks.addAll(timers);
        timers.clear();
        run();
    }

    long openConnections() {
        return connections.stream().filter(connection -> !connection.isClosed).count();
    }

    @Override
    public EventLoop nextLoop() {
        return this;
    }

    @Override
    public void executeOnEveryLoop(Runnable task) {
        execute(task);
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
    }

    @Override
    public void schedule(long delayMs, Runnable task) {
        timers.add(task);
    }

    @Override
    public BrokerConnection connect(int brokerId, Endpoint endpoint, BrokerConnection.Listener listener) {
        Connection connection = new Connection();
        connections.add(connection);
        listeners.add(listener);
        execute(() -> {
            if (connection.isClosed) {
                return;
            }
            if (isReachable) {
                listener.ready();
            } else {
                connection.close();
                listener.closed("refused");
            }
        });
        return connection;
    }

    @Override
    public void close() {
        run();
    }

    final class Connection implements BrokerConnection {
        private boolean isClosed;

        @Override
        public Optional<Short> version(ApiKeys key, short lowest) {
            return Optional.of(key.latestVersion());
        }

        @Override
        public CompletableFuture<BrokerResponse> send(Body body) {
            AbstractRequest request = body.parse();
            requests.add(request);
            AbstractResponse response = responses.apply(request);
            CompletableFuture<BrokerResponse> result = new CompletableFuture<>();
            if (response != null) {
                execute(() -> result.complete(BrokerResponse.of(
                        body.key(), body.version(), MessageUtil.toByteBuffer(response.data(), body.version()))));
            }
            return result;
        }

        @Override
        public CompletableFuture<SortedMap<PartitionId, LogEnd>> logEnds(
                SortedMap<PartitionId, LogQuestion> questions) {
            logEndsReads.add(new LogEndsRead(questions, new CompletableFuture<>()));
            return logEndsReads.getLast().ends();
        }

        @Override
        public boolean knowsHandovers() {
            return knowsHandovers;
        }

        @Override
        public CompletableFuture<Integer> minIsr(int brokerId) {
            minIsrReads.add(new CompletableFuture<>());
            return minIsrReads.getLast();
        }

        @Override
        public void close() {
            isClosed = true;
        }
    }
}
