/** Applies the configuration in ZooKeeper to the parts of a running broker. Begin with {@code ConfigFeeds}. */
package io.regent.broker.cluster.feed;
