package io.regent.lab.group;

import com.google.common.util.concurrent.AtomicLongMap;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.BrokerProbe;
import io.regent.common.ExceptionText;
import io.regent.lab.node.KafkaClients;
import io.regent.lab.report.AuditFigure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatResponse;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorResponse;
import org.apache.kafka.common.utils.Utils;

/**
 * Many simulated members that join their groups at once, in a cluster of one broker. Like Kafka's consumers, they
 * acknowledge an assignment immediately, and otherwise keep the heartbeat interval that the broker asks for. One thread
 * calls its methods.
 */
public final class GroupCrowd implements AutoCloseable {
    /**
     * The members share this many connections, each with one request at a time: enough for a broker to batch its
     * writes.
     */
    public static final int CONNECTIONS = 64;

    /** The default of {@code retry.backoff.ms}. */
    private static final int RETRY_MS = 100;

    private static final int TIMEOUT_MS = 120_000;

    /**
     * @param topic to which all members subscribe; the ids of the groups begin with it
     * @param members of each group
     */
    public record Shape(String topic, int partitions, int groups, int members) {}

    /** The times until the first heartbeat of each member had succeeded, and until each had acknowledged its share. */
    public record Times(long joinedMs, long assignedMs) {}

    private final AtomicLongMap<AuditFigure> figures = AtomicLongMap.create();
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(
            CONNECTIONS, Thread.ofPlatform().daemon().name("members-", 0).factory());
    private final List<BrokerProbe> connections = new ArrayList<>();
    private final Queue<BrokerProbe> idle = new ConcurrentLinkedQueue<>();
    private final Set<SimulatedMember> joining = ConcurrentHashMap.newKeySet();
    private final Set<SimulatedGroup> unsettled = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Long> joinedNanos = new CompletableFuture<>();
    private final CompletableFuture<Long> assignedNanos = new CompletableFuture<>();
    private final CompletableFuture<Long> failure = new CompletableFuture<>();
    private volatile String lastError = "none";

    /**
     * Returns when all partitions are assigned. The heartbeats continue until the crowd is closed.
     *
     * @throws CommandFailure if the broker refuses a member, or takes too long
     */
    public Times join(KafkaClients clients, Shape shape) {
        connect(clients, shape);
        List<SimulatedGroup> groups = IntStream.range(0, shape.groups())
                .mapToObj(number -> new SimulatedGroup(
                        shape.topic() + "-" + number, shape.members(), shape.topic(), shape.partitions(), figures))
                .toList();
        unsettled.addAll(groups);
        groups.forEach(group -> joining.addAll(group.members()));
        long startNanos = System.nanoTime();
        groups.forEach(group -> group.members().forEach(member -> schedule(group, member, 0)));
        return new Times(
                TimeUnit.NANOSECONDS.toMillis(await(joinedNanos) - startNanos),
                TimeUnit.NANOSECONDS.toMillis(await(assignedNanos) - startNanos));
    }

    private void connect(KafkaClients clients, Shape shape) {
        try {
            while (connections.size() < CONNECTIONS) {
                connections.add(clients.probe(
                        Utils.getHost(clients.bootstrap()), Utils.getPort(clients.bootstrap()), TIMEOUT_MS));
            }
            // This request makes the broker create __consumer_offsets. The members retry until that topic is there.
            connections
                    .getFirst()
                    .send(
                            new FindCoordinatorRequest.Builder(new FindCoordinatorRequestData().setKey(shape.topic())),
                            FindCoordinatorResponse.class);
        } catch (IOException e) {
            throw new CommandFailure("cannot connect to " + clients.bootstrap() + ": " + e.getMessage(), e);
        }
        idle.addAll(connections);
    }

    private long await(CompletableFuture<Long> nanos) {
        try {
            return nanos.applyToEither(failure, time -> time)
                    .orTimeout(TIMEOUT_MS, TimeUnit.MILLISECONDS)
                    .join();
        } catch (CompletionException e) {
            throw new CommandFailure(
                    e.getCause() instanceof TimeoutException
                            ? unsettled.size() + " groups were not assigned in time; the last error was: " + lastError
                            : "a heartbeat failed: " + ExceptionText.withCauses(e.getCause()),
                    e);
        }
    }

    private void schedule(SimulatedGroup group, SimulatedMember member, int delayMs) {
        var _ = threads.schedule(() -> sendHeartbeat(group, member), delayMs, TimeUnit.MILLISECONDS);
    }

    private void sendHeartbeat(SimulatedGroup group, SimulatedMember member) {
        BrokerProbe broker = idle.remove();
        try {
            var response = broker.send(group.heartbeat(member), ConsumerGroupHeartbeatResponse.class);
            schedule(group, member, group.receive(member, response.data()));
            if (joining.remove(member) && joining.isEmpty()) {
                joinedNanos.complete(System.nanoTime());
            }
            if (group.hasSettled() && unsettled.remove(group) && unsettled.isEmpty()) {
                assignedNanos.complete(System.nanoTime());
            }
        } catch (RetriableException e) {
            lastError = e.getMessage();
            schedule(group, member, RETRY_MS);
        } catch (IOException | RuntimeException e) {
            failure.completeExceptionally(e);
        } finally {
            idle.add(broker);
        }
    }

    /**
     * @throws CommandFailure if a heartbeat has failed, a member has lost a partition, or a partition has had two
     *     owners
     */
    public void verify() {
        GroupVerdict verdict = new GroupVerdict(
                Map.copyOf(figures.asMap()),
                failure.isDone() ? Optional.of(ExceptionText.withCauses(failure.exceptionNow())) : Optional.empty());
        if (!verdict.passed()) {
            throw new CommandFailure("the measurement is invalid. " + verdict.text());
        }
    }

    /** Sends no further heartbeats. */
    public void stop() {
        threads.shutdownNow();
    }

    @Override
    public void close() {
        stop();
        connections.forEach(connection -> Utils.closeQuietly(connection, "a connection of the members"));
    }
}
