/** This node in its cluster: its identity, its registration, the configuration in ZooKeeper, and its own controller. */
package io.regent.broker.cluster;
