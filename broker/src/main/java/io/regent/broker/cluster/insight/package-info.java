/** What this node shows of itself and its cluster to the admin endpoint. Begin with {@code BrokerInsight}. */
package io.regent.broker.cluster.insight;
