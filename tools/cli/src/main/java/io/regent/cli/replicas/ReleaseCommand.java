package io.regent.cli.replicas;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Sets;
import io.regent.admin.operations.ClusterBrokers;
import io.regent.admin.operations.OperatedCluster;
import io.regent.cli.client.BrokerIds;
import io.regent.cli.client.ClientOptions;
import io.regent.metadata.BrokerMarks;
import java.util.List;
import java.util.SortedSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code regent replicas release}. */
@Command(name = "release", description = "Let drained brokers get new replicas again.")
final class ReleaseCommand implements Runnable {
    @Mixin
    private BrokerIds brokers;

    @Mixin
    private ClientOptions access;

    @Override
    public void run() {
        SortedSet<Integer> ids = brokers.get();
        try (OperatedCluster cluster = access.openZooKeeper()) {
            BrokerMarks before = ClusterBrokers.release(ids, cluster);
            List<String> lines = ids.stream()
                    .map(id -> "Broker " + id
                            + (before.isDrained(id) ? " is released, and may get new replicas." : " is not drained."))
                    .toList();
            access.output()
                    .result(
                            lines,
                            ImmutableMap.of(
                                    "released",
                                    Sets.intersection(ids, before.drained()),
                                    "drained",
                                    before.withoutDrained(ids).drained()));
        }
    }
}
