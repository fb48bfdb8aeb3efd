package io.regent.admin.reading;

import com.google.common.base.Throwables;
import io.regent.broker.cluster.insight.BrokerAccess;
import io.regent.broker.group.outline.CoordinatorClient;
import io.regent.broker.metadata.MetadataSnapshot;
import io.regent.broker.protocol.RawRequest;
import io.regent.common.ExceptionText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;

/**
 * Asks several brokers at the same time, each on a connection and a thread of its own, and continues without those that
 * are late. A late broker gets no other request until it has responded or timed out.
 *
 * <p>One thread at a time may {@link #ask}; any thread may {@link #release}.
 */
final class BrokerCalls {
    /** The additional wait for each partition that a question concerns, because large responses take longer. */
    private static final long PATIENCE_PER_PARTITION_NS = 25_000;

    /** The wait is at least this multiple of the broker's last response time for the same question. */
    private static final int PATIENCE_PER_DURATION = 3;

    /**
     * @param subject completes the message "Broker 1 did not report its ..."
     * @param partitions how many partitions the question concerns on all brokers together, as far as that is known
     */
    record Question<T>(String subject, int partitions, Call<T> call) {}

    /** A connection to one broker, which may be used only during a call. */
    record Peer(Node node, BrokerAccess.Client client) implements CoordinatorClient.Connection {
        @Override
        public ByteBuffer send(RawRequest request) throws IOException {
            return client.send(node, request);
        }

        @Override
        public <R extends AbstractResponse> R send(AbstractRequest.Builder<?> request, Class<R> response)
                throws IOException {
            return response.cast(client.send(node, request));
        }
    }

    /** Sends a question's requests to one broker, and returns the answer. */
    @FunctionalInterface
    interface Call<T> {
        /** @throws ApiException if the broker refuses */
        T on(Peer broker) throws IOException;
    }

    private static final class Line {
        private final BrokerAccess.Client client;
        private final Map<String, Long> durationsNs = new ConcurrentHashMap<>();
        private CompletableFuture<?> call = CompletableFuture.completedFuture(null);

        Line(BrokerAccess.Client client) {
            this.client = client;
        }
    }

    private record Pending<T>(int broker, Future<T> result, long deadlineNs) {}

    private final BrokerAccess access;
    private final ListenerName listener;
    private final Executor threads;
    private final long minTimeoutMs;

    /** The connections by broker id. Guarded by this. */
    private final Map<Integer, Line> lines = new HashMap<>();

    /** @param minTimeoutMs the minimum time to wait for a broker */
    BrokerCalls(BrokerAccess access, ListenerName listener, Executor threads, long minTimeoutMs) {
        this.access = access;
        this.listener = listener;
        this.threads = threads;
        this.minTimeoutMs = minTimeoutMs;
    }

    /**
     * Looks up the brokers' addresses in the snapshot, and asks each broker.
     *
     * @param problems gets a sentence for each broker that is missing in the result
     * @return the answers by broker id
     */
    <T> SortedMap<Integer, T> ask(
            Question<T> question, MetadataSnapshot now, Collection<Integer> brokers, Collection<String> problems)
            throws InterruptedException {
        List<Node> nodes = new ArrayList<>();
        for (int broker : brokers) {
            now.node(broker, listener)
                    .ifPresentOrElse(
                            nodes::add,
                            () -> problems.add(problem(broker, question, "it has no listener " + listener.value())));
        }
        return ask(question, nodes, problems);
    }

    <T> SortedMap<Integer, T> ask(Question<T> question, List<Node> brokers, Collection<String> problems)
            throws InterruptedException {
        List<Pending<T>> pending =
                brokers.stream().map(node -> start(question, node)).toList();
        SortedMap<Integer, T> answers = new TreeMap<>();
        for (Pending<T> each : pending) {
            try {
                answers.put(
                        each.broker(), each.result().get(each.deadlineNs() - System.nanoTime(), TimeUnit.NANOSECONDS));
            } catch (TimeoutException e) {
                problems.add(problem(each.broker(), question, "it has not responded in time"));
            } catch (ExecutionException e) {
                Throwable cause = Throwables.getRootCause(e);
                problems.add(problem(each.broker(), question, ExceptionText.of(cause)));
            }
        }
        return answers;
    }

    private static String problem(int broker, Question<?> question, String reason) {
        return "Broker " + broker + " did not report its " + question.subject() + ": " + reason;
    }

    private synchronized <T> Pending<T> start(Question<T> question, Node node) {
        long startNs = System.nanoTime();
        Line line = lines.computeIfAbsent(node.id(), id -> new Line(access.newClient()));
        if (!line.call.isDone()) {
            return new Pending<>(node.id(), new CompletableFuture<>(), startNs);
        }
        long patienceNs = Math.max(
                TimeUnit.MILLISECONDS.toNanos(minTimeoutMs) + PATIENCE_PER_PARTITION_NS * question.partitions(),
                PATIENCE_PER_DURATION * line.durationsNs.getOrDefault(question.subject(), 0L));
        line.durationsNs.remove(question.subject());
        CompletableFuture<T> result = CompletableFuture.supplyAsync(
                () -> {
                    try {
                        T answer = question.call().on(new Peer(node, line.client));
                        line.durationsNs.put(question.subject(), System.nanoTime() - startNs);
                        return answer;
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                threads);
        line.call = result;
        return new Pending<>(node.id(), result, startNs + patienceNs);
    }

    /** Closes each connection when its call has ended. */
    synchronized void release() {
        for (Line line : lines.values()) {
            var _ = line.call.whenComplete((answer, failure) -> line.client.close());
        }
        lines.clear();
    }
}
