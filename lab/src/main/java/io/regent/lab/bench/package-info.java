/** The benchmark of ZooKeeper-mode controllers. It sees only what a controller writes to ZooKeeper and sends to brokers. */
package io.regent.lab.bench;
