/**
 * This package keeps a copy of the topics in ZooKeeper on each node that may become the controller, so that a new
 * controller reads only the latest changes.
 *
 * <p>Begin with {@code TopicCache}. {@code CachedTopics} holds what was read, and {@code DirtyZnodes} holds what has
 * changed since.
 */
package io.regent.controller.zk.cache;
