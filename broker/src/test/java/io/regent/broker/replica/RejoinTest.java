package io.regent.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.metadata.MetadataSnapshot;
import java.util.List;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Broker 1 has started, broker 2 is alive, and broker 3 is dead. Each digit of a list is a broker. */
class RejoinTest {

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "rejoined,                          123,  2, 12, CAUGHT_UP, nothing",
        "not admitted yet,                  123,  2,  2, CAUGHT_UP, Waiting for 1 replica to catch up",
        "listed from before the restart,    123,  2, 12, BEHIND,    Waiting for 1 replica to catch up",
        "the next leader is not announced,  123,  3, 23, BEHIND,    Waiting for 1 replica to catch up",
        "a dead leader without a successor, 123,  3,  3, BEHIND,    nothing",
        "no leader,                         123, -1, 13, BEHIND,    nothing",
        "reassigned,                        123,  2,  2, ADDING,    nothing",
        "a partition of others,              23,  2,  2, BEHIND,    nothing",
        "a failed disk,                     123,  2,  2, OFFLINE,   A log directory has failed"
    })
    void aBrokerWaitsForItsExistingReplicasThatHaveALeader(
            String name, String replicas, int leader, String isr, Rejoin.Progress progress, String awaited) {
        MetadataResponseData cluster = new MetadataResponseData();
        ids("12").forEach(id -> cluster.brokers().add(new MetadataResponseBroker().setNodeId(id)));
        MetadataResponsePartition partition = new MetadataResponsePartition()
                .setReplicaNodes(ids(replicas))
                .setLeaderId(leader)
                .setIsrNodes(ids(isr));
        cluster.topics().add(new MetadataResponseTopic().setName("orders").setPartitions(List.of(partition)));

        assertThat(Rejoin.obstacle(1, MetadataSnapshot.of(cluster, "PLAINTEXT"), any -> progress)
                        .orElse("nothing"))
                .as(name)
                .startsWith(awaited);
    }

    private static List<Integer> ids(String digits) {
        return digits.chars().mapToObj(digit -> digit - '0').toList();
    }
}
