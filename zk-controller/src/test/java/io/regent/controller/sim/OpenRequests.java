package io.regent.controller.sim;

import io.regent.controller.core.event.ControllerRequests;
import io.regent.controller.core.event.Event;
import io.regent.controller.sim.runtime.SimProcess;
import io.regent.metadata.BrokerMarks;
import io.regent.metadata.PartitionId;
import io.regent.metadata.Replicas;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * The requests of clients that a controller may still carry out. A change that none of them explains is the
 * controller's own.
 */
public final class OpenRequests {
    /** A write may reach ZooKeeper after the connection has broken and the client was refused. */
    private static final long IN_FLIGHT_MS = 1_000;

    private final SimWorld world;
    private final List<Open> open = new ArrayList<>();

    /** @param drained the brokers that the recipient knew to be drained, and that have been so ever since */
    private record Open(long number, Event.Request request, Set<Integer> drained) {}

    private long sent;

    OpenRequests(SimWorld world) {
        this.world = world;
    }

    /** Returns what is to be told whether a response has come. */
    Consumer<Boolean> sent(SimNode to, Event.Request request) {
        if (!to.isUp() || !to.runsController()) {
            return isAnswered -> {};
        }
        Set<Integer> drained = new TreeSet<>(world.storedPlan().marks().drained());
        drained.removeIf(id ->
                !to.isActiveController() || !to.loop().status().image().marks().isDrained(id));
        Open entry = new Open(sent++, request, drained);
        open.add(entry);
        SimProcess process = to.process();
        return isAnswered -> world.clock()
                .after(
                        isAnswered || process.isDead() ? IN_FLIGHT_MS : SimController.UNSEEN_MS,
                        () -> open.remove(entry));
    }

    void marksChanged(BrokerMarks marks) {
        open.forEach(each -> each.drained().retainAll(marks.drained()));
    }

    /** @param target empty for a cancellation */
    public boolean reassigns(PartitionId partition, Optional<Replicas> target) {
        return open.stream()
                .anyMatch(each -> each.request() instanceof ControllerRequests.AlterReassignments alter
                        && target.equals(alter.targets().get(partition)));
    }

    /** For each request that adds partitions to this topic, the brokers that must get none of them. */
    public List<Set<Integer>> barredFrom(String topic) {
        return open.stream()
                .filter(each -> addsPartitions(each.request(), topic))
                .map(Open::drained)
                .toList();
    }

    private static boolean addsPartitions(Event.Request request, String topic) {
        return switch (request) {
            case ControllerRequests.CreateTopics create ->
                create.topics().stream().anyMatch(each -> each.name().equals(topic));
            case ControllerRequests.CreatePartitions more ->
                more.topics().stream().anyMatch(each -> each.topic().equals(topic));
            default -> false;
        };
    }
}
