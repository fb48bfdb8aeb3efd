package io.regent.it.random;

import com.google.common.collect.Maps;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.requests.ProduceResponse;

/**
 * Writes with {@code acks=1} to one of Regent's brokers, whether or not that broker is the leader. Whatever the broker
 * acknowledges is committed, also if it has been replaced without knowing it.
 *
 * <p>A Java producer cannot make this check, because it does not say which broker has responded, and Kafka's broker
 * loses such records.
 */
final class AcksOneWriter implements Sender {
    private static final int FIRST_WRITER_ID = 200;
    private static final int REQUEST_TIMEOUT_MS = 2_000;
    private static final int PAUSE_MS = 200;

    private final int id;
    private final Connection connection;
    private final List<TopicPartition> partitions;
    private final Ledger ledger;
    private final Dice dice;
    private int sequence;
    private volatile boolean paused;
    private volatile boolean sending;
    private volatile boolean acknowledged;

    AcksOneWriter(int broker, Cluster cluster, List<Topic> topics, Ledger ledger, Dice dice) {
        this.id = FIRST_WRITER_ID + broker;
        this.connection = new Connection(cluster, broker);
        this.partitions = Topic.partitionsOf(
                topics.stream().filter(Topic::keepsAllRecords).toList());
        this.ledger = ledger;
        this.dice = dice;
    }

    @Override
    public void setPaused(boolean paused) {
        this.paused = paused;
    }

    @Override
    public Optional<String> unfinished() {
        return sending ? Optional.of(this + " waits for a response") : Optional.empty();
    }

    /** Whether the broker has acknowledged any record, so that this writer has checked something. */
    boolean hasAcknowledgement() {
        return acknowledged;
    }

    @Override
    public int step() throws IOException {
        // This is set before the pause is read, so that unfinished() cannot miss a request that is about to be sent.
        sending = true;
        if (!paused) {
            write(dice.some(partitions, 30));
        }
        sending = false;
        return PAUSE_MS;
    }

    private void write(List<TopicPartition> targets) throws IOException {
        Map<TopicPartition, Payload> sent = new HashMap<>();
        targets.forEach(partition ->
                sent.put(partition, new Payload(id, sequence++, Writer.Kind.ACKS_ONE, false, 0, dice.between(0, 600))));
        var request = ProduceMessages.request(
                ProduceMessages.ACKS_ONE, REQUEST_TIMEOUT_MS, Maps.transformValues(sent, AcksOneWriter::batchOf));
        connection
                .send(request, ProduceResponse.class)
                .map(ProduceMessages::results)
                .orElse(Map.of())
                .forEach((partition, result) -> report(partition, sent.get(partition), result));
    }

    private static MemoryRecords batchOf(Payload payload) {
        return MemoryRecords.withRecords(
                Compression.NONE, new SimpleRecord(System.currentTimeMillis(), payload.key(), payload.value()));
    }

    /** Commits an acknowledged record. An error that a Java producer would not retry is a violation. */
    private void report(TopicPartition partition, Payload payload, PartitionProduceResponse result) {
        Errors error = Errors.forCode(result.errorCode());
        if (error == Errors.NONE) {
            ledger.commit(partition, result.baseOffset(), payload, "its acknowledgement with acks=1");
            acknowledged = true;
        } else if (!(error.exception() instanceof RetriableException)) {
            throw ledger.failedSend(partition, payload, error.exception(result.errorMessage()));
        }
    }

    @Override
    public void close() throws IOException {
        connection.close();
    }

    @Override
    public String toString() {
        return "writer " + id;
    }
}
