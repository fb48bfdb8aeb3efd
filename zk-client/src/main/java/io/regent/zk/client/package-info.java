/** ZooKeeper's client as Regent uses it: sessions, reads and writes in batches, watches. */
package io.regent.zk.client;
