package io.regent.it.random;

import io.regent.it.random.PendingSends.Send;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * A Java producer that sends bursts of valid records. It retries without a limit, so every failed send is a violation.
 */
final class Writer implements Sender {
    enum Kind {
        IDEMPOTENT,
        ACKS_ONE,
        ACKS_ALL,
        TRANSACTIONAL,
        /** The kind of {@link ReorderingWriter}. */
        REORDERING;

        boolean isIdempotent() {
            return this != ACKS_ONE && this != ACKS_ALL;
        }

        /**
         * Kafka's snapshot format keeps only a producer's last batch. A broker that has loaded a snapshot refuses the
         * retry of an earlier one, which a Java producer with several batches in flight then writes again in a new
         * epoch.
         */
        boolean neverDuplicates() {
            return this == TRANSACTIONAL || this == REORDERING;
        }
    }

    record Profile(int id, Kind kind, String codec, int batchBytes, int lingerMs) {
        Map<String, String> settings() {
            Map<String, String> settings = new HashMap<>();
            settings.put("client.id", "writer-" + id);
            settings.put("acks", kind == Kind.ACKS_ONE ? "1" : "all");
            settings.put("enable.idempotence", Boolean.toString(kind.isIdempotent()));
            settings.put("compression.type", codec);
            settings.put("batch.size", Integer.toString(batchBytes));
            settings.put("linger.ms", Integer.toString(lingerMs));
            settings.put("delivery.timeout.ms", Integer.toString(Integer.MAX_VALUE));
            settings.put("max.block.ms", Integer.toString(Integer.MAX_VALUE));
            settings.put("metadata.max.age.ms", "5000");
            if (kind == Kind.TRANSACTIONAL) {
                settings.put("transactional.id", "writer-" + id);
                settings.put("transaction.timeout.ms", "900000");
                settings.put("max.in.flight.requests.per.connection", "1");
                // An InitProducerId that the client has given up could take effect late, and fence its own producer.
                settings.put("request.timeout.ms", "900000");
            }
            return settings;
        }
    }

    /**
     * How long a writer may pause between two bursts, and how many of its transactions it aborts.
     *
     * @param keepsEpoch whether one producer runs all transactions, which is safe only while the brokers have no fault
     */
    record Pace(int maxPauseMs, int abortPercent, boolean keepsEpoch) {
        static Pace usualFor(Kind kind) {
            return kind == Kind.TRANSACTIONAL ? new Pace(3_000, 30, false) : new Pace(800, 0, false);
        }
    }

    /** A writer pauses at this many unfinished sends, so that a slow machine gets less load. */
    private static final int MAX_PENDING = 300;

    private static final int MAX_RECORD_BYTES = 100_000;

    /** A rush keeps a producer's pipeline full for about the length of an election. */
    private static final int RUSH_STEPS = 120;

    private static final int RUSH_PAUSE_MS = 2;

    /** How soon a writer notices a rush or a result. */
    private static final int POLL_MS = 20;

    private final Profile profile;
    private final Pace pace;
    private final Map<String, Object> settings;
    private final List<TopicPartition> partitions;
    private final Ledger ledger;
    private final Dice dice;
    private final PendingSends pending = new PendingSends();
    private final AtomicInteger rushSteps = new AtomicInteger();
    private final AtomicInteger endedTransactions = new AtomicInteger();
    private Producer<byte[], byte[]> producer;
    private boolean hasEpoch;
    private int sequence;
    private int stepsUntilBurst;
    private volatile boolean paused;
    private volatile boolean sending;

    Writer(Profile profile, Pace pace, Map<String, Object> settings, List<Topic> topics, Ledger ledger, Dice dice) {
        this.profile = profile;
        this.pace = pace;
        this.settings = settings;
        this.partitions = Topic.partitionsOf(topics.stream()
                .filter(topic -> profile.kind() != Kind.TRANSACTIONAL || topic.keepsAllRecords())
                .toList());
        this.ledger = ledger;
        this.dice = dice;
        this.producer = newProducer();
    }

    @Override
    public void setPaused(boolean paused) {
        this.paused = paused;
    }

    /**
     * Makes a writer with sequence numbers send densely for a moment. A whole run at that pace would need several
     * cores.
     */
    void rush() {
        if (profile.kind() == Kind.IDEMPOTENT) {
            rushSteps.set(RUSH_STEPS);
        }
    }

    @Override
    public Optional<String> unfinished() {
        return sending
                ? Optional.of(this + " has not finished its burst or transaction")
                : pending.all().stream().findFirst().map(this::describe);
    }

    private String describe(Send send) {
        return "%s to %s is not acknowledged. Readers saw it at the offsets %s, and the writer has overtaken records in %s"
                .formatted(
                        send.payload(),
                        send.partition(),
                        ledger.offsetsOf(send.partition(), send.payload()),
                        pending.overtaken());
    }

    /** Counts the commits and aborts that a coordinator has confirmed. */
    int endedTransactions() {
        return endedTransactions.get();
    }

    PendingSends pending() {
        return pending;
    }

    @Override
    public int step() throws InterruptedException {
        collectResults();
        boolean rushing = rushSteps.getAndUpdate(steps -> Math.max(0, steps - 1)) > 0;
        // This is set before the pause is read, so that unfinished() cannot miss a burst that is about to begin.
        sending = true;
        if (!paused && pending.all().size() < MAX_PENDING) {
            if (rushing) {
                send(dice.some(partitions, 25), false);
            } else if (--stepsUntilBurst <= 0) {
                stepsUntilBurst = dice.between(0, pace.maxPauseMs()) / POLL_MS;
                burst();
            }
        }
        sending = false;
        return rushing ? RUSH_PAUSE_MS : POLL_MS;
    }

    /** A burst goes either to many partitions, or to one, which then has several batches in flight. */
    private void burst() throws InterruptedException {
        List<TopicPartition> targets = dice.chance(60)
                ? dice.some(partitions, 60)
                : Collections.nCopies(dice.between(1, 6), dice.pick(partitions));
        if (profile.kind() == Kind.TRANSACTIONAL) {
            transact(targets);
        } else {
            send(targets, false);
        }
    }

    private void transact(List<TopicPartition> targets) throws InterruptedException {
        boolean abort = dice.chance(pace.abortPercent());
        if (!hasEpoch) {
            producer.initTransactions();
            hasEpoch = true;
        }
        producer.beginTransaction();
        List<Payload> sent = new ArrayList<>();
        int middle = Math.ceilDiv(targets.size(), 2);
        for (List<TopicPartition> half : List.of(targets.subList(0, middle), targets.subList(middle, targets.size()))) {
            sent.addAll(send(half, abort));
            producer.flush();
            collectResults();
            // Readers and late requests get the chance to meet the open transaction.
            Thread.sleep(dice.between(0, 250));
        }
        if (abort) {
            producer.abortTransaction();
        } else {
            ledger.release(sent);
            producer.commitTransaction();
        }
        // The producer ends an empty transaction without a request.
        if (!sent.isEmpty()) {
            endedTransactions.incrementAndGet();
        }
        // Within one producer epoch, Kafka's protocol lets a delayed marker end the next transaction (see KIP-890).
        if (!pace.keepsEpoch()) {
            close();
            producer = newProducer();
            hasEpoch = false;
        }
    }

    private List<Payload> send(List<TopicPartition> targets, boolean aborted) {
        List<Payload> sent = new ArrayList<>();
        for (TopicPartition partition : targets) {
            int bytes = dice.between(0, dice.chance(1) ? MAX_RECORD_BYTES : 600);
            Payload payload = new Payload(
                    profile.id(), sequence++, profile.kind(), aborted, pending.freeKeySlot(partition), bytes);
            var record = new ProducerRecord<>(partition.topic(), partition.partition(), payload.key(), payload.value());
            pending.add(new Send(partition, payload, ledger.end(partition), producer.send(record)));
            sent.add(payload);
        }
        return sent;
    }

    private void collectResults() throws InterruptedException {
        for (Send send : pending.all()) {
            if (send.result().isDone()) {
                report(send);
                pending.acknowledge(send);
            }
        }
    }

    private void report(Send send) throws InterruptedException {
        try {
            long offset = send.result().get().offset();
            // Kafka's broker may have sent this response. AcksOneWriter checks the responses of Regent's brokers.
            if (profile.kind() != Kind.ACKS_ONE) {
                ledger.commit(send.partition(), offset, send.payload(), "its acknowledgement");
            }
        } catch (ExecutionException e) {
            throw ledger.failedSend(send.partition(), send.payload(), e.getCause());
        }
    }

    private Producer<byte[], byte[]> newProducer() {
        return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
    }

    @Override
    public void close() {
        producer.close(Duration.ZERO);
    }

    @Override
    public String toString() {
        return "writer " + profile.id();
    }
}
