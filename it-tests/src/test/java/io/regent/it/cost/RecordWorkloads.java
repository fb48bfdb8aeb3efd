package io.regent.it.cost;

import java.util.List;

/** The workloads that write and read records. */
final class RecordWorkloads {
    private RecordWorkloads() {}

    static List<Workload> all() {
        return List.of(new Workload(
                "end-offsets-of-all",
                broker ->
                        broker.connect().repeating(Broker.endOffsets(broker.manyTopics(), Broker.PARTITIONS_OF_EACH))));
    }
}
