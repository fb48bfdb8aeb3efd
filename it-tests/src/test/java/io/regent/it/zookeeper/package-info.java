/** Failures of ZooKeeper's servers, and its backup and restore. */
package io.regent.it.zookeeper;
