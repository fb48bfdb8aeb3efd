package io.regent.lab.drill;

import io.regent.lab.drill.load.PartitionLedger;
import io.regent.lab.drill.load.ReadBack;
import io.regent.lab.drill.observe.BrokerView;
import io.regent.lab.drill.system.BrokerAddress;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * Finds the records that damage to logs removes from all replicas, so that their loss is not blamed on the failover.
 *
 * <p>Only the drill's thread uses it.
 *
 * @param before the cluster before the fault
 * @param down the brokers that have been killed; a replica on any other broker keeps its records
 */
record DestroyedRecords(DrillContext context, BrokerView before, List<BrokerAddress> down) {
    /** Runs the damage, and notes in the ledger which records some replica had before it and none has after it. */
    void noteDuring(Runnable damage) {
        List<Integer> partitions = partitionsWithAllReplicasDown();
        ReadBack whole = stored(partitions);
        damage.run();
        ReadBack left = stored(partitions);
        for (int partition : partitions) {
            PartitionLedger ledger = context.ledger().partition(partition);
            int sent = ledger.sent();
            for (int sequence = 0; sequence < sent; sequence++) {
                if (whole.copiesOf(partition, sequence) > 0 && left.copiesOf(partition, sequence) == 0) {
                    ledger.destroyed(sequence);
                }
            }
        }
    }

    private List<Integer> partitionsWithAllReplicasDown() {
        Set<Integer> ids = down.stream().map(BrokerAddress::id).collect(Collectors.toSet());
        return before.partitions().keySet().stream()
                .filter(partition ->
                        ids.containsAll(before.partitions().get(partition).replicas()))
                .toList();
    }

    private ReadBack stored(List<Integer> partitions) {
        ReadBack found = new ReadBack(context.workload().run());
        for (int partition : partitions) {
            TopicPartition log = new TopicPartition(context.workload().topic(), partition);
            down.forEach(broker ->
                    context.cluster().nodes().readValues(broker, log, value -> found.found(partition, value)));
        }
        return found;
    }
}
