/** Failures of brokers and networks: detection, elections and the safety of acknowledged records. */
package io.regent.it.failover;
