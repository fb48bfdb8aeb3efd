/**
 * This package implements {@code regent cluster migrate}, which rehearses the move to Kafka 4 on a copy of a local
 * cluster.
 *
 * <p>Begin with {@code Rehearsal} and {@code ClusterCopy}.
 */
package io.regent.lab.rehearsal;
