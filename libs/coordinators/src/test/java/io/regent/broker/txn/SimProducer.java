package io.regent.broker.txn;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.ProducerIdAndEpoch;

/**
 * A producer that runs one transaction after the other, and treats errors as Apache Kafka's client does. After a fatal
 * one, another producer begins with the same id.
 */
final class SimProducer {
    private static final int TIMEOUT_MS = 600;
    private static final int TRIES = 12;

    /** A transaction, and what its producer was told of it. */
    static final class Sent {
        final int number;
        /** Where it has records. */
        final Set<SimPartition> written = new HashSet<>();

        boolean askedForCommit;
        Optional<Boolean> committed = Optional.empty();

        Sent(int number) {
            this.number = number;
        }
    }

    private final SimWorld world;
    private final String id;
    private final Map<TopicPartition, Integer> sequences = new HashMap<>();
    private ProducerIdAndEpoch producer = ProducerIdAndEpoch.NONE;

    SimProducer(SimWorld world, String id) {
        this.world = world;
        this.id = id;
    }

    void start() {
        call(
                new TransactionOperation.InitProducerId(TIMEOUT_MS, Optional.empty(), OptionalLong.empty()),
                TRIES,
                outcome -> {
                    if (outcome.error() == Errors.NONE) {
                        producer = outcome.producer();
                        begin();
                    } else {
                        replace();
                    }
                });
    }

    private void replace() {
        world.events.within(50, () -> {
            if (world.isBusy()) {
                new SimProducer(world, id).start();
            }
        });
    }

    private void call(TransactionOperation request, int tries, Consumer<PendingOperation.Outcome> next) {
        world.toCoordinator(id, request, outcome -> {
            boolean again = tries > 1
                    && switch (outcome.error()) {
                        case CONCURRENT_TRANSACTIONS,
                                NOT_COORDINATOR,
                                COORDINATOR_NOT_AVAILABLE,
                                COORDINATOR_LOAD_IN_PROGRESS,
                                NOT_ENOUGH_REPLICAS_AFTER_APPEND,
                                REQUEST_TIMED_OUT -> true;
                        default -> false;
                    };
            if (again) {
                world.events.within(40, () -> call(request, tries - 1, next));
            } else {
                next.accept(outcome);
            }
        });
    }

    private void begin() {
        if (!world.isBusy()) {
            return;
        }
        if (world.events.chance(3)) {
            // A second producer with this id, while this one goes on.
            new SimProducer(world, id).start();
        }
        Sent sent = world.newTransaction();
        Set<TopicPartition> partitions = new LinkedHashSet<>();
        for (int i = world.events.below(3); i >= 0; i--) {
            partitions.add(world.events.oneOf(world.partitionIds()));
        }
        call(new TransactionOperation.AddPartitions(producer, partitions), TRIES, outcome -> {
            if (outcome.error() == Errors.NONE) {
                write(sent, new ArrayDeque<>(partitions), TRIES);
            } else {
                replace();
            }
        });
    }

    private void write(Sent sent, Deque<TopicPartition> left, int tries) {
        if (left.isEmpty()) {
            end(sent);
            return;
        }
        TopicPartition partition = left.peek();
        int sequence = sequences.getOrDefault(partition, 0);
        world.produce(partition, id, producer, sequence, sent, error -> {
            switch (error) {
                case NONE -> {
                    sequences.put(partition, sequence + 1);
                    left.poll();
                    write(sent, left, TRIES);
                }
                case NOT_ENOUGH_REPLICAS, NOT_LEADER_OR_FOLLOWER, UNKNOWN_TOPIC_OR_PARTITION, REQUEST_TIMED_OUT -> {
                    if (tries > 1) {
                        world.events.within(40, () -> write(sent, left, tries - 1));
                    } else {
                        replace();
                    }
                }
                default -> replace();
            }
        });
    }

    private void end(Sent sent) {
        if (world.events.chance(10)) {
            // It hangs, or its process has died: the transaction stays open.
            replace();
            return;
        }
        boolean commit = world.events.chance(70);
        sent.askedForCommit = commit;
        call(new TransactionOperation.EndTransaction(producer, commit), TRIES, outcome -> {
            if (outcome.error() == Errors.NONE) {
                sent.committed = Optional.of(commit);
                world.events.within(5, this::begin);
            } else {
                replace();
            }
        });
    }
}
