/** Limits the memory that all connections together hold for requests and responses. */
package io.regent.broker.network.memory;
