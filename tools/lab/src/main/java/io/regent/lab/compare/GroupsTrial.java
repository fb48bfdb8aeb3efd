package io.regent.lab.compare;

import com.google.common.util.concurrent.Uninterruptibles;
import io.regent.lab.drill.system.ClusterShape;
import io.regent.lab.drill.system.DrilledSystem;
import io.regent.lab.drill.system.OwnCluster;
import io.regent.lab.group.GroupCrowd;
import io.regent.lab.node.KafkaClients;
import io.regent.lab.node.NodeBeans;
import io.regent.lab.node.Waiting;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/** Measures what consumer groups cost a new broker. Stateless. */
final class GroupsTrial {
    private static final ClusterShape ONE_BROKER = new ClusterShape(1, 1, 1, false, false, false, Map.of(), false);

    /**
     * Enough groups to reach all partitions of {@code __consumer_offsets}, so that neither they nor classes are loaded
     * later.
     */
    private static final GroupCrowd.Shape WARM_UP = new GroupCrowd.Shape("warm-up", 1, 500, 1);

    private static final Duration TOPIC_TIMEOUT = Duration.ofMinutes(3);
    private static final Duration BEANS_POLL = Duration.ofSeconds(2);

    /** Time for the broker to finish compiling and collecting after the preparation. */
    private static final Duration REST = Duration.ofSeconds(2);

    private GroupsTrial() {}

    /**
     * @param assignCpuMs the broker's processor time until all partitions were assigned
     * @param holdCpuMs the same while the members then only sent heartbeats
     * @param heapBytes in use after a full collection
     * @param addedHeapBytes how much of that came with the groups
     */
    record Result(
            GroupCrowd.Times times,
            long assignCpuMs,
            long holdCpuMs,
            long residentKb,
            long heapBytes,
            long addedHeapBytes) {}

    static Result run(DrilledSystem system, GroupCrowd.Shape shape, Duration hold) {
        try (OwnCluster cluster = system.start(ONE_BROKER, line -> {});
                NodeBeans beans = NodeBeans.of(cluster.brokerPids().getFirst());
                GroupCrowd crowd = new GroupCrowd()) {
            prepare(cluster.clients(), beans, shape);
            long heapBefore = beans.liveHeapBytes();
            Uninterruptibles.sleepUninterruptibly(REST);
            long cpuBefore = cluster.brokersCpuMs();
            GroupCrowd.Times times = crowd.join(cluster.clients(), shape);
            long cpuAssigned = cluster.brokersCpuMs();
            Uninterruptibles.sleepUninterruptibly(hold);
            long cpuHeld = cluster.brokersCpuMs();
            long residentKb = cluster.brokersResidentKb();
            crowd.verify();
            // Further heartbeats would add their garbage to the heap between the collection and its measurement.
            crowd.stop();
            long heap = beans.liveHeapBytes();
            return new Result(
                    times, cpuAssigned - cpuBefore, cpuHeld - cpuAssigned, residentKb, heap, heap - heapBefore);
        }
    }

    private static void prepare(KafkaClients clients, NodeBeans beans, GroupCrowd.Shape shape) {
        int timeoutMs = (int) TOPIC_TIMEOUT.toMillis();
        try (Admin admin = clients.admin(Map.of("default.api.timeout.ms", timeoutMs, "request.timeout.ms", timeoutMs));
                GroupCrowd crowd = new GroupCrowd()) {
            for (GroupCrowd.Shape each : List.of(shape, WARM_UP)) {
                NewTopic topic = new NewTopic(each.topic(), each.partitions(), (short) 1);
                KafkaClients.await(
                        admin.createTopics(List.of(topic)).all(), "create the topic " + each.topic(), TOPIC_TIMEOUT);
            }
            // A broker may still be creating the logs after the controller has responded.
            Map<TopicPartition, OffsetSpec> all = IntStream.range(0, shape.partitions())
                    .boxed()
                    .collect(Collectors.toMap(
                            number -> new TopicPartition(shape.topic(), number), number -> OffsetSpec.latest()));
            KafkaClients.await(admin.listOffsets(all).all(), "read the offsets of " + shape.topic(), TOPIC_TIMEOUT);
            awaitBeans(beans, shape);
            // The warm-up comes last. Its members would otherwise retry while the logs are created, and the
            // broker that takes longer for that would begin the measurement with more of its code compiled.
            crowd.join(clients, WARM_UP);
        }
    }

    /** Regent registers the beans of many partitions in the background, which would count as a cost of the groups. */
    private static void awaitBeans(NodeBeans beans, GroupCrowd.Shape shape) {
        for (String gauge :
                List.of("kafka.log:type=Log,name=Size", "kafka.cluster:type=Partition,name=ReplicasCount")) {
            String pattern = gauge + ",topic=" + shape.topic() + ",partition=*";
            Waiting.untilNo(
                    TOPIC_TIMEOUT,
                    BEANS_POLL,
                    () -> beans.matching(NodeBeans.name(pattern)).size() < shape.partitions()
                            ? Optional.of("the broker has not registered all beans " + pattern)
                            : Optional.empty());
        }
    }
}
