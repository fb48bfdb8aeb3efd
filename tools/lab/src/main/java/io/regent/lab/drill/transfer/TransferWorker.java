package io.regent.lab.drill.transfer;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * Places orders in one partition and processes them. After an abort or an error it continues from the offset that the
 * cluster has committed, and never from its own memory: so each order happens once only if offsets and records are
 * committed as one.
 *
 * <p>Runs on one thread, until it has finished or is interrupted. Any thread may call the other methods.
 */
final class TransferWorker implements Runnable {
    static final int ABORT_EVERY = 5;

    /** The orders per batch. With the duration below, transfers stay a small part of the drill's load. */
    private static final int ORDERS_AT_ONCE = 4;

    /**
     * How long a transaction stays open. This is much longer than the time between transactions, so that a fault
     * usually hits an open transaction.
     */
    private static final Duration OPEN = Duration.ofMillis(200);

    private static final Duration POLL = Duration.ofMillis(200);
    private static final Duration RETRY = Duration.ofMillis(500);

    private final TransferClients clients;
    private final TransferLedger ledger;
    private final int number;
    private final TopicPartition partition;
    private int transactions;
    private volatile boolean hasCommitted;
    private volatile boolean finishing;
    private volatile boolean finished;
    private volatile String lastError = "";

    TransferWorker(TransferClients clients, TransferLedger ledger, int number) {
        this.clients = clients;
        this.ledger = ledger;
        this.number = number;
        this.partition = clients.orders(number);
    }

    @Override
    public void run() {
        while (!finished && !Thread.currentThread().isInterrupted()) {
            try {
                workWithNewClients();
            } catch (KafkaException | IllegalStateException e) {
                lastError = e.toString();
                LockSupport.parkNanos(RETRY.toNanos());
            }
        }
    }

    private void workWithNewClients() {
        try (Producer<byte[], Integer> orderer = clients.orderProducer();
                Consumer<byte[], Integer> consumer = clients.orderConsumer(number)) {
            Producer<byte[], byte[]> producer = clients.bookingProducer(number);
            try {
                // Ends the transaction that an error has left open.
                producer.initTransactions();
                consumer.assign(List.of(partition));
                rewind(consumer);
                while (!finishing) {
                    placeOrders(orderer);
                    carryOutNext(consumer, producer);
                }
                long end = consumer.endOffsets(List.of(partition)).get(partition);
                while (rewind(consumer) < end) {
                    carryOutNext(consumer, producer);
                }
                finished = true;
            } finally {
                producer.close(Duration.ZERO);
            }
        }
    }

    /** Goes to the committed offset, and returns it. */
    private long rewind(Consumer<byte[], Integer> consumer) {
        OffsetAndMetadata committed = consumer.committed(Set.of(partition)).get(partition);
        long offset = committed == null ? 0 : committed.offset();
        consumer.seek(partition, offset);
        return offset;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The callback handles every outcome.
    private void placeOrders(Producer<byte[], Integer> orderer) {
        // Send single orders until the first commit, because a new leader may refuse a producer's first batch and
        // accept its second.
        for (int left = hasCommitted ? ORDERS_AT_ONCE : 1; left > 0; left--) {
            int order = ledger.nextOrder();
            orderer.send(new ProducerRecord<>(partition.topic(), number, null, order), (metadata, error) -> {
                if (error == null) {
                    ledger.acknowledged(order);
                } else {
                    lastError = error.toString();
                }
            });
        }
        orderer.flush();
    }

    private void carryOutNext(Consumer<byte[], Integer> consumer, Producer<byte[], byte[]> producer) {
        List<ConsumerRecord<byte[], Integer>> orders = consumer.poll(POLL).records(partition);
        if (orders.isEmpty()) {
            return;
        }
        int transaction = ledger.nextTransaction();
        long begunNanos = System.nanoTime();
        try {
            producer.beginTransaction();
            orders.forEach(order -> book(producer, order.value(), transaction));
            producer.sendOffsetsToTransaction(
                    Map.of(partition, new OffsetAndMetadata(orders.getLast().offset() + 1)), consumer.groupMetadata());
            // Flush first, because an abort tests something only if its records are in the log.
            producer.flush();
            LockSupport.parkNanos(OPEN.toNanos());
            if (transactions++ % ABORT_EVERY == 0) {
                producer.abortTransaction();
                rewind(consumer);
            } else {
                ledger.commitRequested(transaction);
                producer.commitTransaction();
                ledger.committed(transaction);
                hasCommitted = true;
            }
        } finally {
            ledger.transactionTook(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begunNanos));
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // A failed send makes the commit fail.
    private void book(Producer<byte[], byte[]> producer, int order, int transaction) {
        for (Booking booking : Booking.of(order, transaction)) {
            producer.send(new ProducerRecord<>(clients.accounts(), booking.account(), null, booking.encode()));
        }
    }

    boolean hasCommitted() {
        return hasCommitted;
    }

    /** Stops placing orders; the worker still processes the remaining ones. */
    void finish() {
        finishing = true;
    }

    boolean hasFinished() {
        return finished;
    }

    /** The last error of a client, or an empty string. */
    String lastError() {
        return lastError;
    }
}
