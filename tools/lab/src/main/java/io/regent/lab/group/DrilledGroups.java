package io.regent.lab.group;

import com.google.common.util.concurrent.AtomicLongMap;
import com.google.common.util.concurrent.Uninterruptibles;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.BrokerProbe;
import io.regent.common.ExceptionText;
import io.regent.lab.node.KafkaClients;
import io.regent.lab.report.AuditFigure;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.requests.ConsumerGroupDescribeRequest;
import org.apache.kafka.common.requests.ConsumerGroupDescribeResponse;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatResponse;

/**
 * The two consumer groups of a drill, which have the same coordinator. The members of the steady group never change, so
 * none may lose a partition. In the changing group a member joins or leaves whenever the group has settled, so that
 * faults hit rebalances.
 *
 * <p>One thread of its own sends all requests, one at a time. After a failure it therefore knows exactly what each
 * member has learned, and compares that with the next coordinator's description before a heartbeat can repair a loss.
 * The drill's thread calls all methods.
 */
public final class DrilledGroups implements AutoCloseable {
    public static final String DESCRIPTION =
            "simulated members of the consumer protocol, in a steady group and in one that always rebalances";

    private static final int SIZE = 3;

    /** Far below the heartbeat interval that brokers ask for, which would hide how soon a new coordinator serves. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** Longer than a coordinator waits for its followers by default, so that only a silent one is abandoned. */
    private static final int TIMEOUT_MS = 6_000;

    private final AtomicLongMap<AuditFigure> figures = AtomicLongMap.create();
    private final AtomicLong rebalances = new AtomicLong();
    private final Thread thread =
            Thread.ofPlatform().daemon().name("drilled-groups").unstarted(this::run);
    private final KafkaClients clients;
    private final SimulatedGroup steady;
    private final SimulatedGroup changing;
    private volatile boolean stopped;
    private volatile String lastError = "no coordinator was found";
    private volatile Optional<Served> last = Optional.empty();

    private record Served(int coordinator, long nanos) {}

    public DrilledGroups(KafkaClients clients, String topic, int partitions) {
        this.clients = clients;
        this.steady = new SimulatedGroup(steadyId(topic), SIZE, topic, partitions, figures);
        // "Aa" and "BB" have the same hash code, which selects the partition of __consumer_offsets.
        this.changing = new SimulatedGroup(topic + "-BB", SIZE, topic, partitions, figures);
    }

    public static String steadyId(String topic) {
        return topic + "-Aa";
    }

    /**
     * @param await waits for a condition, and returns false after a timeout
     * @throws CommandFailure if the members get no partitions
     */
    public void start(Predicate<BooleanSupplier> await) {
        thread.start();
        if (!awaitRebalance(await)) {
            throw new CommandFailure(
                    "cannot use the consumer group protocol, even before the first fault: " + lastError);
        }
        figures.remove(AuditFigure.LONGEST_SILENCE_MS);
        figures.remove(AuditFigure.COORDINATOR_CHANGES);
    }

    /** Waits until the groups work again, and returns what has happened to them so far. */
    public GroupVerdict check(Predicate<BooleanSupplier> await) {
        Optional<String> failure = awaitRebalance(await) ? Optional.empty() : Optional.of(lastError);
        return new GroupVerdict(Map.copyOf(figures.asMap()), failure);
    }

    /** Waits for a rebalance that begins after this call. */
    private boolean awaitRebalance(Predicate<BooleanSupplier> await) {
        long running = rebalances.get() + 1;
        return await.test(() -> stopped || rebalances.get() > running) && !stopped;
    }

    private void run() {
        CoordinatorLookup lookup = new CoordinatorLookup(clients, steady.id());
        try {
            while (!stopped) {
                lookup.find().ifPresent(this::runOn);
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        } catch (RuntimeException e) {
            lastError = ExceptionText.withCauses(e);
            stopped = true;
        }
    }

    private void runOn(Node coordinator) {
        try (BrokerProbe broker = clients.probe(coordinator.host(), coordinator.port(), TIMEOUT_MS)) {
            // Kafka describes only what is below the high watermark. It answers a heartbeat once that has passed all
            // that it loaded.
            sendHeartbeats(broker, steady);
            var request = new ConsumerGroupDescribeRequest.Builder(
                    new ConsumerGroupDescribeRequestData().setGroupIds(List.of(changing.id())));
            changing.compareWith(broker.send(request, ConsumerGroupDescribeResponse.class)
                    .data()
                    .groups()
                    .getFirst());
            lastError = "the partitions were not assigned evenly in time";
            while (!stopped) {
                noteServedBy(coordinator.id());
                sendHeartbeats(broker, changing);
                if (steady.hasSettled() && changing.hasSettled()) {
                    beginRebalance();
                }
                LockSupport.parkNanos(PAUSE_NANOS);
                sendHeartbeats(broker, steady);
            }
        } catch (IOException | RetriableException e) {
            lastError = "broker " + coordinator.id() + ": " + ExceptionText.withCauses(e);
        }
    }

    private static void sendHeartbeats(BrokerProbe broker, SimulatedGroup group) throws IOException {
        for (SimulatedMember member : group.members()) {
            group.receive(
                    member,
                    broker.send(group.heartbeat(member), ConsumerGroupHeartbeatResponse.class)
                            .data());
        }
    }

    private void beginRebalance() {
        if (changing.members().size() > SIZE) {
            changing.removeOldestMember();
        } else {
            changing.addMember();
        }
        rebalances.incrementAndGet();
    }

    private void noteServedBy(int coordinator) {
        long now = System.nanoTime();
        last.ifPresent(before -> {
            figures.addAndGet(AuditFigure.COORDINATOR_CHANGES, before.coordinator() == coordinator ? 0 : 1);
            figures.accumulateAndGet(
                    AuditFigure.LONGEST_SILENCE_MS, TimeUnit.NANOSECONDS.toMillis(now - before.nanos()), Math::max);
        });
        last = Optional.of(new Served(coordinator, now));
    }

    /** The coordinator removes the members when their sessions expire, and then the groups, which have no offsets. */
    @Override
    public void close() {
        stopped = true;
        Uninterruptibles.joinUninterruptibly(thread, Duration.ofMillis(TIMEOUT_MS));
    }
}
