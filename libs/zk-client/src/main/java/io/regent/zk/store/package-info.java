/**
 * Kafka's protocol for values that any broker may change: configurations, ACLs and delegation tokens. Each value is a
 * znode, and each change creates a sequential znode that notifies the other brokers.
 *
 * <p>{@link NotifiedWrite} is the writing side and {@link Notifications} the reading side. {@link SharedStore} combines
 * them into a complete copy of all values, for ACLs and tokens. Configurations have another cache, since a missing
 * znode must not reset them.
 */
package io.regent.zk.store;
