package io.regent.admin.transactions;

import com.google.common.collect.Lists;
import io.regent.admin.common.Units;
import io.regent.admin.output.Cells;
import io.regent.admin.output.Document;
import io.regent.admin.output.JsonValues;
import io.regent.admin.output.TextTable;
import io.regent.admin.topics.Selection;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.common.TopicPartition;

/** Transactions as text and as JSON. Pure functions. */
public final class TransactionReport {
    private TransactionReport() {}

    public static List<String> lines(List<TransactionVerdict> verdicts, Instant now) {
        TextTable table = new TextTable("PARTITION", "START OFFSET", "PRODUCER", "TRANSACTIONAL ID", "IDLE", "STATUS");
        for (TransactionVerdict verdict : verdicts) {
            PartitionTransaction open = verdict.transaction();
            table.row(
                    open.partition().toString(),
                    Long.toString(open.startOffset()),
                    Long.toString(open.producer().producerId()),
                    verdict.transactionalId()
                            .orElse(verdict.status() == TransactionVerdict.Status.UNKNOWN ? Cells.UNKNOWN : Cells.NONE),
                    verdict.idleTime(now).map(Units::duration).orElse(Cells.UNKNOWN),
                    JsonValues.word(verdict.status())
                            + (verdict.status() == TransactionVerdict.Status.LIVE ? "" : ": " + verdict.reason()));
        }
        return table.lines();
    }

    public static List<String> lines(TransactionalIds ids) {
        TextTable table = new TextTable("TRANSACTIONAL ID", "COORDINATOR", "PRODUCER", "STATE");
        ids.ids()
                .forEach(id -> table.row(
                        id.listing().transactionalId(),
                        Integer.toString(id.coordinator()),
                        Long.toString(id.listing().producerId()),
                        id.listing().state().toString()));
        return table.lines();
    }

    public static List<String> lines(String id, TransactionDescription described) {
        OptionalLong startMs = described.transactionStartTimeMs();
        return List.of(
                "Transactional id " + id + ": " + described.state(),
                "  coordinator: broker " + described.coordinatorId(),
                "  producer:    " + described.producerId() + ", epoch " + described.producerEpoch(),
                "  timeout:     " + Units.duration(Duration.ofMillis(described.transactionTimeoutMs())),
                "  started:     " + (startMs.isPresent() ? Instant.ofEpochMilli(startMs.getAsLong()) : Cells.NONE),
                "  partitions:  " + Cells.list(partitions(described)));
    }

    public static Document document(TransactionVerdict verdict) {
        ProducerState producer = verdict.transaction().producer();
        return about(verdict.transaction().partition())
                .with("startOffset", verdict.transaction().startOffset())
                .with("producerId", producer.producerId())
                .with("producerEpoch", producer.producerEpoch())
                .with("coordinatorEpoch", producer.coordinatorEpoch())
                .with("lastTimestamp", producer.lastTimestamp())
                .with("transactionalId", verdict.transactionalId())
                .with("verdict", verdict.status())
                .with("reason", verdict.reason());
    }

    public static Document document(TransactionalIds.Listed id) {
        return Document.of("name", id.listing().transactionalId())
                .with("coordinator", id.coordinator())
                .with("producerId", id.listing().producerId())
                .with("state", id.listing().state().toString());
    }

    public static Document document(TransactionDescription described) {
        return Document.of("coordinator", described.coordinatorId())
                .with("producerId", described.producerId())
                .with("producerEpoch", described.producerEpoch())
                .with("state", described.state().toString())
                .with("timeoutMs", described.transactionTimeoutMs())
                .with("startTimestamp", described.transactionStartTimeMs())
                .with("partitions", Lists.transform(partitions(described), TransactionReport::about));
    }

    private static List<TopicPartition> partitions(TransactionDescription described) {
        return described.topicPartitions().stream().sorted(Selection.BY_NAME).toList();
    }

    private static Document about(TopicPartition partition) {
        return Document.of("topic", partition.topic()).with("partition", partition.partition());
    }
}
