package io.regent.it.cost;

import java.util.List;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;

/** The workloads of groups and transactions. */
final class GroupWorkloads {
    private GroupWorkloads() {}

    static List<Workload> all() {
        return List.of(new Workload("find-coordinator", broker -> {
            broker.awaitCoordinator(CoordinatorType.GROUP, "group");
            return broker.connect().repeating(new FindCoordinatorRequestData().setCoordinatorKeys(List.of("group")));
        }));
    }
}
