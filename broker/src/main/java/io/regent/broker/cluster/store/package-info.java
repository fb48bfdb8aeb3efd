/**
 * What request handlers store in ZooKeeper: configurations, ACLs, delegation tokens and the offsets of old consumers.
 */
package io.regent.broker.cluster.store;
