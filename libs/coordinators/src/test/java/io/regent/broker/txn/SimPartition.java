package io.regent.broker.txn;

import io.regent.broker.log.SimulatedProducers;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.ControlRecordType;
import org.apache.kafka.common.record.EndTransactionMarker;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.Record;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest.TxnMarkerEntry;
import org.apache.kafka.common.utils.ProducerIdAndEpoch;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.VerificationGuard;

/** A partition that producers write to. Its log is durable; its leader moves, and forgets what it was verifying. */
final class SimPartition {
    final TopicPartition id;
    private final File dir;
    private final List<MemoryRecords> log = new ArrayList<>();
    private SimulatedProducers producers;
    private int leader;

    SimPartition(TopicPartition id, File dir, int leader) {
        this.id = id;
        this.dir = dir;
        this.producers = new SimulatedProducers(id, dir);
        this.leader = leader;
    }

    int leader() {
        return leader;
    }

    void moveTo(int broker) {
        leader = broker;
        producers = new SimulatedProducers(id, dir);
        log.forEach(batch -> producers.append(batch, AppendOrigin.REPLICATION, VerificationGuard.SENTINEL));
    }

    SimulatedProducers producers() {
        return producers;
    }

    Errors write(ProducerIdAndEpoch producer, int sequence, int transaction, VerificationGuard guard) {
        return append(
                MemoryRecords.withTransactionalRecords(
                        log.size(),
                        Compression.NONE,
                        producer.producerId,
                        producer.epoch,
                        sequence,
                        0,
                        new SimpleRecord(Integer.toString(transaction).getBytes(StandardCharsets.UTF_8))),
                AppendOrigin.CLIENT,
                guard);
    }

    Errors end(TxnMarkerEntry marker) {
        ControlRecordType type = marker.transactionResult() == TransactionResult.COMMIT
                ? ControlRecordType.COMMIT
                : ControlRecordType.ABORT;
        return append(
                MemoryRecords.withEndTransactionMarker(
                        log.size(),
                        0,
                        0,
                        marker.producerId(),
                        marker.producerEpoch(),
                        new EndTransactionMarker(type, marker.coordinatorEpoch())),
                AppendOrigin.COORDINATOR,
                VerificationGuard.SENTINEL);
    }

    private Errors append(MemoryRecords batch, AppendOrigin origin, VerificationGuard guard) {
        try {
            if (producers.append(batch, origin, guard)) {
                log.add(batch);
            }
            return Errors.NONE;
        } catch (ApiException refused) {
            return Errors.forException(refused);
        }
    }

    /** What became of each record: by transaction, the outcomes of its records; empty if one is still open. */
    void outcomes(BiConsumer<Integer, Optional<TransactionResult>> consumer) {
        Map<Long, List<Integer>> open = new HashMap<>();
        for (MemoryRecords records : log) {
            RecordBatch batch = records.firstBatch();
            Record first = batch.iterator().next();
            if (batch.isControlBatch()) {
                TransactionResult result = ControlRecordType.parse(first.key()) == ControlRecordType.COMMIT
                        ? TransactionResult.COMMIT
                        : TransactionResult.ABORT;
                List<Integer> ended = open.remove(batch.producerId());
                if (ended != null) {
                    ended.forEach(transaction -> consumer.accept(transaction, Optional.of(result)));
                }
            } else {
                open.computeIfAbsent(batch.producerId(), id -> new ArrayList<>())
                        .add(Integer.valueOf(Utils.utf8(first.value())));
            }
        }
        open.values()
                .forEach(transactions ->
                        transactions.forEach(transaction -> consumer.accept(transaction, Optional.empty())));
    }
}
