/** The interface to values that all brokers share in ZooKeeper and announce to each other: ACLs and delegation tokens. */
package io.regent.broker.security.store;
