package io.regent.it.random;

import io.regent.metadata.PartitionState;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;

/**
 * An idempotent producer whose requests overtake and repeat each other. Any producer's requests do so when it changes
 * leaders or connections, but only for a few milliseconds. This one sends consecutive batches in random order on
 * parallel connections, and repeats them all until the last is acknowledged.
 */
final class ReorderingWriter implements Sender {
    private static final int WRITER_ID = 100;

    /** Far above the ids that the cluster assigns during a run. */
    private static final long PRODUCER_ID = 1L << 40;

    private static final int MAX_IN_FLIGHT = 3;
    private static final int REQUEST_TIMEOUT_MS = 2_000;
    private static final int PAUSE_MS = 300;

    private record Route(int broker, int lane) {}

    private record Flight(TopicPartition partition, List<Payload> batches) {}

    private final Cluster cluster;
    private final StoredStates states;
    private final List<TopicPartition> partitions;
    private final Ledger ledger;
    private final Dice dice;
    private final ExecutorService lanes = Executors.newFixedThreadPool(MAX_IN_FLIGHT);
    private final Map<Route, Connection> connections = new HashMap<>();
    private final Map<TopicPartition, Integer> sequences = new HashMap<>();
    private volatile Optional<Flight> flight = Optional.empty();
    private boolean paused;

    ReorderingWriter(Cluster cluster, StoredStates states, List<Topic> topics, Ledger ledger, Dice dice) {
        this.cluster = cluster;
        this.states = states;
        this.partitions = Topic.partitionsOf(
                topics.stream().filter(Topic::keepsAllRecords).toList());
        this.ledger = ledger;
        this.dice = dice;
    }

    @Override
    public synchronized void setPaused(boolean paused) {
        this.paused = paused;
    }

    @Override
    public Optional<String> unfinished() {
        return flight.map(open -> open.batches().getLast() + " to " + open.partition() + " is not acknowledged");
    }

    @Override
    public int step() throws Exception {
        beginFlight();
        if (flight.isPresent()) {
            Optional<PartitionState> state = states.of(flight.get().partition()).filter(PartitionState::hasLeader);
            if (state.isPresent() && attempt(flight.get(), state.get().leader())) {
                flight = Optional.empty();
            }
        }
        return PAUSE_MS;
    }

    private synchronized void beginFlight() {
        if (paused || flight.isPresent()) {
            return;
        }
        TopicPartition partition = dice.pick(partitions);
        int first = sequences.getOrDefault(partition, 0);
        // The first batch travels alone, because a broker accepts any sequence number from a producer that it does not
        // know.
        int end = first + (first == 0 ? 1 : dice.between(2, MAX_IN_FLIGHT));
        sequences.put(partition, end);
        flight = Optional.of(new Flight(
                partition,
                IntStream.range(first, end)
                        .mapToObj(sequence -> new Payload(
                                WRITER_ID, sequence, Writer.Kind.REORDERING, false, 0, dice.between(0, 600)))
                        .toList()));
    }

    /** Returns whether the last batch was acknowledged. */
    private boolean attempt(Flight sent, int leader) throws InterruptedException, ExecutionException {
        Map<Payload, Future<Optional<ProduceResponse>>> responses = new HashMap<>();
        for (Payload batch : dice.shuffled(sent.batches())) {
            Connection connection = connections.computeIfAbsent(
                    new Route(leader, responses.size()), route -> new Connection(cluster, leader));
            responses.put(
                    batch,
                    lanes.submit(() -> connection.send(request(sent.partition(), batch), ProduceResponse.class)));
            Thread.sleep(dice.between(0, 10));
        }
        boolean acknowledged = false;
        for (Payload batch : sent.batches()) {
            Optional<ProduceResponse> response = responses.get(batch).get();
            acknowledged = response.isPresent() && report(sent.partition(), batch, response.get());
        }
        return acknowledged;
    }

    /** Returns whether the batch was acknowledged. An error that a Java producer would not retry is a violation. */
    private boolean report(TopicPartition partition, Payload batch, ProduceResponse response) {
        var result = ProduceMessages.results(response).get(partition);
        Errors error = Errors.forCode(result.errorCode());
        if (error == Errors.NONE) {
            ledger.commit(partition, result.baseOffset(), batch, "its acknowledgement");
        } else if (error != Errors.OUT_OF_ORDER_SEQUENCE_NUMBER && !(error.exception() instanceof RetriableException)) {
            throw ledger.failedSend(partition, batch, error.exception(result.errorMessage()));
        }
        return error == Errors.NONE;
    }

    private static ProduceRequest request(TopicPartition partition, Payload batch) {
        MemoryRecords records = MemoryRecords.withIdempotentRecords(
                Compression.NONE,
                PRODUCER_ID,
                (short) 0,
                batch.sequence(),
                new SimpleRecord(System.currentTimeMillis(), batch.key(), batch.value()));
        return ProduceMessages.request(ProduceMessages.ACKS_ALL, REQUEST_TIMEOUT_MS, Map.of(partition, records));
    }

    @Override
    public void close() throws IOException {
        lanes.close();
        for (Connection connection : connections.values()) {
            connection.close();
        }
    }

    @Override
    public String toString() {
        return "writer " + WRITER_ID;
    }
}
