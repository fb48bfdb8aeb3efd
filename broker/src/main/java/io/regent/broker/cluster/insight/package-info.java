/**
 * This package provides the admin endpoint with data about this node and its cluster.
 *
 * <p>Begin with {@code BrokerInsight} and {@code AdminEndpoint}.
 */
package io.regent.broker.cluster.insight;
