/**
 * This package serves the transaction requests of producers, other brokers and administrators.
 *
 * <p>Begin with {@code InitProducerIdHandler} and {@code TransactionHandler}.
 */
package io.regent.broker.api.txn;
