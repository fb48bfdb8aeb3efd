/** This node's id and addresses, and their registration in ZooKeeper. Begin with {@code NodeRegistration}. */
package io.regent.broker.cluster.registration;
