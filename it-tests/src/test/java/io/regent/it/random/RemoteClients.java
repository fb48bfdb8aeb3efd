package io.regent.it.random;

import static org.apache.kafka.common.internals.Topic.TRANSACTION_STATE_TOPIC_NAME;

import io.regent.metadata.znode.BadZnodeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/**
 * Two writers that reach the brokers through a {@link ClientNetwork}: an idempotent one, and one that runs all its
 * transactions in one epoch. No late request may harm them or their readers. One thread.
 *
 * <p>Regent does not protect against three late requests, which are therefore excluded:
 *
 * <ul>
 *   <li>A late Produce that was given up. The writers repeat each one until it succeeds, even before an abort.
 *   <li>A late TxnOffsetCommit that was given up. The transactions have no offsets.
 *   <li>A late commit that is the first request at a returned coordinator. After an election, the delivery waits until
 *       the writer has ended a transaction.
 * </ul>
 */
final class RemoteClients {
    /** A transaction is nearly always open, and it often ends otherwise than the one before. */
    private static final Writer.Pace TRANSACTIONS = new Writer.Pace(0, 50, true);

    /** No other writer has this id or the next. */
    private static final int FIRST_ID = 20;

    private final Setup setup;
    private final Cluster cluster;
    private final StoredStates states;
    private final Journal journal;
    private final Writer transactional;

    /** The coordinators' leader epochs in which the writer is known to have ended a transaction. */
    private List<Integer> usedEpochs = List.of();

    /** Adds the writers and a consumer to the traffic, which later audits and stops them. */
    RemoteClients(Setup setup, Cluster cluster, StoredStates states, Journal journal, Traffic traffic, long seed) {
        this.setup = setup;
        this.cluster = cluster;
        this.states = states;
        this.journal = journal;
        this.transactional = traffic.addRemoteWriter(profile(FIRST_ID, Writer.Kind.TRANSACTIONAL), TRANSACTIONS, seed);
        Writer.Kind idempotent = Writer.Kind.IDEMPOTENT;
        traffic.addRemoteWriter(profile(FIRST_ID + 1, idempotent), Writer.Pace.usualFor(idempotent), seed);
        traffic.addConsumer(IsolationLevel.READ_COMMITTED, "");
    }

    private static Writer.Profile profile(int id, Writer.Kind kind) {
        return new Writer.Profile(id, kind, "none", 512, 0);
    }

    /** Cuts the connections to Regent's brokers. Kafka's is spared, since its coordinator obeys a late request. */
    void cutNetwork() {
        setup.regents().forEach(broker -> cluster.clientNetwork(broker).cut());
    }

    void deliverLateRequests() throws InterruptedException {
        awaitTransactionAtCoordinator();
        setup.regents().forEach(broker -> cluster.clientNetwork(broker).deliver());
    }

    /**
     * Waits until the writer has ended a transaction since the coordinator's last election. A busy machine can also
     * cause an election that was not drawn.
     */
    void awaitTransactionAtCoordinator() throws InterruptedException {
        journal.require(() -> {
            List<Integer> epochs = coordinatorEpochs();
            if (epochs.equals(usedEpochs)) {
                return Optional.empty();
            }
            // The former coordinator may have ended the transaction that is under way, so only the next one counts.
            int wanted = transactional.endedTransactions() + 2;
            journal.require(() -> transactional.endedTransactions() < wanted
                    ? Optional.of(transactional + " ends no transaction")
                    : Optional.empty());
            usedEpochs = epochs;
            return Optional.of("the coordinators are elected again and again");
        });
    }

    private List<Integer> coordinatorEpochs() throws InterruptedException, BadZnodeException {
        List<Integer> epochs = new ArrayList<>();
        for (int partition = 0; partition < Setup.TRANSACTION_PARTITIONS; partition++) {
            epochs.add(states.of(new TopicPartition(TRANSACTION_STATE_TOPIC_NAME, partition))
                    .orElseThrow()
                    .leaderEpoch());
        }
        return epochs;
    }
}
