/**
 * The transaction coordinator: the rules for one transactional id ({@code TransactionOperation}), the ids of the
 * partitions of {@code __transaction_state} that this broker leads ({@code TransactionStateMachine}), and the markers
 * that end transactions.
 */
package io.regent.broker.txn;
