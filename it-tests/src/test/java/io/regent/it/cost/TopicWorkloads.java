package io.regent.it.cost;

import io.regent.it.cost.Workload.Operation;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;

/** The workloads that create, extend and delete topics. */
final class TopicWorkloads {
    private static final Map<String, String> CONFIGS = Map.of("retention.ms", "3600000");

    private TopicWorkloads() {}

    static List<Workload> all() {
        return List.of(
                new Workload(
                        "validate-topic",
                        broker -> broker.connect()
                                .repeating(Broker.creation(List.of("validated"), 10, CONFIGS)
                                        .setValidateOnly(true))),
                new Workload("create-and-delete", broker -> life(broker, "small", 1, 1, 1)),
                new Workload("create-extend-and-delete", broker -> life(broker, "extended", 1, 1, 10)),
                new Workload("create-and-delete-many", broker -> life(broker, "many", broker.scaled(10), 20, 20)));
    }

    /** Creates topics, extends them, waits for their leaders and deletes them. Each time they have new names. */
    private static Operation life(Broker broker, String prefix, int topics, int firstPartitions, int lastPartitions)
            throws IOException {
        var _ = broker.manyTopics();
        Connection connection = broker.connect();
        AtomicInteger round = new AtomicInteger();
        return () -> {
            List<String> names = Broker.numbered(prefix + "-" + round.incrementAndGet() + "-", topics);
            connection.call(Broker.creation(names, firstPartitions, CONFIGS));
            if (lastPartitions > firstPartitions) {
                connection.call(extension(names, lastPartitions));
            }
            connection.callUntilAccepted(Broker.endOffsets(names, lastPartitions), ListOffsetsResponseData.class);
            connection.call(Broker.deletion(names));
        };
    }

    private static CreatePartitionsRequestData extension(List<String> names, int partitions) {
        CreatePartitionsRequestData request = new CreatePartitionsRequestData().setTimeoutMs(Broker.TIMEOUT_MS);
        names.forEach(name -> request.topics()
                .add(new CreatePartitionsTopic()
                        .setName(name)
                        .setCount(partitions)
                        .setAssignments(null)));
        return request;
    }
}
