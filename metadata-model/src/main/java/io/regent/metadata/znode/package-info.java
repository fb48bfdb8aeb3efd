/**
 * This package has one class for each kind of znode, which knows the znode's path and encodes and decodes its data.
 * Apache Kafka's znodes are written byte for byte as Kafka 3.9 writes them. Regent's own znodes are here too.
 *
 * <p>Reading tolerates unknown fields and older versions of a format, and rejects anything else with a
 * {@code BadZnodeException}. All methods are pure and may be called by any thread.
 *
 * <p>Begin with {@code PartitionStateZnode} and {@code BrokerZnode}.
 */
package io.regent.metadata.znode;
