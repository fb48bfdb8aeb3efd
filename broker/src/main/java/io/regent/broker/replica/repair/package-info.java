/** Repairs the damaged ranges of this broker's logs from other replicas, or gives them up on an operator's request. */
package io.regent.broker.replica.repair;
