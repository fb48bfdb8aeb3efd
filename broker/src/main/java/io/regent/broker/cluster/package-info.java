/** This node's connection to its cluster in ZooKeeper. The packages below this one use it, each for one subject. */
package io.regent.broker.cluster;
