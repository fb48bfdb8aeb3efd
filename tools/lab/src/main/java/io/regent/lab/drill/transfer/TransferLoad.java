package io.regent.lab.drill.transfer;

import io.regent.admin.common.CommandFailure;
import io.regent.lab.node.KafkaClients;
import io.regent.lab.node.Waiting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * Runs transfers in transactions while a drill's faults happen, and checks the accounts at the end. Used once, by one
 * thread.
 */
public final class TransferLoad implements AutoCloseable {
    /** One for each broker of the usual cluster, so that the victim is likely to coordinate one. */
    private static final int WORKERS = 3;

    public static final String DESCRIPTION = WORKERS + " producers move amounts between " + Booking.ACCOUNTS
            + " partitions, commit the order's offset in the same transaction, and abort one in "
            + TransferWorker.ABORT_EVERY;

    private static final Duration POLL = Duration.ofMillis(100);

    /** An interrupted client ends at once. */
    private static final long CLOSE_TIMEOUT_MS = 10_000;

    /** Waits until a condition holds; false when it does not in time. */
    public interface Waiter {
        boolean await(BooleanSupplier condition);
    }

    private final TransferClients clients;
    private final TransferLedger ledger = new TransferLedger();
    private final List<TransferWorker> workers;
    private final List<Thread> threads = new ArrayList<>();

    /** @param prefix of the names of its topics, groups and transactional ids */
    public TransferLoad(KafkaClients kafka, String prefix) {
        clients = new TransferClients(kafka, prefix);
        workers = IntStream.range(0, WORKERS)
                .mapToObj(number -> new TransferWorker(clients, ledger, number))
                .toList();
    }

    /** The topics that it needs, with their numbers of partitions. */
    public static Map<String, Integer> topics(String prefix) {
        return Map.of(prefix + TransferClients.ORDERS, WORKERS, prefix + TransferClients.ACCOUNTS, Booking.ACCOUNTS);
    }

    /** @throws CommandFailure unless each producer commits a transaction in time */
    public void start(Waiter waiter) {
        workers.forEach(worker ->
                threads.add(Thread.ofPlatform().daemon().name("transfers").start(worker)));
        if (!waiter.await(() -> workers.stream().allMatch(TransferWorker::hasCommitted))) {
            throw new CommandFailure("cannot commit transactions, even before the first fault: "
                    + workers.stream()
                            .map(TransferWorker::lastError)
                            .filter(error -> !error.isEmpty())
                            .findFirst()
                            .orElse("no transaction coordinator responded"));
        }
    }

    /** Waits until the remaining orders are processed, and reads all accounts. */
    public TransferVerdict finish(Waiter waiter) {
        workers.forEach(TransferWorker::finish);
        if (!waiter.await(() -> unfinished() == 0)) {
            close();
        }
        TransferAudit audit = new TransferAudit(ledger.snapshot());
        try {
            long hanging = readAccounts(audit, waiter);
            return audit.verdict(hanging, unfinished());
        } catch (KafkaException e) {
            throw new CommandFailure("cannot read the accounts back: " + e.getMessage(), e);
        }
    }

    private long unfinished() {
        return workers.stream().filter(worker -> !worker.hasFinished()).count();
    }

    /** Returns how many partitions cannot be read to their high watermark, as behind a transaction that never ends. */
    private long readAccounts(TransferAudit audit, Waiter waiter) {
        List<TopicPartition> accounts = IntStream.range(0, Booking.ACCOUNTS)
                .mapToObj(account -> new TopicPartition(clients.accounts(), account))
                .toList();
        try (Consumer<byte[], byte[]> all = clients.bookingConsumer(IsolationLevel.READ_UNCOMMITTED);
                Consumer<byte[], byte[]> committed = clients.bookingConsumer(IsolationLevel.READ_COMMITTED)) {
            Map<TopicPartition, Long> unreadEnds = new HashMap<>(all.endOffsets(accounts));
            committed.assign(accounts);
            committed.seekToBeginning(accounts);
            BooleanSupplier progress = () -> {
                ConsumerRecords<byte[], byte[]> records = committed.poll(POLL);
                records.forEach(record -> audit.found(record.partition(), record.value()));
                return unreadEnds.entrySet().removeIf(end -> committed.position(end.getKey()) >= end.getValue())
                        || !records.isEmpty();
            };
            boolean moves = true;
            while (moves && !unreadEnds.isEmpty()) {
                moves = waiter.await(progress);
            }
            return unreadEnds.size();
        }
    }

    @Override
    public void close() {
        Waiting.stop(threads, CLOSE_TIMEOUT_MS);
    }
}
