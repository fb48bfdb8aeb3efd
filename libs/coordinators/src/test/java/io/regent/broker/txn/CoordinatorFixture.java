package io.regent.broker.txn;

import io.regent.broker.log.FakeClocks;
import io.regent.broker.txn.StateLoader.Loaded;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.Record;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest.TxnMarkerEntry;
import org.apache.kafka.common.utils.ProducerIdAndEpoch;

/**
 * A coordinator whose log, leaders, brokers and clock a test moves by hand. It leads the only partition of
 * {@code __transaction_state}. One thread.
 */
final class CoordinatorFixture implements StateLog, PartitionLeaders {
    static final int CONFLICT_WAIT_MS = 50;
    static final int WRITE_TIMEOUT_MS = 1_000;
    static final int ABORT_INTERVAL_MS = 10_000;
    static final int EXPIRATION_MS = 3_600_000;
    static final int TRANSACTION_TIMEOUT_MS = 60_000;

    /** WriteTxnMarkers on its way. */
    record Sent(
            int broker,
            List<TxnMarkerEntry> markers,
            CompletableFuture<Map<Long, Map<TopicPartition, Errors>>> answer) {}

    final Map<TopicPartition, Integer> leaders = new HashMap<>();
    final Set<TopicPartition> deleted = new HashSet<>();
    final List<Sent> sent = new ArrayList<>();
    /** The ids in each batch that was appended. */
    final List<List<String>> batches = new ArrayList<>();
    /** What a load finds. */
    final Map<String, TransactionMetadata> stored = new LinkedHashMap<>();

    final Deque<CompletableFuture<Loaded>> loads = new ArrayDeque<>();
    /** The topics that were read from ZooKeeper. */
    final List<String> lookUps = new ArrayList<>();
    /** A read of ZooKeeper returns when this is done. */
    CompletableFuture<Void> zooKeeper = CompletableFuture.completedFuture(null);
    /** A new producer id is returned when this is done. */
    CompletableFuture<Void> producerIdBlock = CompletableFuture.completedFuture(null);

    long wallClockMs = 1_700_000_000_000L;

    /** How far the later of the two clocks is ahead of {@link #wallClockMs}. */
    long clockGapMs;

    /** How often a partition's leader was looked up. */
    long leaderQueries;

    Optional<Errors> refusal = Optional.empty();
    Consumer<Record> onAppend = entry -> {};
    int maxBatchBytes = 10_000;
    boolean fenced;
    long endOffset;

    private final Deque<Runnable> tasks = new ArrayDeque<>();
    private final TransactionStateMachine coordinator;
    private long highWatermark;
    /** Since which epoch the replica has led without interruption; -1 while it follows. */
    private int leaderEpoch = -1;

    private long nowMs = 1_000_000;
    private long producerIds = 100;

    CoordinatorFixture() {
        coordinator = new TransactionStateMachine(
                new TransactionStateMachine.Settings(
                        1, WRITE_TIMEOUT_MS, EXPIRATION_MS, ABORT_INTERVAL_MS, ABORT_INTERVAL_MS),
                new TransactionStateMachine.Environment(
                        this,
                        this::load,
                        this,
                        (broker, markers) -> {
                            Sent request = new Sent(broker, markers, new CompletableFuture<>());
                            sent.add(request);
                            return request.answer();
                        },
                        () -> producerIdBlock.thenApply(reserved -> producerIds++),
                        FakeClocks.of(() -> wallClockMs, () -> wallClockMs + clockGapMs),
                        () -> nowMs,
                        tasks::add));
    }

    /** A coordinator that has read its partition, and serves. */
    static CoordinatorFixture serving() {
        CoordinatorFixture fixture = new CoordinatorFixture();
        fixture.elect(1);
        fixture.finishLoad();
        return fixture;
    }

    void elect(int epoch) {
        leaderEpoch = leaderEpoch < 0 ? epoch : leaderEpoch;
        coordinator.elected(0, epoch);
        turn();
    }

    /** The replica follows, or leads again since this epoch; the coordinator has not been notified yet. */
    void replicaChanges(OptionalInt leadsSince) {
        leaderEpoch = leadsSince.orElse(-1);
    }

    void resign(int epoch) {
        leaderEpoch = -1;
        coordinator.resigned(0, OptionalInt.of(epoch));
        turn();
    }

    void finishLoad() {
        loads.remove().complete(new Loaded(Map.copyOf(stored), endOffset));
        turn();
    }

    /** Sends a request; the turn has not ended yet. */
    CompletableFuture<PendingOperation.Outcome> receive(String id, TransactionOperation request) {
        CompletableFuture<PendingOperation.Outcome> answer = new CompletableFuture<>();
        coordinator.request(id, request, answer::complete);
        return answer;
    }

    int unwrittenMarkers() {
        return coordinator.unwrittenMarkers();
    }

    /** Sends a request. The returned future has the outcome when it is answered. */
    CompletableFuture<PendingOperation.Outcome> request(String id, TransactionOperation request) {
        CompletableFuture<PendingOperation.Outcome> answer = receive(id, request);
        turn();
        return answer;
    }

    /** As {@link #request}, with the followers up to date. */
    PendingOperation.Outcome serve(String id, TransactionOperation request) {
        CompletableFuture<PendingOperation.Outcome> answer = request(id, request);
        replicate();
        return answer.join();
    }

    /** A new producer with this id. */
    CompletableFuture<PendingOperation.Outcome> init(String id) {
        return request(
                id,
                new TransactionOperation.InitProducerId(
                        TRANSACTION_TIMEOUT_MS, Optional.empty(), OptionalLong.empty()));
    }

    /** A producer that has a transaction open over these partitions. */
    ProducerIdAndEpoch begin(String id, TopicPartition... partitions) {
        CompletableFuture<PendingOperation.Outcome> initialized = init(id);
        replicate();
        ProducerIdAndEpoch producer = initialized.join().producer();
        serve(id, new TransactionOperation.AddPartitions(producer, Set.of(partitions)));
        return producer;
    }

    /** What is replicated of an id. */
    TransactionStateMachine.Found find(String id) {
        return coordinator.find(id);
    }

    /** All followers take what is in the log. */
    void replicate() {
        highWatermark = endOffset;
        turn();
    }

    void metadataChanged() {
        coordinator.metadataChanged();
        turn();
    }

    /** The leaders answer to all markers on their way. */
    void answerMarkers(Errors error) {
        List<Sent> now = List.copyOf(sent);
        sent.clear();
        for (Sent request : now) {
            Map<Long, Map<TopicPartition, Errors>> errors = new HashMap<>();
            for (TxnMarkerEntry marker : request.markers()) {
                marker.partitions()
                        .forEach(partition -> errors.computeIfAbsent(marker.producerId(), id -> new HashMap<>())
                                .put(partition, error));
            }
            request.answer().complete(errors);
        }
        turn();
    }

    /** Replicates and confirms markers until nothing more is written. */
    void finishWrites() {
        long before;
        do {
            before = endOffset;
            replicate();
            answerMarkers(Errors.NONE);
        } while (endOffset > before);
    }

    void pass(long ms) {
        nowMs += ms;
        wallClockMs += ms;
        turn();
    }

    private void turn() {
        coordinator.flush();
        while (!tasks.isEmpty()) {
            tasks.remove().run();
            coordinator.flush();
        }
    }

    @Override
    public Appended append(int partition, MemoryRecords records) {
        if (refusal.isPresent()) {
            throw refusal.get().exception();
        }
        List<String> ids = new ArrayList<>();
        for (Record entry : records.records()) {
            onAppend.accept(entry);
            String id = StateRecords.id(entry.key());
            ids.add(id);
            stored.compute(
                    id, (same, old) -> entry.hasValue() ? StateRecords.value(entry.value(), entry.headers()) : null);
        }
        batches.add(ids);
        endOffset += ids.size();
        return new Appended(endOffset, leaderEpoch);
    }

    @Override
    public int maxBatchBytes(int partition) {
        return maxBatchBytes;
    }

    @Override
    public boolean isFenced(int partition) {
        return fenced;
    }

    @Override
    public OptionalLong replicatedOffset(int partition, int sinceLeaderEpoch) {
        return leaderEpoch >= 0 && leaderEpoch <= sinceLeaderEpoch
                ? OptionalLong.of(highWatermark)
                : OptionalLong.empty();
    }

    private CompletableFuture<Loaded> load(int partition) {
        loads.add(new CompletableFuture<>());
        return loads.getLast();
    }

    @Override
    public OptionalInt leaderOf(TopicPartition partition) {
        leaderQueries++;
        return leaders.containsKey(partition) ? OptionalInt.of(leaders.get(partition)) : OptionalInt.empty();
    }

    @Override
    public CompletableFuture<Set<TopicPartition>> deletedAmong(
            String topic, Set<TopicPartition> partitions, boolean trustsMetadata) {
        lookUps.add(topic);
        Set<TopicPartition> found = partitions.stream()
                .filter(deleted::contains)
                .filter(partition -> !trustsMetadata || !leaders.containsKey(partition))
                .collect(Collectors.toSet());
        return zooKeeper.thenApply(returned -> found);
    }
}
