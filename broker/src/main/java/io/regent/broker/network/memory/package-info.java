/**
 * This package limits the memory that all connections together hold for requests and responses.
 *
 * <p>Begin with {@code RequestMemory} and {@code SlowTransfers}.
 */
package io.regent.broker.network.memory;
