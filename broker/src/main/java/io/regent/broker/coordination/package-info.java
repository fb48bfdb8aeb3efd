/**
 * Connects the coordinators of groups and transactions to this broker's replicas, its metadata and the other brokers.
 *
 * <p>Begin with {@code TransactionService}. It also holds what the leader of any partition does for transactions:
 * {@code TransactionVerifier} and {@code MarkerWriter}. Groups use {@code ReplicaOffsetsTopic},
 * {@code MetadataGroupContext} and {@code GroupLeadership}.
 */
package io.regent.broker.coordination;
